#include "sim/process/terminal.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace faultline::sim::process {

Result<Terminal> Terminal::open() {
  constexpr int flags = O_RDWR | O_NOCTTY | O_CLOEXEC;
  Terminal terminal{.master = Descriptor(::posix_openpt(flags | O_NONBLOCK)), .slave = {}};
  if (terminal.master && ::unlockpt(terminal.master.number()) == 0)
    terminal.slave = Descriptor(::ioctl(terminal.master.number(), TIOCGPTPEER, flags));
  struct stat status{};
  if (::fstat(terminal.slave.number(), &status) != 0)
    return Error(
        Errc::unsupported,
        "there is no pseudo-terminal for the program's output; check that /dev/pts is mounted");
  terminal.device = status.st_rdev;
  return terminal;
}

void LineBuffer::add(std::string_view bytes) {
  constexpr std::size_t line_bytes_max = 1 << 20;
  for (const char byte : bytes) {
    if (byte == '\n') {
      end_line();
    } else if (in_escape_ || byte == '\x1b') {
      in_escape_ = byte < '@' || byte == '[';  // An ECMA-48 control sequence ends with a letter.
    } else if (byte != '\r') {
      line_ += byte;
      if (line_.size() == line_bytes_max) end_line();
    }
  }
}

void LineBuffer::finish() {
  if (!line_.empty()) end_line();
}

void LineBuffer::end_line() {
  on_line_(output_, line_);
  line_.clear();
  in_escape_ = false;
}

}  // namespace faultline::sim::process
