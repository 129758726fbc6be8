#include "broker/health/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>

#include "base/names/printable.h"
#include "broker/config/container_key.h"
#include "broker/health/tls_stores.h"
#include "quorum/raft/identity.h"

namespace faultline::health {
namespace {

struct TopicFacts {
  std::int32_t replicas = INT32_MAX;  // The lowest replica count among the topic's partitions.
  std::optional<std::int32_t> min_isr;
  bool elects_unclean = false;
  // Whether some partition has all replicas in one rack, although the cluster has several racks.
  bool is_in_one_rack = false;
};

struct AdviceRule {
  Id id;
  bool (*applies)(const TopicFacts& topic);
  std::string_view what;
  std::string_view fix;
};

constexpr auto advice_rules = std::to_array<AdviceRule>({
    {"one_replica", [](const TopicFacts& topic) { return topic.replicas == 1; },
     "replication factor 1: a partition is offline while its broker is down, and is lost with that "
     "broker's disk",
     "give each partition three replicas on three brokers, with `faultline reassign start`"},
    {"min_isr_of_one",
     [](const TopicFacts& topic) { return topic.replicas > 1 && topic.min_isr == 1; },
     "min.insync.replicas=1: a leader may acknowledge alone, and those records are lost if it then "
     "fails",
     "set min.insync.replicas=2, with three replicas"},
    {"min_isr_of_all",
     [](const TopicFacts& topic) { return topic.replicas > 1 && topic.min_isr >= topic.replicas; },
     "min.insync.replicas is as high as the replication factor: writes stop whenever one broker "
     "restarts",
     "set min.insync.replicas=2, with three replicas"},
    {"unclean_election",
     [](const TopicFacts& topic) { return topic.replicas > 1 && topic.elects_unclean; },
     "unclean.leader.election.enable=true: a replica that lacks acknowledged records may become "
     "the leader",
     "set unclean.leader.election.enable=false"},
    {"one_rack", [](const TopicFacts& topic) { return topic.replicas > 1 && topic.is_in_one_rack; },
     "all replicas of a partition are in one rack, so they fail together",
     "move a replica into another rack, with `faultline reassign start`"},
});

/// Returns the number of distinct racks among `brokers`, or 0 if any broker's rack is unknown.
std::size_t count_of_racks(const Observation& seen, const std::vector<std::int32_t>& brokers) {
  std::set<std::string> racks;
  for (const std::int32_t broker : brokers) {
    if (!seen.racks.contains(broker)) return 0;
    racks.insert(seen.racks.at(broker));
  }
  return racks.size();
}

TopicFacts facts_of(const Observation& seen, const std::string& name,
                    const client::TopicMetadata& topic) {
  std::vector<std::int32_t> brokers_in_racks;
  for (const auto& [broker, rack] : seen.racks) brokers_in_racks.push_back(broker);
  const bool has_several_racks = count_of_racks(seen, brokers_in_racks) > 1;

  TopicFacts facts;
  if (seen.min_isr.contains(name)) facts.min_isr = seen.min_isr.at(name);
  facts.elects_unclean = seen.with_unclean_election.contains(name);
  for (const auto& [index, partition] : topic.partitions) {
    facts.replicas = std::min(facts.replicas, static_cast<std::int32_t>(partition.replicas.size()));
    if (has_several_racks && count_of_racks(seen, partition.replicas) == 1)
      facts.is_in_one_rack = true;
  }
  return facts;
}

constexpr auto unprotected_kind = static_cast<std::int8_t>(raft::NodeProblem::Kind::unprotected);

void add_unprotected(const client::QuorumDescription& quorum, std::vector<Advice>& all) {
  const auto found = std::ranges::find_if(
      quorum.differences, [](const auto& one) { return one.kind == unprotected_kind; });
  if (found != quorum.differences.end())
    all.push_back({"unprotected", found->what, std::string(how_to_mount_key), {}});
}

/// Adds one piece of advice for all nodes whose settings differ from the voters in the same way.
void add_differences(const client::QuorumDescription& quorum, std::vector<Advice>& all) {
  std::map<std::string, std::vector<std::int32_t>> nodes_with;
  for (const auto& difference : quorum.differences) {
    if (difference.kind != unprotected_kind)
      nodes_with[difference.what].push_back(difference.node_id);
  }
  for (const auto& [what, nodes] : nodes_with) {
    all.push_back({"different_voters",
                   fmt::format("on node{} {}, {}", nodes.size() == 1 ? "" : "s",
                               fmt::join(nodes, ", "), what),
                   "if the file is right, change the voters with `faultline quorum add`, `remove` "
                   "or `move`; otherwise correct the file, which needs no restart",
                   {}});
  }
}

// Strays affect no client, so they are no problem that should stop a rolling restart.
void add_strays(const Observation& seen, std::vector<Advice>& all) {
  for (const auto& [broker, directories] : seen.strays) {
    for (const protocol::Strays& strays : directories) {
      all.push_back(
          {"stray_logs",
           fmt::format("broker {} keeps {} stray log{} with {} bytes in {}, which no client can "
                       "read; the largest is {}",
                       broker, strays.count, strays.count == 1 ? "" : "s", strays.bytes,
                       strays.log_dir, strays.largest),
           fmt::format("on that machine, run `faultline stray list --data {}`",
                       shell_word(strays.log_dir)),
           {}});
    }
  }
}

}  // namespace

std::vector<Advice> advise(const Observation& seen) {
  std::vector<Advice> all;
  for (const AdviceRule& rule : advice_rules)
    all.push_back({rule.id, std::string(rule.what), std::string(rule.fix), {}});

  for (const auto& [name, topic] : seen.topics) {
    const TopicFacts facts = facts_of(seen, name, topic);
    for (std::size_t i = 0; i < advice_rules.size(); ++i) {
      if (advice_rules[i].applies(facts)) all[i].topics.push_back(name);
    }
  }
  std::erase_if(all, [](const Advice& advice) { return advice.topics.empty(); });

  const bool has_few_voters =
      seen.quorum && !seen.quorum->voters.empty() && seen.quorum->voters.size() < 3;
  if (has_few_voters && seen.brokers.size() > 1) {
    all.push_back({"few_voters",
                   "the metadata quorum has fewer than three voters: while one is down, no "
                   "partition gets a new leader",
                   "run three controllers, and make them voters with `faultline quorum add`",
                   {}});
  }
  if (seen.quorum) add_unprotected(*seen.quorum, all);
  if (seen.quorum) add_differences(*seen.quorum, all);
  add_different_stores(seen, all);
  add_strays(seen, all);
  return all;
}

}  // namespace faultline::health
