// Finds the voters whose host names no longer resolve.
//
// A running node does not notice such a name, because it keeps the name's last good address. After
// a restart it would not find that voter.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "quorum/raft/identity.h"
#include "runtime/env.h"

namespace faultline::quorum {

using LookupErrors = std::map<std::string, std::string>;  // The key is HOST:PORT.

std::vector<std::string> addresses_of(const raft::VoterSet& voters);

/// Resolves the names in `addresses()` every two seconds, and soon after they have changed. Passes
/// the errors of each round to `on_checked`. Suspends. Errors: cancelled.
Result<> watch_names(Env& env, const std::function<std::vector<std::string>()>& addresses,
                     const std::function<void(LookupErrors)>& on_checked);

/// Returns a finding of node `self` for each voter that has one of these errors. `source` says
/// where the addresses come from, such as "the quorum's log".
std::vector<raft::NodeProblem> unresolved_names(raft::NodeId self, const raft::VoterSet& voters,
                                                std::string_view source,
                                                const LookupErrors& errors);

}  // namespace faultline::quorum
