// Rules that compare a server's belief about its disk with the state of the disk.
//
// A missing sync loses data only if the power fails in the next milliseconds, and no other replica
// has the data. These rules need neither: they fire when the server first relies on the sync.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// What a power loss can do to the part of a file that a server relies on.
struct FileAtRisk {
  std::string_view path;
  std::uint64_t needed_bytes = 0;
  std::uint64_t durable_bytes = 0;
  bool may_lose_name = false;
  bool may_return = false;  // Whether bytes that the server has discarded can come back.
};

/// Returns the finding `claim-not-durable` if the file is at risk. `claim` is what the server
/// counts as durable, such as "its vote".
std::optional<Finding> check_claim(std::string_view server, std::string_view claim,
                                   const FileAtRisk& file);
/// Returns that finding for a file whose durable content is older than the claim.
Finding outdated_file(std::string_view server, std::string_view claim, std::string_view path);

/// Checks `unsafe-write-order` for one process. A draft is a file that takes effect by a rename.
class WriteOrderWatch {
 public:
  explicit WriteOrderWatch(std::string server) : server_(std::move(server)) {}

  std::optional<Finding> renames_draft(std::string_view draft, bool is_synced) const;
  /// A draft has got its final name, or a file whose name is its whole message has appeared.
  void named(std::string_view directory, std::string_view path);
  void syncs_directory(std::string_view directory);
  /// A write may depend on every such name before it, so their syncs must have begun.
  std::optional<Finding> writes(std::string_view path);
  /// Forgets the renames that the process can no longer sync, because it or its disk has failed.
  void interrupted() { unsynced_.clear(); }

 private:
  std::string server_;
  std::map<std::string, std::string, std::less<>> unsynced_;  // A renamed file, by its directory.
};

}  // namespace faultline::checkers
