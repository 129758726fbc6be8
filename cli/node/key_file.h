// Files with a cluster's key. Only their owner can read them. Each data directory has one, and any
// of them can be given to another node.
//
//   secret=HEX      256 random bits
//   required=true   or false: see ClusterKey
//   crc32c=HEX      of the secret
//
// During a key replacement, three more such lines follow for the second accepted key.
#pragma once

#include <string>

#include "base/cluster_key.h"
#include "base/result.h"

namespace faultline::cli {

/// Returns the path of the key file in a data directory, or in the directory of a local cluster.
std::string key_file_in(const std::string& directory);

/// Generates a new key from the kernel's random numbers.
ClusterKey sample_key();

/// Errors: not_found, io_error, malformed. An error names the file, but never shows its contents.
Result<ClusterKey> read_key_file(const std::string& path);
/// Reads the key of a data directory. Keeps a copy next to the key file, and restores a damaged key
/// file from that copy. Errors: as read_key_file().
Result<ClusterKey> read_node_key(const std::string& directory);

/// Replaces the file atomically and durably. Errors: io_error.
Result<> write_key_file(const std::string& path, const ClusterKey& key);

}  // namespace faultline::cli
