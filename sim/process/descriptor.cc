#include "sim/process/descriptor.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <cerrno>
#include <climits>

namespace faultline::sim::process {

struct stat Descriptor::status() const {
  struct stat status{};
  if (number_ >= 0) ::fstat(number_, &status);
  return status;
}

short Descriptor::poll(short events) const {
  pollfd entry{number_, events, 0};
  TEMP_FAILURE_RETRY(::poll(&entry, 1, 0));
  return entry.revents;
}

bool Descriptor::is_blocking() const { return (::fcntl(number_, F_GETFL) & O_NONBLOCK) == 0; }

std::string Descriptor::path() const {
  char path[PATH_MAX];
  const ssize_t length = ::readlink(link().c_str(), path, sizeof path);
  return length < 0 ? std::string() : std::string(path, static_cast<std::size_t>(length));
}

int Descriptor::socket_option(int level, int name) const {
  int value = 0;
  socklen_t size = sizeof value;
  ::getsockopt(number_, level, name, &value, &size);
  return value;
}

Pipe Pipe::open() {
  int ends[2];
  return ::pipe2(ends, O_CLOEXEC) == 0 ? Pipe{Descriptor(ends[0]), Descriptor(ends[1])} : Pipe();
}

Descriptor descriptor_of_process(pid_t process) {
  return Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
}

}  // namespace faultline::sim::process
