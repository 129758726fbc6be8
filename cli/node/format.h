// `faultline format` gives a data directory its identity before the broker first starts on it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/secret.h"
#include "broker/node/format.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct FormatOptions {
  std::string data;  // The comma-separated data directories.
  std::int32_t node_id = 1;
  std::string cluster_id;
  /// If empty, the directory id comes from the node's entry in the list of voters, or else is
  /// random.
  std::string directory_id;
  /// The voters as ID@HOST:PORT:DIRECTORY-ID,... If the list is empty, the node is an observer.
  std::string initial_voters;
  std::string key_file;  // If empty, the directory keeps its existing key, or else gets a new key.
  bool standalone = false;          // If true, the node is the only voter of a single-node cluster.
  std::vector<Secret> first_users;  // SCRAM-SHA-256=[name=NAME,password=PASSWORD]
  std::string first_users_file;     // It has more of those, one on each line. "-" is stdin.
};

ExitCode format(const FormatOptions& options);

/// Formats the directory at `path`, creating it if needed. `first_users` have the form that
/// parse_first_user() takes.
/// Errors: those of parse_first_user() and format_storage, and errors in accessing the directory.
Result<> format_directory(const std::string& path, StorageFormat format,
                          const std::vector<Secret>& first_users = {});

/// Returns a random id for a directory or a cluster.
Uuid sample_uuid();

}  // namespace faultline::cli
