#include "sim/process/calls/call_trace.h"

#include <fmt/format.h>

#include <sys/socket.h>
#include <climits>

#include "sim/process/calls/call_table.h"

namespace faultline::sim::process {
namespace {

std::string file_text(const Descriptor& file, const Container& container) {
  const struct stat status = file.status();
  if (container.output_of(status.st_rdev)) return "its output";
  const std::string path = file.path();
  return path.starts_with('/') ? path : path.substr(0, path.find(":["));
}

}  // namespace

std::string describe_call(Thread& thread, const Container& container, Outcome& outcome) {
  constexpr std::size_t hashed_bytes_max = 1 << 20;
  if (std::holds_alternative<Finished>(outcome)) return {};
  Tracee& tracee = thread.tracee;
  const long number = tracee.call_number();
  const Arguments arguments = tracee.arguments();
  const bool reads = number == SYS_read || number == SYS_pread64 || number == SYS_recvfrom;
  const bool writes = number == SYS_write || number == SYS_pwrite64 || number == SYS_sendto;
  if (reads && std::holds_alternative<Native>(outcome)) outcome = tracee.carry_out();

  std::string subject;
  if (reads || writes)
    subject = file_text(thread.process->borrow(static_cast<int>(arguments[0])), container);
  if (number == SYS_openat) subject = tracee.text_at(arguments[1], PATH_MAX);
  if (number == SYS_futex) subject = fmt::format("{:#x}", arguments[0]);
  std::string text =
      fmt::format("thread {}: {}({})", tracee.id_in_container(), name_of_call(number), subject);

  const long* result = std::get_if<long>(&outcome);
  if (result != nullptr) text += fmt::format(" = {}", *result);
  if (std::holds_alternative<Wait>(outcome)) text += " waits";

  Region content{arguments[1], writes ? arguments[2] : 0};
  if (reads && result != nullptr && *result > 0) content.size = static_cast<std::size_t>(*result);
  // The kernel's description of an interface has counters and random timers that programs ignore.
  const bool is_netlink =
      number == SYS_recvfrom &&
      thread.process->borrow(static_cast<int>(arguments[0])).socket_option(SOL_SOCKET, SO_DOMAIN) ==
          AF_NETLINK;
  if (content.size == 0 || is_netlink) return text;
  const std::string bytes = tracee.gather({&content, 1}, hashed_bytes_max).value_or("");
  return fmt::format("{}, content {:#06x}", text, std::hash<std::string>()(bytes) & 0xffff);
}

}  // namespace faultline::sim::process
