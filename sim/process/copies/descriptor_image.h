// DescriptorImage holds the open files of a stopped process as plain data, and opens them anew in
// another process. See proc_pid_fdinfo(5). Taking it changes nothing that the process can notice.
#pragma once

#include <sys/epoll.h>

#include "sim/process/copies/remote.h"
#include "sim/process/network/tcp.h"

namespace faultline::sim::process {

class DescriptorImage {
 public:
  /// Errors: unsupported, with the reason as a clause about the program.
  static Result<DescriptorImage> take(const Remote& process, const Tcp& tcp);
  /// Replaces all descriptors of `process`. Errors: as take().
  Result<> restore(const Remote& process, Tcp& tcp, FileIds& ids) const;

 private:
  enum class Kind : std::uint8_t { duplicate, output, path, pipe, socket_pair, tcp, event, epoll };
  static constexpr int none = -1;

  struct Entry {
    Kind kind = Kind::path;
    int flags = 0;  // Those of open(2).
    /// The descriptor that this one duplicates, or the other end of a pipe or of a socket pair.
    int other = none;
    Output output{};
    FileVersion file{};
    std::uint64_t position = 0;  // Also the count of an eventfd, and the capacity of a pipe.
    int type = 0;                // The type of a socket, or the flags of an eventfd.
    std::string unread{};        // Only the read end of a pipe has any.
    std::array<timeval, 2> timeouts{};
    UnconnectedSocket tcp{};
    std::map<int, epoll_event> watched{};
  };
  using Files = std::map<int, Descriptor>;

  Result<> add(int number, const Files& files, const Remote& process, const Tcp& tcp);
  static Result<> add_socket(Entry& entry, const Descriptor& file, const Tcp& tcp);
  static Result<> add_watched(Entry& entry, const std::string& details, const Files& files);
  Result<> find_other_ends(const Files& files);

  Result<long> make(const Entry& entry, const Remote& process, Tcp& tcp, FileIds& ids) const;
  Result<> make_pair(int number, const Remote& process) const;
  Result<> move(long from, int to, const Remote& process) const;

  std::map<int, Entry> entries_;  // The key is the descriptor's number.
};

}  // namespace faultline::sim::process
