// `faultline format`: gives a data directory its identity, before the broker starts on it for the first time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/node/format.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct FormatOptions {
  std::string data;  // directories, with commas
  std::int32_t node_id = 1;
  std::string cluster_id;
  std::string directory_id;              // if empty, the node's id in the list of voters, or else a random id
  std::string initial_voters;            // ID@HOST:PORT:DIRECTORY-ID,...; empty: an observer
  std::string key_file;                  // empty: the key that the directory has already, else a new one
  bool standalone = false;               // the only voter of a cluster of one
  std::vector<std::string> first_users;  // SCRAM-SHA-256=[name=NAME,password=PASSWORD]
};

ExitCode format(const FormatOptions& options);

/// Formats the directory at `path`, creating it if needed. `first_users` have the form that
/// parse_first_user() takes.
/// Errors: those of parse_first_user() and format_storage, and errors in accessing the directory.
Result<> format_directory(const std::string& path, StorageFormat format, const std::vector<std::string>& first_users = {});

/// Returns a random id for a directory or a cluster.
Uuid draw_uuid();

}  // namespace faultline::cli
