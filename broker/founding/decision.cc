#include "broker/founding/decision.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "broker/catalog/bugs.h"
#include "quorum/wire/convert.h"

namespace faultline::founding {
namespace {

using Standings = std::map<std::int32_t, Standing>;

std::optional<Decision> follow_existing(const Standing& own, const Standings& responses) {
  for (const auto& [id, other] : responses) {
    if (other.phase < Standing::Phase::formatted) continue;
    if (other.first_voters.contains(own.key))
      return Decision{Decision::Kind::found, other.first_voters, other.cluster_id};
    if (other.phase == Standing::Phase::has_leader)
      return Decision{Decision::Kind::join, {}, other.cluster_id};
  }
  return std::nullopt;
}

/// Returns an empty text if all voters are new.
std::string why_not_all_new(std::size_t expected, const Standings& all) {
  for (const auto& [id, node] : all) {
    if (node.phase == Standing::Phase::empty) continue;
    return fmt::format(
        "node {} has the data of a cluster, but no leader. Start the other voters with their data. "
        "If those are lost, see `faultline recover --help`, or empty all nodes to begin again",
        id);
  }
  // Known bug: two of three containers are made again while the third is down.
  if (bug(bugs::majority_founds) && all.size() > expected / 2) return "";
  if (all.size() < expected)
    return "a cluster is founded only when all are known to be new, and some nodes are silent";
  return "";
}

/// All founders must write the same entry, but a node's settings may call that node `localhost`.
/// So each voter gets the address that the first of the other voters has for it.
Decision found_with(const Standings& all) {
  Decision decision{Decision::Kind::found};
  std::vector<raft::Voter> first;
  for (const auto& [id, node] : all) {
    const Standing& peer = std::next(all.begin(), first.empty() && all.size() > 1 ? 1 : 0)->second;
    first.push_back(*peer.first_voters.find(node.key));
    if (decision.cluster_id.empty()) decision.cluster_id = node.cluster_id;
  }
  if (decision.cluster_id.empty())
    decision.cluster_id = to_string(quorum::wire::uuid_of(first.front().key.directory));
  decision.first_voters = raft::VoterSet(std::move(first));
  return decision;
}

}  // namespace

Decision decide(const Voters& voters, const Standing& own, const Standings& responses,
                const Voters& witnesses) {
  ENSURE(own.phase < Standing::Phase::formatted);
  for (const auto& [id, other] : responses) {
    ENSURE(voters.contains(id) != witnesses.contains(id) && other.key.node.value() == id);
    if (own.cluster_id.empty() || other.cluster_id.empty() || other.cluster_id == own.cluster_id)
      continue;
    return {.kind = Decision::Kind::refuse,
            .why = fmt::format(
                "node {} has the cluster id {}, but this node has {}: give all nodes the same", id,
                other.cluster_id, own.cluster_id)};
  }
  if (std::optional<Decision> decision = follow_existing(own, responses)) return *decision;

  const std::int32_t self = own.key.node.value();
  if (!voters.contains(self)) return {.why = "no voter has reported a leader"};
  Standings all = responses;
  all[self] = own;
  if (std::string why = why_not_all_new(voters.size() + witnesses.size(), all); !why.empty())
    return {.why = std::move(why)};

  for (const auto& [id, address] : witnesses) all.erase(id);
  std::vector<raft::Voter> seen;
  for (const auto& [id, node] : all) seen.push_back({node.key, to_string(voters.at(id))});
  const raft::VoterSet& proposal = all[self].first_voters = raft::VoterSet(std::move(seen));
  for (const auto& [id, node] : all) {
    if (std::ranges::equal(node.first_voters, proposal, {}, &raft::Voter::key, &raft::Voter::key))
      continue;
    return {.first_voters = proposal,
            .why = fmt::format(
                "node {} has not proposed the same voters; its log says what it waits for", id)};
  }
  return found_with(all);
}

}  // namespace faultline::founding
