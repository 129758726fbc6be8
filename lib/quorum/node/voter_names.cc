#include "quorum/node/voter_names.h"

#include <fmt/format.h>

#include "runtime/name_checker.h"
#include "runtime/sync.h"

namespace faultline::quorum {

Result<> watch_voter_names(Env& env, const raft::Core& core, LookupErrors& errors) {
  constexpr Duration check_interval = 2s;
  for (;;) {
    LookupErrors found;
    for (const raft::Voter& voter : raft::VoterSet(core.voters())) {
      const Result<Endpoint> address = parse_endpoint(voter.endpoint);
      Result<> resolved = address ? check_name(env.network, address->host) : Result<>();
      if (!resolved && resolved.error() == Errc::cancelled) return resolved;
      if (!resolved) found[voter.endpoint] = resolved.error().detail;
    }
    errors = std::move(found);
    TRY(sleep_until(after(env.clock.now(), check_interval)));
  }
}

std::vector<raft::NodeProblem> unresolved_names(const raft::Core& core,
                                                const LookupErrors& errors) {
  std::vector<raft::NodeProblem> found;
  for (const raft::Voter& voter : core.voters()) {
    const auto error = errors.find(voter.endpoint);
    if (error == errors.end()) continue;
    found.push_back({raft::NodeProblem::Kind::unresolved_name, voter.key.node,
                     fmt::format("the quorum's log has voter {} at {}, which node {} cannot "
                                 "resolve ({}): a node that restarts will not find it",
                                 voter.key.node.value(), voter.endpoint, core.self().node.value(),
                                 error->second)});
  }
  return found;
}

}  // namespace faultline::quorum
