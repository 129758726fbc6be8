// Reads and writes the key files of a container. broker/config/container_key.h decides which
// counts.
#pragma once

#include <optional>
#include <string>

#include "base/cluster_key.h"
#include "base/result.h"

namespace faultline::cli {

/// Returns the key that the operator has given. `stored` is the key of `directory`. A mounted key
/// is copied there, so that the node stays protected if the mount is forgotten later. Errors:
/// invalid_argument; as write_key_file().
Result<std::optional<ClusterKey>> install_given_key(const std::string& directory,
                                                    const std::optional<ClusterKey>& stored);

/// See ContainerHost::own_key. Errors: as read_key_file() and write_key_file().
Result<ClusterKey> make_own_key(const std::string& directory);

}  // namespace faultline::cli
