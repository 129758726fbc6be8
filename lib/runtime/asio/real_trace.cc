#include "runtime/asio/real_trace.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <utility>
#include <vector>

#include "runtime/asio/posix_error.h"
#include "runtime/asio/real_clock.h"

namespace faultline {
namespace {

constexpr mode_t trace_permissions = 0644;

}  // namespace

Result<std::unique_ptr<RealTrace>> RealTrace::open(const std::string& path, TraceLevel level,
                                                   TraceFormat format,
                                                   std::int64_t lines_per_second) {
  if (path.empty())
    return std::unique_ptr<RealTrace>(
        new RealTrace(STDERR_FILENO, false, level, format, lines_per_second));
  const int descriptor =
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, trace_permissions);
  if (descriptor < 0) return file_error(errno, "open", path);
  return std::unique_ptr<RealTrace>(
      new RealTrace(descriptor, true, level, format, lines_per_second));
}

RealTrace::~RealTrace() {
  if (owned_) ::close(descriptor_);
}

/// Returns whether this kind of event is within its rate limit and a write would not block.
bool RealTrace::may_write(Kind& kind) const {
  if (complete_) return true;
  if (const Time now = machine_now(); now - kind.second_began >= 1s) {
    kind.second_began = now;
    kind.written = 0;
  }
  pollfd writable{descriptor_, POLLOUT, 0};
  return kind.written < lines_per_second_ && ::poll(&writable, 1, 0) != 0;
}

void RealTrace::record(const TracePoint& point, std::initializer_list<TraceField> fields) {
  Kind& kind = kinds_[point.name];
  if (!may_write(kind)) {
    ++kind.left_out;
    return;
  }

  ++kind.written;
  std::vector<TraceField> all(fields);
  if (kind.left_out > 0) all.emplace_back("lines_left_out", std::exchange(kind.left_out, 0));
  const std::string line = trace_line(format_, RealClock().wall_now(), point, all);
  // Write errors are ignored, so that a broker keeps running if its trace cannot be written.
  [[maybe_unused]] const ssize_t written = ::write(descriptor_, line.data(), line.size());
}

}  // namespace faultline
