// Transfers handles the system calls that read or write bytes. The kind of file determines which
// component serves a call.
//
// A call on a pipe or a socket goes to the kernel only if it cannot block there. A call that may
// need several attempts, such as a large send, makes each attempt without blocking, and waits in
// between.
#pragma once

#include <functional>

#include "sim/process/calls/hardware.h"
#include "sim/process/calls/timers.h"
#include "sim/process/files/data_directory.h"
#include "sim/process/network/sockets.h"

namespace faultline::sim::process {

class Transfers {
 public:
  Transfers(Scheduler& scheduler, Container& container, const OnLine& on_line, Hardware& hardware,
            Timers& timers, DataDirectory& data, Sockets& sockets);

  Outcome read(Thread& thread, int file, Address buffer, std::size_t size);
  Outcome readv(Thread& thread, int file, Address vector, unsigned count);
  Outcome pread64(Thread& thread, int file, Address buffer, std::size_t size, off_t position);
  Outcome preadv(Thread& thread, int file, Address vector, unsigned count, off_t position);
  Outcome recvfrom(Thread& thread, int file, Address buffer, std::size_t size, int flags);
  Outcome recvmsg(Thread& thread, int file, Address header, int flags);
  Outcome recvmmsg(Thread& thread, int file, Address headers, unsigned count, int flags);

  Outcome write(Thread& thread, int file, Address buffer, std::size_t size);
  Outcome writev(Thread& thread, int file, Address vector, unsigned count);
  Outcome pwrite64(Thread& thread, int file, Address buffer, std::size_t size, off_t position);
  Outcome pwritev(Thread& thread, int file, Address vector, unsigned count, off_t position);
  Outcome sendto(Thread& thread, int file, Address buffer, std::size_t size, int flags,
                 Address peer, socklen_t peer_size);
  Outcome sendmsg(Thread& thread, int file, Address header, int flags);
  Outcome sendmmsg(Thread& thread, int file, Address headers, unsigned count, int flags);

  Outcome sendfile(Thread& thread, int to, int from, Address position, std::size_t size);
  Outcome splice(Thread& thread, int from, Address from_position, int to, Address to_position,
                 std::size_t size, unsigned flags);
  Outcome tee(Thread& thread, int from, int to, std::size_t size, unsigned flags);
  Outcome copy_file_range(Thread& thread, int from, Address from_position, int to,
                          Address to_position, std::size_t size, unsigned flags);

  /// Delivers the last line of each output, if it lacks a final newline.
  void finish_output();
  bool has_partial_line() const { return output_.has_partial_line() || errors_.has_partial_line(); }

 private:
  /// A descriptor number of the program, with the supervisor's duplicate of it and the file's
  /// status.
  struct OpenFile {
    OpenFile(const Thread& thread, int of_program)
        : number(of_program), file(thread.process->borrow(number)), status(file.status()) {}

    int number;
    Descriptor file;
    struct stat status;
  };
  /// Makes the thread transfer what is left after `done` bytes or messages. Returns: the result of
  /// that call.
  using Attempt = std::function<long(std::size_t done)>;

  Outcome receive(Thread& thread, OpenFile from, const Message& message,
                  std::optional<off_t> position = std::nullopt);
  Outcome send(Thread& thread, OpenFile to, const Message& message,
               std::optional<off_t> position = std::nullopt);
  /// Returns whether the supervisor consumes the bytes itself with take_bytes().
  bool takes_bytes(const OpenFile& to) const;
  Outcome take_bytes(const OpenFile& to, std::string bytes, std::optional<off_t> position,
                     std::span<const Region> origin = {});
  long write_regular_file(const OpenFile& to, std::optional<off_t> position,
                          const std::function<long()>& write);
  /// Lets the kernel pass on up to `size` bytes of `from`, which may be on the simulated disk.
  /// `position` is the call's pointer to an offset. `send` takes a size, and makes the call.
  long send_from(const Thread& thread, const OpenFile& from, Address position, std::size_t size,
                 const std::function<long(std::size_t size)>& send);
  long copy_to_disk(Thread& thread, const OpenFile& from, Address from_position, const OpenFile& to,
                    Address to_position, std::size_t size);
  Outcome complete(Thread& thread, Descriptor file, short events, int flags, std::size_t total,
                   const Attempt& attempt);

  Scheduler& scheduler_;
  Container& container_;
  Hardware& hardware_;
  Timers& timers_;
  DataDirectory& data_;
  Sockets& sockets_;
  LineBuffer output_;
  LineBuffer errors_;
};

}  // namespace faultline::sim::process
