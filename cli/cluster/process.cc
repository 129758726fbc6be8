#include "cli/cluster/process.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <optional>
#include <sstream>

#include "sim/process/child.h"

namespace faultline::cli {
namespace {

struct ProcessStat {
  char state = 'X';
  int threads = 0;
  std::string beginning;
};

std::string boot_id() {
  std::ifstream file("/proc/sys/kernel/random/boot_id");
  std::string id;
  file >> id;
  return id;
}

/// Reads /proc/PID/stat. Returns nothing if the process does not exist.
std::optional<ProcessStat> stat_of(std::int32_t pid) {
  std::ifstream file(fmt::format("/proc/{}/stat", pid));
  std::ostringstream text;
  text << file.rdbuf();
  const std::string line = text.str();

  // The second field is the program's name in parentheses, and may contain any character.
  const std::size_t after_name = line.rfind(')');
  if (after_name == std::string::npos) return std::nullopt;
  std::istringstream fields(line.substr(after_name + 1));

  constexpr int start_field = 22;
  constexpr int state_field = 3;
  constexpr int threads_field = 20;

  ProcessStat stat;
  std::string field;
  for (int number = state_field; fields >> field; ++number) {
    if (number == state_field) stat.state = field.front();
    if (number == threads_field) stat.threads = std::atoi(field.c_str());
    if (number != start_field) continue;
    stat.beginning = boot_id() + ":" + field;
    return stat;
  }
  return std::nullopt;
}

Error failed(std::string_view what, int error) {
  return Error(Errc::io_error, fmt::format("{}: {}", what, std::strerror(error)));
}

}  // namespace

Result<Process> start_process(const std::vector<std::string>& command, const std::string& log,
                              const std::vector<std::string>& environment) {
  const sim::process::Descriptor output(
      ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!output) return failed(log, errno);

  const pid_t pid =
      TRY(sim::process::start_command({command, environment}, {.output = output.number()}));
  const std::optional<ProcessStat> stat = stat_of(pid);
  if (!stat) return Error(Errc::io_error, "/proc does not show the process that was just started");
  return Process{pid, stat->beginning};
}

ProcessState state_of(const Process& process) {
  if (process.pid <= 0) return ProcessState::gone;
  // A child process stays in the process table until it is reaped. For any other process, waitpid()
  // fails harmlessly.
  static_cast<void>(waitpid(process.pid, nullptr, WNOHANG));
  const std::optional<ProcessStat> stat = stat_of(process.pid);
  if (!stat || stat->beginning != process.beginning || stat->state == 'X')
    return ProcessState::gone;
  // The main thread of a killed process ends at once. A thread that waits for the disk ends later,
  // and holds the data directory's lock until then.
  if (stat->state == 'Z' && stat->threads <= 1) return ProcessState::gone;
  return stat->state == 'T' ? ProcessState::paused : ProcessState::running;
}

Result<> send_signal(const Process& process, int signal) {
  if (state_of(process) == ProcessState::gone) return Error(Errc::not_found, "it is not running");
  if (kill(process.pid, signal) == 0) return {};
  if (errno == ESRCH) return Error(Errc::not_found, "it is not running");
  return failed(fmt::format("signal {} to process {}", signal, process.pid), errno);
}

}  // namespace faultline::cli
