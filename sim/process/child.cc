#include "sim/process/child.h"

#include <sys/prctl.h>

#include <cerrno>
#include <csignal>
#include <cstdio>

#include "sim/process/command.h"

namespace faultline::sim::process {
namespace {

Error no_process() { return {Errc::resource_exhausted, "no process could be started"}; }

void await_end_of_pipe(int reading) {
  char byte = 0;
  TEMP_FAILURE_RETRY(::read(reading, &byte, 1));
}

}  // namespace

Result<pid_t> start_child(const std::function<int()>& body, int orphan_signal) {
  static_cast<void>(std::fflush(nullptr));  // Otherwise both processes would write what is pending.
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) return no_process();
  if (child > 0) return child;

  if (orphan_signal != 0) {
    ::prctl(PR_SET_PDEATHSIG, orphan_signal);
    if (::getppid() != parent) ::_exit(ECHILD);  // It has died before the line above.
  }
  const int status = body();
  static_cast<void>(std::fflush(nullptr));
  ::_exit(status);
}

Result<pid_t> start_command(const Command& command, const Launch& launch) {
  TRY(find_executable(command));
  Pipe prepared = Pipe::open();
  if (!prepared.reading) return no_process();

  const auto become_command = [&] {
    launch.group == 0 ? ::setsid() : ::setpgid(0, launch.group);
    const int error = replace_process(command, launch.input, launch.output, launch.output, [] {});
    std::fprintf(stderr, "%s\n", cannot_start(command, error).detail.c_str());
    return error;
  };
  const pid_t child = TRY(start_child(become_command, launch.orphan_signal));
  prepared.writing = {};
  await_end_of_pipe(prepared.reading.number());
  return child;
}

Result<Watcher> Watcher::start(const std::function<void()>& clean_up) {
  Pipe lifeline = Pipe::open();
  if (!lifeline.reading) return no_process();

  const auto watch = [&] {
    ::dup2(lifeline.reading.number(), STDIN_FILENO);
    ::close_range(1, ~0u, 0);
    await_end_of_pipe(STDIN_FILENO);
    clean_up();
    return 0;
  };

  // The watcher is born with these signals blocked, so none can come before it is ready.
  sigset_t of_terminal;
  sigset_t before;
  ::sigemptyset(&of_terminal);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) ::sigaddset(&of_terminal, signal);
  ::pthread_sigmask(SIG_BLOCK, &of_terminal, &before);
  const Result<pid_t> id = start_child(watch);
  if (id) ::setpgid(*id, *id);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (!id) return id.error();
  return Watcher{*id, std::move(lifeline.writing)};
}

}  // namespace faultline::sim::process
