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
  raft::VoterSet voters;  // the first voters of a new cluster, the same on each of them; empty: an observer that joins a cluster
  std::vector<metadata::ScramRecord> first_users = {};  // the same on each of the first voters
  bool holds_metadata = true;                           // false: a further directory of a broker, which has only logs
};

/// Durable when it returns. After a crash in between, the directory counts as never formatted. Suspends.
/// Errors: already_exists (it has an identity); invalid_argument; as the disk.
Result<> format_storage(Env& env, const StorageFormat& format, Duration disk_timeout);

/// The node and its directory as the quorum names them.
raft::ReplicaKey replica_key(std::int32_t node, const Uuid& directory);

/// "ID@HOST:PORT:DIRECTORY-ID,...", as Kafka's --initial-controllers. Errors: invalid_argument, with the part that is wrong.
Result<raft::VoterSet> parse_voters(std::string_view text);
/// Parses one voter. Errors: as parse_voters().
Result<raft::Voter> parse_voter(std::string_view text);

}  // namespace faultline
