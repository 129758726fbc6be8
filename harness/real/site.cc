#include "harness/real/site.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "sim/process/child.h"

namespace faultline::harness {

Result<std::unique_ptr<SiteOwner>> SiteOwner::open() {
  const char* const stated = std::getenv("TMPDIR");
  std::error_code ignored;
  const std::string parent =
      std::filesystem::absolute(stated != nullptr && *stated != 0 ? stated : "/tmp", ignored);
  std::string folder = parent + "/faultline-real-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    return Error(Errc::io_error, "cannot make a folder for the servers in " + parent + ": " +
                                     std::strerror(errno) + "; set TMPDIR to another place");

  const auto remove_folder = [&] { std::filesystem::remove_all(folder, ignored); };
  const Result<sim::process::Watcher> janitor = sim::process::Watcher::start(remove_folder);
  if (!janitor) {
    remove_folder();
    return janitor.error();
  }

  // In the janitor's group, the servers do not get the terminal's signals. If their worker is
  // killed, they become children of this process, which can then wait for them.
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const int lifeline = ::fcntl(janitor->lifeline.number(), F_DUPFD_CLOEXEC, 3);
  RealSite site{folder, lifeline, janitor->id};
  if (const char* server = std::getenv("FAULTLINE_REAL_SERVER"); server != nullptr && *server != 0)
    site.server = std::filesystem::absolute(server, ignored);
  return std::unique_ptr<SiteOwner>(new SiteOwner(std::move(site)));
}

SiteOwner::~SiteOwner() {
  ::close(site_.lifeline);
  while (TEMP_FAILURE_RETRY(::waitpid(-site_.process_group, nullptr, 0)) > 0) {
  }
}

}  // namespace faultline::harness
