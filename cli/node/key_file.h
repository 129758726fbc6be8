// Files with a cluster's key. Only their owner can read them. Each data directory has one, and any of them can be given to
// another node.
//
//   secret=HEX      256 random bits
//   required=true   or false: see ClusterKey
//   crc32c=HEX      of the secret
//
// While the key is replaced, the same three lines follow for the key that is also accepted.
#pragma once

#include <string>

#include "base/cluster_key.h"
#include "base/result.h"

namespace faultline::cli {

/// The path of the key file in a data directory, or in the directory of a local cluster.
std::string key_file_in(const std::string& directory);

/// A new key, from the kernel's random numbers.
ClusterKey draw_key();

/// Errors: not_found, io_error, malformed. Each names the file, and none shows its content.
Result<ClusterKey> read_key_file(const std::string& path);
/// The key of a data directory. Keeps a copy beside it, from which it restores a damaged file. Errors: as read_key_file().
Result<ClusterKey> read_node_key(const std::string& directory);

/// Replaces the file atomically and durably. Errors: io_error.
Result<> write_key_file(const std::string& path, const ClusterKey& key);

}  // namespace faultline::cli
