#include "cli/node/container_keys.h"

#include <cstdlib>

#include "broker/config/container_key.h"
#include "cli/node/key_file.h"

namespace faultline::cli {
namespace {

/// This copy tells the key that a sole node has made from one that an operator has installed.
std::string own_key_file(const std::string& directory) { return key_file_in(directory) + ".own"; }

std::optional<ClusterKey> key_or_none(const Result<ClusterKey>& read) {
  return read ? std::optional(*read) : std::nullopt;
}

}  // namespace

Result<std::optional<ClusterKey>> install_given_key(const std::string& directory,
                                                    const std::optional<ClusterKey>& stored) {
  const char* const named = std::getenv(mounted_key_variable);
  const Result<ClusterKey> mounted = read_key_file(named != nullptr ? named : mounted_key_path);
  if (!mounted && (named != nullptr || mounted.error() != Errc::not_found))
    return Error(Errc::invalid_argument,
                 "cannot use the mounted cluster key: " + mounted.error().detail);

  const std::optional<ClusterKey> given =
      given_key(key_or_none(mounted), stored, key_or_none(read_key_file(own_key_file(directory))));
  if (given && given != stored) TRY(write_key_file(key_file_in(directory), *given));
  return given;
}

Result<ClusterKey> make_own_key(const std::string& directory) {
  Result<ClusterKey> present = read_key_file(key_file_in(directory));
  if (present || present.error() != Errc::not_found) return present;
  const ClusterKey key = sample_key();
  TRY(write_key_file(own_key_file(directory), key));
  TRY(write_key_file(key_file_in(directory), key));
  return key;
}

}  // namespace faultline::cli
