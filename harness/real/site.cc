#include "harness/real/site.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "sim/process/descriptor.h"

namespace faultline::harness {
namespace {

[[noreturn]] void run_janitor(int lifeline, const std::string& folder) {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) std::signal(signal, SIG_IGN);
  ::dup2(lifeline, STDIN_FILENO);
  ::close_range(1, ~0u, 0);

  char byte = 0;
  TEMP_FAILURE_RETRY(::read(STDIN_FILENO, &byte, 1));
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  ::_exit(0);
}

}  // namespace

Result<std::unique_ptr<SiteOwner>> SiteOwner::open() {
  const char* const stated = std::getenv("TMPDIR");
  std::error_code ignored;
  const std::string parent =
      std::filesystem::absolute(stated != nullptr && *stated != 0 ? stated : "/tmp", ignored);
  std::string folder = parent + "/faultline-real-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    return Error(Errc::io_error, "cannot make a folder for the servers in " + parent + ": " +
                                     std::strerror(errno) + "; set TMPDIR to another place");

  const sim::process::Pipe lifeline = sim::process::Pipe::open();
  const pid_t janitor = lifeline.reading ? ::fork() : -1;
  if (janitor == 0) run_janitor(lifeline.reading.number(), folder);
  if (janitor < 0) {
    std::filesystem::remove(folder, ignored);
    return Error(Errc::resource_exhausted, "no process could be started");
  }

  // In a group of their own, the servers do not get the terminal's signals. If their worker is
  // killed, they become children of this process, which can then wait for them.
  ::setpgid(janitor, janitor);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  return std::unique_ptr<SiteOwner>(
      new SiteOwner({folder, ::fcntl(lifeline.writing.number(), F_DUPFD_CLOEXEC, 3), janitor}));
}

SiteOwner::~SiteOwner() {
  ::close(site_.lifeline);
  while (TEMP_FAILURE_RETRY(::waitpid(-site_.process_group, nullptr, 0)) > 0) {
  }
}

}  // namespace faultline::harness
