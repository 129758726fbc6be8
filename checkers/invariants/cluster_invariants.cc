#include "checkers/invariants/cluster_invariants.h"

#include <algorithm>

#include "base/check.h"
#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

const ReplicaSnapshot* snapshot_of(std::span<const ReplicaSnapshot> replicas, std::int32_t node) {
  for (const ReplicaSnapshot& replica : replicas) {
    if (replica.node == node) return &replica;
  }
  return nullptr;
}

// Returns the replica with the greatest high watermark, or nullptr if there is no snapshot.
const ReplicaSnapshot* furthest(std::span<const ReplicaSnapshot> replicas) {
  const ReplicaSnapshot* result = nullptr;
  for (const ReplicaSnapshot& replica : replicas) {
    if (result == nullptr || replica.high_watermark > result->high_watermark) result = &replica;
  }
  return result;
}

std::span<const RecordAt> between(const std::vector<RecordAt>& records, std::int64_t begin,
                                  std::int64_t end) {
  const auto below = [](const RecordAt& record, std::int64_t offset) {
    return record.offset < offset;
  };
  const auto first = std::lower_bound(records.begin(), records.end(), begin, below);
  const auto last = std::lower_bound(first, records.end(), std::max(begin, end), below);
  return {first, last};
}

// Returns the first offset from `begin` to `end` at which `other` differs from `model`, or `end` if
// they agree.
std::int64_t first_difference(const std::vector<RecordAt>& model,
                              const std::vector<RecordAt>& other, std::int64_t begin,
                              std::int64_t end) {
  const std::span<const RecordAt> expected = between(model, begin, end);
  const std::span<const RecordAt> held = between(other, begin, end);
  for (std::size_t i = 0; i < std::max(expected.size(), held.size()); ++i) {
    if (i == expected.size()) return held[i].offset;
    if (i == held.size()) return expected[i].offset;
    if (expected[i].offset == held[i].offset && expected[i].value == held[i].value) continue;
    return std::min(expected[i].offset, held[i].offset);
  }
  return end;
}

/// Checks that an ISR or ELR member has all committed records. `model` is the replica with the
/// greatest high watermark.
void check_member(const PartitionView& view, const ReplicaSnapshot& model,
                  const ReplicaSnapshot& member, const ReplicationRules& rules,
                  std::vector<Finding>& findings) {
  const std::int64_t begin = std::max(model.log_start, member.log_start);
  const std::int64_t end = model.high_watermark;
  const std::int64_t missing = first_difference(model.records, member.records, begin, end);
  if (missing < end) {
    add(findings, anomaly::committed_not_replicated, view.partition,
        "offset {} is below the high watermark {} of {}, and {}, which counts as in sync or "
        "eligible, does not have the same record",
        part::Offset{missing}, part::Offset{end}, part::Node{model.node}, part::Node{member.node});
  }

  if (!rules.synced) return;
  const std::int64_t volatile_from = first_difference(model.records, member.durable, begin, end);
  if (volatile_from < end) {
    add(findings, anomaly::committed_not_durable, view.partition,
        "offset {} is below the high watermark {} of {}, and is not on the disk of {}",
        part::Offset{volatile_from}, part::Offset{end}, part::Node{model.node},
        part::Node{member.node});
  }
}

}  // namespace

std::vector<Finding> check_view(const PartitionView& view) {
  std::vector<Finding> findings;
  for (const std::int32_t node : view.isr) {
    if (!contains(view.replicas, node))
      add(findings, {anomaly::isr_outside_replicas, "isr"}, view.partition,
          "{} is in the ISR, but is not a replica", part::Node{node});
    if (contains(view.fenced, node))
      add(findings, anomaly::fenced_in_isr, view.partition, "{} is in the ISR, and is fenced",
          part::Node{node});
  }

  for (const std::int32_t node : view.elr) {
    if (!contains(view.replicas, node) || contains(view.isr, node)) {
      add(findings, {anomaly::isr_outside_replicas, "elr"}, view.partition,
          "{} is in the ELR, and {}", part::Node{node},
          contains(view.isr, node) ? "in the ISR as well" : "is no replica");
    }
  }

  if (view.leader >= 0 && !contains(view.isr, view.leader))
    add(findings, anomaly::leader_outside_isr, view.partition, "the leader, {}, is not in the ISR",
        part::Node{view.leader});
  return findings;
}

std::vector<Finding> check_view_progress(const PartitionView& before, const PartitionView& after) {
  ENSURE(before.partition == after.partition);
  std::vector<Finding> findings;
  if (after.leader_epoch < before.leader_epoch) {
    add(findings, anomaly::leader_epoch_went_back, after.partition,
        "the leader epoch went from {} to {}", before.leader_epoch, after.leader_epoch);
  }
  if (after.leader != before.leader && after.leader >= 0 &&
      after.leader_epoch == before.leader_epoch) {
    add(findings, anomaly::leader_without_epoch, after.partition,
        "the leader went from {} to {} in leader epoch {}",
        before.leader < 0 ? "none" : Sentence(part::Node{before.leader}), part::Node{after.leader},
        after.leader_epoch);
  }
  return findings;
}

