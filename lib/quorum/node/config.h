// The settings of one node of a quorum (node.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/endpoint.h"
#include "quorum/auth/authenticator.h"
#include "quorum/raft/config.h"

namespace faultline::quorum {

/// A service outside the quorum at which each process registers its address before it runs, and
/// which lets only one process have a node's id.
struct AddressRegistry {
  /// Returns the node's address as of the last read. Must not suspend.
  std::function<std::optional<Endpoint>(raft::NodeId)> find;
  /// Tries to read the addresses again. Suspends for a bounded time.
  std::function<void()> refresh;
};

struct NodeConfig {
  std::string cluster_id;
  raft::ReplicaKey self;
  /// The node proves that it has this key on every stream that it opens.
  std::optional<ClusterKey> key;
  Dial dial;  // If this is set, it opens the node's streams instead of Network::connect.
  /// If this is set, a leader ignores the nodes for which it returns false. Must not suspend.
  std::function<bool(raft::NodeId)> is_member;
  /// A subdirectory of the node's data directory that only the quorum uses.
  std::string directory = "quorum";
  raft::Config raft;  // raft.bootstrap is filled in from `bootstrap` below.
  /// The nodes in the settings, which may include this one. They are asked while the voters are
  /// not known, and are the only nodes that this node dials if it has moved (own_address.h).
  std::map<raft::NodeId, Endpoint> bootstrap;
  std::optional<Endpoint> listener;        // The address to which the quorum port is bound.
  std::optional<Endpoint> client_address;  // The address that a broker advertises to clients.
  /// If true, `bootstrap` overrides the addresses in the log, as the lines of a zoo.cfg do.
  /// Otherwise it confirms a voter's move only while there is no leader.
  bool settings_confirm_moves = false;
  /// Whether a process with a voter's id and a new directory may observe from another address. A
  /// broker does so until the operator moves the vote to it.
  bool admits_replacement_elsewhere = true;
  std::string how_to_confirm_move;  // The end of a sentence for the operator.
  Duration io_timeout{10s};
  /// A new snapshot is taken when the bytes applied since the last snapshot reach both this number
  /// and a quarter of the last snapshot's size.
  std::uint64_t snapshot_after_bytes = std::uint64_t{4} << 20;
  /// Snapshots and copies of the log are written in pieces of this size. Other work goes on between
  /// two pieces.
  std::size_t piece_bytes = std::size_t{256} << 10;
  /// Whether a leader proposes the commands that other nodes forward to it.
  bool accepts_forwards = false;
  /// Whether refused connections show that a process has ended (departure.cc). If not, only
  /// timeouts do.
  bool notices_departures = true;
};

}  // namespace faultline::quorum
