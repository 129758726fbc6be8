// The data directory of a server.
//
//   identity, identity.copy   the server's id, the directory's id, and the import with which its
//                             ensemble began
//   quorum/                   vote, log and snapshots (quorum/store/store.h)
//   imported                  the result of `faultline zookeeper import`, until the first start
//   reserve                   space for a full disk (reserve/disk_reserve.h)
#pragma once

#include <optional>

#include "quorum/node/node.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/founding.h"
#include "zookeeper/tree/state.h"

namespace faultline::zookeeper {

/// The timeout of one disk operation.
inline constexpr Duration disk_timeout = 30s;

struct Identity {
  raft::ReplicaKey key;
  Zxid imported = -1;  // See Standing::imported.

  /// Returns whether this server is one of the first voters of an ensemble that began empty.
  bool is_founder() const;
  /// Returns whether this server founded its ensemble alone, either as a standalone server or from
  /// an import.
  bool has_founded_alone() const;
};

/// Checks that the server may use the directory, and changes nothing. Suspends.
/// Errors: invalid_argument (it belongs to another program); incomplete (it has a log, but no
/// identity); as the disk.
Result<> check_directory(Env& env);

/// Reads the identity, and repairs a damaged copy. Suspends. Returns: nothing if the directory is
/// new. Errors: corrupt; as the disk.
Result<std::optional<Identity>> read_identity(Env& env);

struct Import {
  Zxid zxid = -1;  // -1 means that there is no import.
  Slice snapshot{};
};

/// Stores `state` as the import for the server's first start. Suspends. Errors: already_exists (a
/// server has run on the directory), and disk errors.
Result<> write_import(Env& env, State& state);
/// Reads the stored import, if there is one. Suspends. Errors: corrupt; as the disk.
Result<Import> read_import(Env& env);

/// Formats a new directory for a server. Suspends. Requires: `how` is found, found_alone or join.
/// Errors: incomplete (a server has run on it, and its identity is gone); as the disk.
Result<Identity> format_directory(Env& env, const ServerConfig& config, Founding how,
                                  const Import& import);

quorum::NodeConfig node_config(const ServerConfig& config, const raft::ReplicaKey& self);

}  // namespace faultline::zookeeper