std::vector<Finding> check_replication(const PartitionView& view,
                                       std::span<const ReplicaSnapshot> replicas,
                                       const ReplicationRules& rules) {
  std::vector<Finding> findings;
  const ReplicaSnapshot* model = furthest(replicas);
  if (model == nullptr || rules.unclean_election) return findings;

  for (const std::vector<std::int32_t>* members : {&view.isr, &view.elr}) {
    for (const std::int32_t node : *members) {
      const ReplicaSnapshot* member = snapshot_of(replicas, node);
      if (member != nullptr) check_member(view, *model, *member, rules, findings);
    }
  }

  for (std::size_t i = 0; i < replicas.size(); ++i) {
    for (std::size_t j = i + 1; j < replicas.size(); ++j) {
      const ReplicaSnapshot& a = replicas[i];
      const ReplicaSnapshot& b = replicas[j];
      const std::int64_t end = std::min(a.high_watermark, b.high_watermark);
      const std::int64_t different =
          first_difference(a.records, b.records, std::max(a.log_start, b.log_start), end);
      if (different >= end) continue;
      add(findings, anomaly::replicas_differ, view.partition,
          "{} and {} have different records at offset {}, though both have a high watermark of at "
          "least {}",
          part::Node{a.node}, part::Node{b.node}, part::Offset{different}, part::Offset{end});
    }
  }
  return findings;
}

std::vector<Finding> check_acknowledged_committed(const PartitionView& view,
                                                  std::int64_t high_watermark,
                                                  std::span<const ReplicaSnapshot> replicas,
                                                  std::span<const RecordAt> acknowledged) {
  std::vector<Finding> findings;
  const ReplicaSnapshot* model = furthest(replicas);
  if (model == nullptr) return findings;

  for (const RecordAt& record : acknowledged) {
    if (record.offset < model->log_start) continue;
    const std::span<const RecordAt> held =
        between(model->records, record.offset, record.offset + 1);
    const bool same = !held.empty() && held.front().value == record.value;
    if (record.offset < high_watermark && same) continue;

    const char* const instead = held.empty() ? "holds no record" : "holds another record";
    add(findings, anomaly::acknowledged_not_committed, view.partition,
        "offset {} was acknowledged, and {} (the highest high watermark is {})",
        part::Offset{record.offset}, same ? "is not committed" : instead,
        part::Offset{high_watermark});
    break;
  }
  return findings;
}

std::vector<Finding> check_unfenced(std::int32_t node, std::int64_t broker_epoch,
                                    std::int64_t applied) {
  std::vector<Finding> findings;
  if (applied <= broker_epoch) {
    add(findings, anomaly::unfenced_too_early, {},
        "{} is unfenced in broker epoch {}, and has applied {} metadata records", part::Node{node},
        broker_epoch, applied);
  }
  return findings;
}

std::vector<Finding> check_carried_out(const CarriedOut& replica) {
  std::vector<Finding> findings;
  if (!replica.held) return findings;
  const auto broken = [&](std::string_view variant, const Sentence& what) {
    add(findings, {anomaly::metadata_not_carried_out, variant}, replica.partition,
        "{} reports {} metadata records as applied, and {}", part::Node{replica.node},
        replica.applied, what);
  };

  if (replica.decided != replica.held)
    broken("role", say("has a role of leader epoch {}, which is over", replica.held->leader_epoch));
  for (const CarriedOut::Setting& setting : replica.settings) {
    if (setting.in_force != setting.decided)
      broken("setting", say("works without {} = {}", setting.key, setting.decided));
  }
  return findings;
}

std::vector<Finding> ClusterWatch::observe_leader(const Subject& partition,
                                                  const ReplicaSnapshot& replica) {
  std::vector<Finding> findings;
  if (!replica.leads) return findings;
  const auto [entry, first] = leaders_.try_emplace({partition, replica.leader_epoch}, replica.node);
  if (entry->second != replica.node) {
    add(findings, anomaly::two_leaders_in_epoch, partition, "{} and {} both led in leader epoch {}",
        part::Node{entry->second}, part::Node{replica.node}, replica.leader_epoch);
  }
  return findings;
}

std::vector<Finding> ClusterWatch::observe_broker(std::int32_t node, std::uint64_t incarnation,
                                                  std::int64_t broker_epoch) {
  std::vector<Finding> findings;
  const std::pair<std::int32_t, std::uint64_t> holder{node, incarnation};
  const auto [entry, first] = holders_.try_emplace(broker_epoch, holder);
  if (entry->second != holder) {
    add(findings, anomaly::broker_epoch_reused, {},
        "broker epoch {} belonged to incarnation {} of {}, and now belongs to incarnation {} of {}",
        broker_epoch, entry->second.second, part::Node{entry->second.first}, incarnation,
        part::Node{node});
  }
  return findings;
}

}  // namespace faultline::checkers
