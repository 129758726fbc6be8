// Sockets: the TCP sockets of a supervised program, carried over the node's simulated network.
//
// For each TCP socket the program gets one end of a pair of Unix sockets, which deliver at once and have no timers. So read,
// write, poll and epoll work in the kernel as they are. Fibers copy between the other end and a Stream. The calls that name
// addresses are answered here.
//
//   connecting   the program's end is filled with bytes, so that it is not writable. They are removed when the Stream is there
//   listening    the program's end has one byte to read for each connection that waits
//
// There is no IPv6. UDP stays inside the container, where nothing answers.
#pragma once

#include <netinet/in.h>

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "sim/process/container.h"
#include "sim/process/thread.h"
#include "sim/process/vdso.h"

namespace faultline::sim::process {

/// Whether poll() has anything to say about the file now.
bool is_ready(const Descriptor& file, short events);

class Sockets {
 public:
  /// `changed` is notified when a socket may have become ready for the program.
  Sockets(Env& env, const MachineOptions& options, Condition& changed)
      : env_(env), hosts_(options.hosts), own_host_(options.own_host), changed_(changed), fibers_(env.tasks) {}

  /// Answers socket, connect, bind, listen, accept and the calls about names and options.
  Answer handle(Thread& thread, const Vdso& vdso);
  /// The errno of a connection that has broken and has nothing left to read, once; else 0.
  int take_error(const Descriptor& file, ino_t inode);

  /// Carries a real connection, which a program in real time has opened, to `peer`.
  void adopt(Descriptor connection, const Endpoint& peer);

  /// Closes all connections, and waits until their fibers have ended.
  void close_all() {
    fibers_.cancel();
    fibers_.join();
  }

  /// Appends the files for which fibers wait. wake() takes the same entries after a poll().
  void add_waits(std::vector<pollfd>& files) const;
  void wake(std::span<const pollfd> files);

 private:
  struct Socket {
    enum class State : std::uint8_t { fresh, connecting, connected, listening, failed };

    Descriptor far_end;  // closed when nothing more can pass
    State state = State::fresh;
    int error = 0;
    sockaddr_in local{};
    sockaddr_in peer{};
    std::deque<std::unique_ptr<Stream>> backlog{};
  };
  struct Wait {
    pollfd file;
    Event ready{};
  };

  std::pair<long, Socket*> open(Thread& thread, const Vdso& vdso, std::uint64_t flags);
  Answer connect(Thread& thread, Socket& socket, Descriptor file);
  Answer listen(Socket& socket);
  Answer accept(Thread& thread, const Vdso& vdso, Socket& listener, Descriptor file);
  Answer get_option(const Tracee& tracee, Socket& socket);
  Answer handle_other(Thread& thread, Descriptor file);
  sockaddr_in address_of(const Endpoint& endpoint) const;

  void dial(Socket& socket, const Endpoint& peer);
  void carry(Socket& socket, Stream& stream);
  Result<> copy_inwards(Socket& socket, Stream& stream);
  Result<> copy_outwards(Socket& socket, Stream& stream);
  Result<> await(const Socket& socket, short events);

  // Constant after construction.
  Env& env_;
  const std::vector<std::string>& hosts_;
  const std::size_t own_host_;
  Condition& changed_;
  // Volatile.
  std::map<ino_t, Socket> sockets_;    // by the inode of the program's end
  std::set<std::string> bound_paths_;  // of Unix sockets
  std::vector<std::shared_ptr<Wait>> waits_;
  std::uint16_t next_port_ = 40000;
  TaskGroup fibers_;
};

}  // namespace faultline::sim::process
