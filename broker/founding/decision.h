// A pure function that decides what a container with an empty data directory does.
//
// A voter that has lost its disk has forgotten what it acknowledged. If such voters founded a
// cluster because they are a majority, there would be two histories. So a cluster is founded only
// if *all* voters are new, and at one moment. Responses that are collected one after another do not
// show that, so each node asks in rounds (the double collect of Afek et al., "Atomic snapshots of
// shared memory", 1993):
//
// 1. If all voters are new, the node *proposes* their directories as the first voters.
// 2. If all voters propose the same directories, or one has founded with them, the node *founds*.
// 3. If the cluster has a leader, any other node *joins* it without a vote.
//
// Design: docs/internals/design/quorum.md#founding.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/endpoint.h"
#include "quorum/raft/types.h"

namespace faultline::founding {

/// The addresses of the voters' quorum ports, by node id.
using Voters = std::map<std::int32_t, Endpoint>;

/// What a node says about its data directory.
struct Standing {
  enum class Phase : std::uint8_t {
    empty,
    has_remains,  // It is not formatted, but has the logs of an earlier cluster.
    formatted,
    has_leader,
  };

  Phase phase = Phase::empty;
  raft::ReplicaKey key;
  std::string cluster_id{};  // An empty node may have none.
  /// The proposal of an empty node, or the first entry of the quorum's log. It may be empty.
  raft::VoterSet first_voters{};

  bool operator==(const Standing&) const = default;
};

struct Decision {
  enum class Kind : std::uint8_t { wait, found, join, refuse };

  Kind kind = Kind::wait;
  raft::VoterSet first_voters{};  // While the node waits, these are its next proposal.
  std::string cluster_id{};
  std::string why{};  // Why the node waits or refuses, for the operator.
};

/// `responses` has the other voters that have responded in this round, by node id. A round must
/// begin after the node's previous round has ended. `own` need not be a voter.
/// `witnesses` are nodes without a vote that are asked too, and must be new for a founding.
Decision decide(const Voters& voters, const Standing& own,
                const std::map<std::int32_t, Standing>& responses, const Voters& witnesses = {});

}  // namespace faultline::founding
