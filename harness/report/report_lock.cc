#include "harness/report/report_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace faultline::harness {

ReportLock::ReportLock(const std::filesystem::path& folder) : path_(folder / report_lock_file) {
  // The previous holder may have removed the file between this process's open() and its flock().
  struct stat status{};
  do {
    ::close(descriptor_);
    descriptor_ = ::open(path_.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0666);
    if (descriptor_ < 0) descriptor_ = ::open(path_.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (descriptor_ < 0) return;
    is_busy_ = ::flock(descriptor_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  } while (!is_busy_ && ::fstat(descriptor_, &status) == 0 && status.st_nlink == 0);
}

ReportLock::~ReportLock() {
  if (descriptor_ < 0) return;
  if (!is_busy_) ::unlink(path_.c_str());
  ::close(descriptor_);
}

}  // namespace faultline::harness
