#include "harness/real/server_process.h"

#include <sys/wait.h>

#include <csignal>

#include "sim/process/child.h"
#include "sim/process/command.h"

namespace faultline::harness {

Result<std::unique_ptr<ServerProcess>> ServerProcess::start(const RealSite& site,
                                                            const std::string& directory,
                                                            std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(),
                   site.server.empty() ? sim::process::own_executable() : site.server);
  sim::process::Pipe output = sim::process::Pipe::open();
  if (!output.reading) return Error(Errc::resource_exhausted, "no pipe could be opened");
  ReadinessListener readiness = TRY(ReadinessListener::open());
  const sim::process::Command command{std::move(arguments), {readiness.variable()}, directory};

  // A server reads no input, so it holds the lifeline as its stdin.
  const pid_t child = TRY(sim::process::start_command(command, {.output = output.writing.number(),
                                                                .input = site.lifeline,
                                                                .group = site.process_group,
                                                                .orphan_signal = SIGKILL}));
  return std::unique_ptr<ServerProcess>(
      new ServerProcess(child, std::move(output.reading), std::move(readiness)));
}

ServerProcess::~ServerProcess() {
  signal(SIGKILL);
  wait();
}

sim::process::Exit ServerProcess::wait() {
  if (!exit_) exit_ = sim::process::wait_for_exit(id_);
  return *exit_;
}

void ServerProcess::signal(int number) const {
  if (!exit_) ::kill(id_, number);
}

std::optional<sim::process::Exit> ServerProcess::exit() {
  siginfo_t end{};
  if (!exit_ && ::waitid(P_PID, static_cast<id_t>(id_), &end, WEXITED | WNOHANG | WNOWAIT) == 0 &&
      end.si_pid != 0)
    wait();
  return exit_;
}

}  // namespace faultline::harness
