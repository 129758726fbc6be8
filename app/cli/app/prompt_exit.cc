#include "app/cli/app/prompt_exit.h"

#include <fcntl.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdio>

#include "cli/common/interruption.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"

namespace faultline::cli {
namespace {

// This is enough for the report of a quick program, and leaves time to exit within two seconds.
constexpr itimerval time_to_end{{}, {1, 200'000}};

// The signal handlers read this. It changes only while SIGALRM is blocked.
struct {
  std::atomic<pid_t> owner = 0;  // A worker inherits the handlers.
  PreparedEnding ending;
  int junit_mode = O_TRUNC;
} prompt_exit;

void write_in_handler(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

void start_exit_timer() {
  if (prompt_exit.owner != ::getpid()) return;
  struct sigaction action{};
  action.sa_handler = [](int) { PromptExit::exit_now(); };
  ::sigfillset(&action.sa_mask);
  ::sigaction(SIGALRM, &action, nullptr);
  ::setitimer(ITIMER_REAL, &time_to_end, nullptr);
}

void mask_exit_timer(int how) {
  sigset_t alarm;
  ::sigemptyset(&alarm);
  ::sigaddset(&alarm, SIGALRM);
  ::pthread_sigmask(how, &alarm, nullptr);
}

}  // namespace

PromptExit::PromptExit(const PreparedEnding& ending) {
  prepare([&] { return ending; });
  prompt_exit.owner = ::getpid();
  Interruption::on_request = start_exit_timer;
  if (Interruption().requested()) exit_now();
}

PromptExit::~PromptExit() {
  Interruption::on_request = nullptr;
  const itimerval never{};
  ::setitimer(ITIMER_REAL, &never, nullptr);
}

void PromptExit::prepare(const std::function<PreparedEnding()>& make) {
  mask_exit_timer(SIG_BLOCK);
  PreparedEnding& ending = prompt_exit.ending = make();
  for (std::string* text : {&ending.out, &ending.errors, &ending.junit})
    *text = harness::masked_for_output(*text);
  prompt_exit.junit_mode = harness::is_stream(ending.junit_path) ? O_APPEND : O_TRUNC;
  std::fflush(nullptr);
  mask_exit_timer(SIG_UNBLOCK);
}

void PromptExit::exit_now() {
  mask_exit_timer(SIG_BLOCK);
  const PreparedEnding& ending = prompt_exit.ending;
  if (::isatty(STDERR_FILENO) == 1) write_in_handler(STDERR_FILENO, "\r\033[K");
  write_in_handler(STDERR_FILENO, ending.errors);
  write_in_handler(STDOUT_FILENO, ending.out);
  if (!ending.junit_path.empty())
    write_in_handler(
        ::open(ending.junit_path.c_str(), O_WRONLY | O_CLOEXEC | prompt_exit.junit_mode),
        ending.junit);
  for (const std::string& path : ending.temporary_paths) {
    if (::unlink(path.c_str()) != 0) ::rmdir(path.c_str());
  }
  ::_exit(static_cast<int>(ending.code));
}

}  // namespace faultline::cli
