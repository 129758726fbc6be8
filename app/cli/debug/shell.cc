#include "app/cli/debug/shell.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "sim/process/inspector.h"
#include "sim/process/terminal.h"

namespace faultline::cli {
namespace {

/// Passes each key of the user's terminal on as it is, also Ctrl-C.
class RawKeys {
 public:
  RawKeys() {
    ::tcgetattr(STDIN_FILENO, &before_);
    termios raw = before_;
    ::cfmakeraw(&raw);
    ::tcsetattr(STDIN_FILENO, TCSADRAIN, &raw);
  }
  ~RawKeys() { ::tcsetattr(STDIN_FILENO, TCSADRAIN, &before_); }
  RawKeys(const RawKeys&) = delete;
  RawKeys& operator=(const RawKeys&) = delete;

 private:
  termios before_{};
};

// The supervisor turns the usual output of a command into lines, so the shell opens a terminal of
// its own. That becomes its controlling terminal.
sim::process::Command shell_on(const sim::process::Terminal& terminal, const std::string& node,
                               const std::string& command, bool has_keys) {
  const std::string script =
      fmt::format(R"(exec <>"$1" >&0 2>&0 {}; [ -z "$2" ] || exec sh -c "$2"; )"
                  R"(command -v bash >/dev/null && exec bash --norc; exec sh)",
                  has_keys ? "" : "</dev/null");
  const char* kind = std::getenv("TERM");
  return {{"/bin/sh", "-c", script, "sh", terminal.slave.path(), command},
          {"PS1=" + node + "$ ",
           has_keys ? fmt::format("TERM={}", kind != nullptr ? kind : "dumb") : "PAGER=cat"}};
}

// This bypasses the mask of secrets in `stdout`, because the user asks the shell for what it shows.
void show_output(const sim::process::Terminal& terminal) {
  std::fflush(stdout);
  char block[4096];
  while (true) {
    const ssize_t count = ::read(terminal.master.number(), block, sizeof block);
    if (count <= 0) break;
    for (ssize_t done = 0; done < count;) {
      const ssize_t written =
          ::write(STDOUT_FILENO, block + done, static_cast<std::size_t>(count - done));
      if (written < 0 && errno != EINTR) return;
      done += std::max<ssize_t>(written, 0);
    }
  }
}

/// Adds the keys that arrive within the timeout to `keys`. Returns false if the terminal is gone.
bool read_keys(std::string& keys, int timeout_ms) {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  if (::poll(&input, 1, timeout_ms) <= 0) return true;
  char block[1024];
  const ssize_t count = ::read(STDIN_FILENO, block, sizeof block);
  if (count > 0) keys.append(block, static_cast<std::size_t>(count));
  return count > 0;
}

void type_keys(std::string& keys, const sim::process::Terminal& terminal) {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0)
    ::ioctl(terminal.master.number(), TIOCSWINSZ, &size);

  const ssize_t count = ::write(terminal.master.number(), keys.data(), keys.size());
  if (count > 0) keys.erase(0, static_cast<std::size_t>(count));
  // The kernel processes the keys in the background, unless a poll asks for them.
  (void)terminal.slave.poll(POLLIN);
}

}  // namespace

Result<sim::process::Exit> run_shell(harness::Replay& replay, const harness::ProgramNode& node,
                                     const std::string& command,
                                     const std::function<bool()>& is_interrupted) {
  const bool has_keys = ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1;
  if (!has_keys && command.empty())
    return Error(Errc::invalid_argument,
                 "Without a terminal, `shell` needs a command, as in: shell psql -c 'select 1'");

  const sim::process::Terminal terminal = TRY(sim::process::Terminal::open());
  termios modes{};
  ::tcgetattr(terminal.slave.number(), &modes);
  if (!has_keys) modes.c_oflag &= ~static_cast<tcflag_t>(OPOST);
  ::tcsetattr(terminal.slave.number(), TCSANOW, &modes);

  std::optional<RawKeys> raw;
  if (has_keys) raw.emplace();
  std::string keys;
  type_keys(keys, terminal);
  replay.start_shell(node, shell_on(terminal, node.name(), command, has_keys));

  sim::process::Inspector& inspector = *node.machine()->inspector();
  while (true) {
    const std::optional<Result<sim::process::Exit>> exit = replay.run_shell(1ms);
    show_output(terminal);
    if (exit) return *exit;

    const bool waits_for_key = keys.empty() && !terminal.slave.is_ready(POLLIN) &&
                               inspector.is_command_reading(terminal.device);
    if (!has_keys) ::poll(nullptr, 0, 1);
    if (is_interrupted() || (has_keys && !read_keys(keys, waits_for_key ? -1 : 1)))
      replay.kill_shell();

    type_keys(keys, terminal);
    show_output(terminal);
    inspector.wake_command();
  }
}

}  // namespace faultline::cli
