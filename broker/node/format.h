// Formatting gives a data directory its identity before its first use. The directory of an initial
// voter also gets the first entry of the quorum's log. `faultline format` does this, and so does a
// broker that finds an empty directory.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "base/uuid.h"
#include "broker/metadata/records.h"
#include "quorum/raft/types.h"
#include "runtime/env.h"

namespace faultline {

/// The file with the identity of a data directory. A directory without it was never formatted.
inline constexpr std::string_view meta_file = "meta.properties";
inline constexpr std::string_view meta_copy_file = "meta.copy";

struct StorageFormat {
  std::int32_t node_id = 0;
  std::string cluster_id;
  Uuid directory_id;
  /// The initial voters of a new cluster, which must be the same on every voter. The set is empty
  /// for a node that joins a cluster as an observer.
  raft::VoterSet voters;
  /// The initial users, which must be the same on every initial voter.
  std::vector<metadata::ScramRecord> first_users = {};
  /// This is false for a broker's additional directories, which hold only logs.
  bool holds_metadata = true;
};

/// Returns the format of one node of a cluster with these initial voters. A listed node gets its
/// listed directory id. Any other gets `new_directory`, and learns the voters from the quorum.
StorageFormat format_among(const raft::VoterSet& voters, std::int32_t node_id,
                           std::string cluster_id, const Uuid& new_directory);

/// Formats the directory durably. After a crash during the call, the directory counts as never
/// formatted. Suspends.
/// Errors: already_exists (the directory has an identity); invalid_argument; any disk error.
Result<> format_storage(Env& env, const StorageFormat& format, Duration disk_timeout);

/// Refuses to found a cluster over the logs of another, whose metadata are probably just not
/// restored or mounted yet. Suspends. Errors: incomplete; any disk error.
Result<> check_has_no_logs(Disk& disk, Time deadline);

/// Returns a random id for a directory or a cluster.
Uuid sample_id(RandomStream& ids);

/// Returns the key by which the quorum identifies a node and its directory.
raft::ReplicaKey replica_key(std::int32_t node, const Uuid& directory);

/// Parses "ID@HOST:PORT:DIRECTORY-ID,...", the format of Kafka's --initial-controllers.
/// Errors: invalid_argument, which names the invalid part.
Result<raft::VoterSet> parse_voters(std::string_view text);
/// Parses one voter. Errors: as parse_voters().
Result<raft::Voter> parse_voter(std::string_view text);

}  // namespace faultline
