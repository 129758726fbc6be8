#include "harness/real/server_process.h"

#include <sys/prctl.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>

#include "sim/process/command.h"

namespace faultline::harness {

Result<std::unique_ptr<ServerProcess>> ServerProcess::start(const RealSite& site,
                                                            const std::string& directory,
                                                            std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), sim::process::own_executable());
  std::vector<char*> words;
  for (std::string& argument : arguments) words.push_back(argument.data());
  words.push_back(nullptr);

  sim::process::Pipe output = sim::process::Pipe::open();
  const pid_t parent = ::getpid();
  const pid_t child = output.reading ? ::fork() : -1;
  if (child < 0) return Error(Errc::resource_exhausted, "no process could be started");
  if (child > 0)
    return std::unique_ptr<ServerProcess>(new ServerProcess(child, std::move(output.reading)));

  ::setpgid(0, site.process_group);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);

  ::dup2(site.lifeline, STDIN_FILENO);  // A server reads no input.
  ::dup2(output.writing.number(), STDOUT_FILENO);
  ::dup2(output.writing.number(), STDERR_FILENO);
  ::close_range(3, ~0u, 0);
  if (::chdir(directory.c_str()) == 0) ::execv(words[0], words.data());
  std::perror(words[0]);
  ::_exit(1);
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
