// Carries out the decisions of decision.h: asks the voters, formats, and claims a vote.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/founding/decision.h"
#include "broker/node/broker.h"

namespace faultline::founding {

/// The nodes that this one knows of. Both lists may change, and neither function suspends.
struct KnownNodes {
  std::function<Voters()> voters = {};
  std::function<Voters()> witnesses = [] { return Voters(); };  // See decide().
  /// Whether no other node should vote. Otherwise an operator may have added further voters.
  bool has_all_voters = false;
};

/// Asks the voters until this node can found or join their cluster, and then formats its directory.
/// Returns the cluster's id. Requires: the directory is not formatted.
/// Errors: invalid_argument (a voter has another cluster id); locked; cancelled; as
/// format_storage() and InquiryPort::open().
Result<std::string> found_or_join(Env& env, const BrokerConfig& config, const KnownNodes& known,
                                  const std::vector<FurtherDisk>& further);

/// Whether this node is one of `voters`, but does not know of a committed vote for its directory.
/// A sole voter never asks for a vote, because it would then be one of two.
bool lacks_vote(Broker& broker, const Voters& voters);

/// Makes this node a voter whenever it should be one, and first removes the vote of its lost
/// directory, or of the node that it replaces (as controller.quorum.auto.join.enable of KIP-853).
/// Errors: cancelled.
Result<> claim_vote(Env& env, Broker& broker, const KnownNodes& known);

}  // namespace faultline::founding
