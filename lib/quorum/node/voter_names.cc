#include "quorum/node/voter_names.h"

#include <fmt/format.h>

#include "runtime/name_checker.h"
#include "runtime/sync.h"

namespace faultline::quorum {

std::vector<std::string> addresses_of(const raft::VoterSet& voters) {
  std::vector<std::string> addresses;
  for (const raft::Voter& voter : voters) addresses.push_back(voter.endpoint);
  return addresses;
}

Result<> watch_names(Env& env, const std::function<std::vector<std::string>()>& addresses,
                     const std::function<void(LookupErrors)>& on_checked) {
  constexpr Duration check_interval = 2s;
  constexpr Duration change_interval = 100ms;
  for (;;) {
    // The lookups run together, because a slow name server takes seconds for each.
    const std::vector<std::string> checked = addresses();
    LookupErrors errors;
    TaskGroup lookups(env.tasks);
    for (const std::string& endpoint : checked) {
      lookups.spawn("name lookup", [&] {
        const Result<Endpoint> address = parse_endpoint(endpoint);
        const Result<> resolved = address ? check_name(env.network, address->host) : Result<>();
        if (!resolved && resolved.error() != Errc::cancelled)
          errors[endpoint] = resolved.error().detail;
      });
    }
    lookups.join();

    on_checked(std::move(errors));
    const Time due = after(env.clock.now(), check_interval);
    do {
      TRY(sleep_until(after(env.clock.now(), change_interval)));
    } while (env.clock.now() < due && addresses() == checked);
  }
}

std::vector<raft::NodeProblem> unresolved_names(raft::NodeId self, const raft::VoterSet& voters,
                                                std::string_view source,
                                                const LookupErrors& errors) {
  std::vector<raft::NodeProblem> found;
  for (const raft::Voter& voter : voters) {
    const auto error = errors.find(voter.endpoint);
    if (error == errors.end()) continue;
    found.push_back(
        {raft::NodeProblem::Kind::unresolved_name, voter.key.node,
         fmt::format("{} has voter {} at {}, which node {} cannot "
                     "resolve ({}): a node that restarts will not find it",
                     source, voter.key.node.value(), voter.endpoint, self.value(), error->second)});
  }
  return found;
}

}  // namespace faultline::quorum
