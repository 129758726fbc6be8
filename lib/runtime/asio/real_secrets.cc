#include "runtime/asio/real_secrets.h"

#include <fcntl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "base/check.h"
#include "runtime/asio/posix_error.h"

namespace faultline {
namespace {

Result<std::string> read_regular_file(int descriptor, const std::string& path) {
  struct stat status{};
  if (fstat(descriptor, &status) < 0) return file_error(errno, "fstat", path);
  if (!S_ISREG(status.st_mode))
    return Error(Errc::invalid_argument, path + " is not a regular file");

  std::string content;
  std::array<char, 4096> buffer{};
  while (content.size() <= Secrets::file_bytes_max) {
    const ssize_t count = read(descriptor, buffer.data(), buffer.size());
    if (count == 0) return content;
    if (count > 0) content.append(buffer.data(), static_cast<std::size_t>(count));
    if (count < 0 && errno != EINTR) return file_error(errno, "read", path);
  }
  return Error(Errc::too_large,
               path + " has more than " + std::to_string(Secrets::file_bytes_max) + " bytes");
}

}  // namespace

void RealSecrets::fill(MutableBytes bytes) {
  while (!bytes.empty()) {
    const ssize_t count = getrandom(bytes.data(), bytes.size(), 0);
    // A signal may interrupt the call while the kernel gathers entropy at boot. Any other error is
    // fatal, because security depends on these bytes.
    if (count < 0) ENSURE(errno == EINTR);
    if (count > 0) bytes = bytes.subspan(static_cast<std::size_t>(count));
  }
}

Result<std::string> RealSecrets::read_file(const std::string& path) {
  // Without O_NONBLOCK, opening a named pipe would stop the node until a writer comes.
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
  if (descriptor < 0) return file_error(errno, "open", path);
  Result<std::string> content = read_regular_file(descriptor, path);
  close(descriptor);
  return content;
}

}  // namespace faultline
