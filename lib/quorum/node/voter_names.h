// Finds the voters whose host names in the quorum's log no longer resolve.
//
// A running node does not notice such a name, because it keeps the name's last good address. After
// a restart it would not find that voter.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "quorum/raft/core.h"
#include "quorum/raft/identity.h"
#include "runtime/env.h"

namespace faultline::quorum {

using LookupErrors = std::map<std::string, std::string>;  // The key is a voter's address.

/// Resolves the voters' names every two seconds, and keeps `errors` up to date. Suspends. Errors:
/// cancelled.
Result<> watch_voter_names(Env& env, const raft::Core& core, LookupErrors& errors);

/// Returns a finding for each present voter that has one of these errors.
std::vector<raft::NodeProblem> unresolved_names(const raft::Core& core, const LookupErrors& errors);

}  // namespace faultline::quorum
