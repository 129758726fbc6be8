#include "cli/node/key_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <system_error>

#include "base/check.h"
#include "base/crc32c.h"

namespace faultline::cli {
namespace {

constexpr std::string_view secret_prefix = "secret=";
constexpr int key_line_bytes_max = 100;

Error key_file_error(Errc code, const std::string& path) {
  if (errno == EACCES || errno == EPERM) code = Errc::permission_denied;
  if (errno == EROFS) code = Errc::read_only;
  return {code, path + ": " + std::generic_category().message(errno)};
}

bool parse_secret(std::string_view line, ClusterKey& key) {
  if (!line.starts_with(secret_prefix) ||
      line.size() != secret_prefix.size() + 2 * key.secret.size())
    return false;
  const char* digits = line.data() + secret_prefix.size();
  for (std::uint8_t& byte : key.secret) {
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return false;
    digits += 2;
  }
  return true;
}

std::string checksum_line(const ClusterKey& key) {
  return fmt::format("crc32c={:08x}", crc32c(Bytes(key.secret)));
}

std::optional<ClusterKey> read_key_lines(std::istream& file) {
  std::string secret;
  std::string required;
  std::string checksum;  // A file that an operator has written has no checksum.
  for (std::string* line : {&secret, &required, &checksum})
    file >> std::setw(key_line_bytes_max) >> *line;
  ClusterKey key;
  key.required = required == "required=true";
  if (!parse_secret(secret, key)) return std::nullopt;
  if (!key.required && required != "required=false") return std::nullopt;
  if (!checksum.empty() && checksum != checksum_line(key)) return std::nullopt;
  return key;
}

std::string key_lines(const ClusterKey& key) {
  return fmt::format("{}{:02x}\nrequired={}\n{}\n", secret_prefix, fmt::join(key.secret, ""),
                     key.required, checksum_line(key));
}

bool sync_and_close(int descriptor) {
  if (descriptor < 0) return false;
  const bool synced = ::fsync(descriptor) == 0;
  return ::close(descriptor) == 0 && synced;
}

}  // namespace

std::string key_file_in(const std::string& directory) { return directory + "/cluster.key"; }

ClusterKey sample_key() {
  ClusterKey key;
  ENSURE(::getentropy(key.secret.data(), key.secret.size()) == 0);
  return key;
}

Result<ClusterKey> read_key_file(const std::string& path) {
  std::ifstream file(path);
  if (!file)
    return key_file_error(errno == ENOENT || errno == ENOTDIR ? Errc::not_found : Errc::io_error,
                          path);

  Error malformed(Errc::malformed,
                  path + " is not a cluster key; take the cluster.key of another node");
  std::optional<ClusterKey> key = read_key_lines(file);
  if (!key) return malformed;
  if ((file >> std::ws).eof()) return *key;
  const std::optional<ClusterKey> other = read_key_lines(file);
  if (!other) return malformed;
  key->also_accepted = other->secret;
  return *key;
}

// The node can start even if the key file or its copy cannot be written.
Result<ClusterKey> read_node_key(const std::string& directory) {
  const std::string path = key_file_in(directory);
  Result<ClusterKey> key = read_key_file(path);
  Result<ClusterKey> copy = read_key_file(path + ".copy");
  if (key && (!copy || *copy != *key)) static_cast<void>(write_key_file(path + ".copy", *key));
  if (key || !copy || key.error() == Errc::not_found || key.error() == Errc::permission_denied)
    return key;
  fmt::print(stderr, "faultline: {} is damaged, and is restored from its copy\n", path);
  static_cast<void>(write_key_file(path, *copy));
  return copy;
}

Result<> write_key_file(const std::string& path, const ClusterKey& key) {
  const std::string text =
      key_lines(key) + (key.also_accepted ? key_lines({*key.also_accepted, key.required}) : "");
  std::string temporary = path + ".XXXXXX";
  const int file = ::mkstemp(temporary.data());  // mkstemp() creates the file with mode 0600.
  if (file < 0) return key_file_error(Errc::io_error, path);

  // If root replaces the file, the node's user still has to read it.
  struct stat former{};
  const bool keeps_owner = ::geteuid() != 0 || ::stat(path.c_str(), &former) != 0 ||
                           ::fchown(file, former.st_uid, former.st_gid) == 0;
  const bool written =
      keeps_owner && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const std::filesystem::path directory = std::filesystem::absolute(path).parent_path();
  const bool renamed =
      sync_and_close(file) && written && std::rename(temporary.c_str(), path.c_str()) == 0;
  if (renamed && sync_and_close(::open(directory.c_str(), O_RDONLY | O_CLOEXEC))) return {};

  Error error = key_file_error(Errc::io_error, path);
  ::unlink(temporary.c_str());
  return error;
}

}  // namespace faultline::cli
