#include "checkers/invariants/decision_watch.h"

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

bool active(const DecisionWatch::Brokers& brokers, std::int32_t node) {
  const auto found = brokers.find(node);
  return found != brokers.end() && !found->second.fenced && !found->second.shutting_down;
}

bool had_all(const PartitionView& before, std::int32_t node) {
  return contains(before.isr, node) || contains(before.elr, node);
}

void check_new_leader(const PartitionView& before, const PartitionView& after,
                      const DecisionWatch::Brokers& brokers, bool unclean_allowed,
                      std::vector<Finding>& findings) {
  if (after.leader < 0 || after.leader == before.leader || had_all(before, after.leader)) return;
  if (after.recovering) {
    if (unclean_allowed) return;
    for (const std::int32_t node : before.last_known) {
      if (active(brokers, node)) continue;
      add(findings, {anomaly::elected_unheard, "not-compared"}, after.partition,
          "{} was elected uncleanly, and {}, which may have more records, is not there to be "
          "compared",
          part::Node{after.leader}, part::Node{node});
    }
    return;
  }

  const bool vouched_for = before.leader >= 0 && contains(after.isr, after.leader);
  if (vouched_for) return;
  add(findings, {anomaly::elected_unheard, "not-marked-unclean"}, after.partition,
      "{} was elected in leader epoch {}, was in neither ISR nor ELR, and the election is not "
      "marked as unclean",
      part::Node{after.leader}, after.leader_epoch);
}

void check_members(const PartitionView& before, const PartitionView& after,
                   const DecisionWatch::Brokers& brokers, std::vector<Finding>& findings) {
  for (const std::int32_t node : after.isr) {
    if (contains(before.isr, node)) continue;
    if (!active(brokers, node)) {
      add(findings, {anomaly::admitted_unheard, "inactive"}, after.partition,
          "{} is new in the ISR, and is fenced or shutting down", part::Node{node});
    } else if (before.leader < 0 && node != after.leader) {
      add(findings, {anomaly::admitted_unheard, "leaderless"}, after.partition,
          "{} is new in the ISR, and there was no leader to admit it", part::Node{node});
    }
  }

  for (const std::int32_t node : after.elr) {
    if (had_all(before, node)) continue;
    add(findings, {anomaly::admitted_unheard, "elr"}, after.partition,
        "{} is new in the ELR, and was not in the ISR", part::Node{node});
  }
}

}  // namespace

std::vector<Finding> DecisionWatch::decided(const PartitionView& before, const PartitionView& after,
                                            const Brokers& brokers, bool unclean_allowed) {
  std::vector<Finding> findings = check_view_progress(before, after);
  if (after.partition_epoch <= before.partition_epoch) {
    add(findings, anomaly::partition_epoch_reused, after.partition,
        "the partition epoch went from {} to {}", before.partition_epoch, after.partition_epoch);
  }

  std::deque<PartitionView>& decisions = decisions_[after.partition];
  decisions.push_back(after);
  if (decisions.size() > decisions_kept) decisions.pop_front();

  check_new_leader(before, after, brokers, unclean_allowed, findings);
  check_members(before, after, brokers, findings);
  if (after.leader < 0) return findings;

  const auto broker = brokers.find(after.leader);
  const std::pair<std::int32_t, std::int64_t> who{
      after.leader, broker == brokers.end() ? -1 : broker->second.epoch};
  const auto [known, first] = leaders_.try_emplace({after.partition, after.leader_epoch}, who);
  if (known->second != who) {
    add(findings, anomaly::led_twice, after.partition,
        "leader epoch {} belongs to {} (broker epoch {}), but earlier belonged to {} (broker epoch "
        "{})",
        after.leader_epoch, part::Node{who.first}, who.second, part::Node{known->second.first},
        known->second.second);
  }
  return findings;
}

std::vector<Finding> DecisionWatch::admitted(
    const PartitionView& before, const PartitionView& after, const Brokers& brokers,
    const std::function<bool(std::int64_t broker_epoch)>& vouched_for) {
  std::vector<Finding> findings;
  for (const auto& [node, broker] : brokers) {
    if (node == after.leader || !contains(after.isr, node) || contains(before.isr, node) ||
        vouched_for(broker.epoch))
      continue;
    add(findings, {anomaly::admitted_unheard, "not-proposed"}, after.partition,
        "{} is new in the ISR with broker epoch {}, an incarnation that the leader has not "
        "proposed",
        part::Node{node}, broker.epoch);
  }
  return findings;
}

std::vector<Finding> DecisionWatch::registered(const BrokerView* before, const BrokerView& after,
                                               std::span<const PartitionView> partitions) {
  std::vector<Finding> findings;
  if (after.epoch <= newest_broker_) {
    add(findings, anomaly::broker_epoch_went_back, {},
        "{} was given broker epoch {} after one had been given {}", part::Node{after.node},
        after.epoch, newest_broker_);
  }
  newest_broker_ = std::max(newest_broker_, after.epoch);

  const bool other_disk = before != nullptr && before->disk != after.disk;
  for (const PartitionView& partition : partitions) {
    if (partition.leader == after.node) {
      add(findings, {anomaly::incarnation_kept, "leads"}, partition.partition,
          "a new incarnation of {} (broker epoch {}) leads at once", part::Node{after.node},
          after.epoch);
    }
    if (other_disk && had_all(partition, after.node)) {
      add(findings, {anomaly::incarnation_kept, "other-disk"}, partition.partition,
          "{} came back on another disk (broker epoch {}), and is in the ISR or the ELR",
          part::Node{after.node}, after.epoch);
    }
  }
  return findings;
}

std::vector<Finding> DecisionWatch::believed(std::int32_t node, const PartitionView& belief) const {
  std::vector<Finding> findings;
  const auto decisions = decisions_.find(belief.partition);
  if (decisions == decisions_.end()) return findings;
  const auto decided = std::find_if(
      decisions->second.begin(), decisions->second.end(),
      [&](const PartitionView& view) { return view.partition_epoch == belief.partition_epoch; });
  if (decided == decisions->second.end()) return findings;

  if (decided->leader == belief.leader && decided->leader_epoch == belief.leader_epoch &&
      decided->isr == belief.isr)
    return findings;
  add(findings, anomaly::leader_misinformed, belief.partition,
      "in partition epoch {}, {} leads in leader epoch {} with an ISR of {}, and the controller "
      "has decided on {}, leader epoch {} "
      "and an ISR of {}",
      belief.partition_epoch, part::Node{node}, belief.leader_epoch, list_of(belief.isr),
      decided->leader < 0 ? "no leader" : Sentence(part::Node{decided->leader}),
      decided->leader_epoch, list_of(decided->isr));
  return findings;
}

std::vector<Finding> DecisionWatch::reported_damage(std::int32_t node, std::int64_t broker_epoch,
                                                    const PartitionView& partition) {
  std::vector<Finding> findings;
  if (!had_all(partition, node)) return findings;
  add(findings, anomaly::damage_kept_standing, partition.partition,
      "{} came back with a damaged log (broker epoch {}), and is in the ISR or the ELR",
      part::Node{node}, broker_epoch);
  return findings;
}

std::vector<Finding> DecisionWatch::eligible(const PartitionView& partition, std::size_t minimum) {
  const auto before = eligible_.extract(partition.partition);
  if (partition.elr.empty()) return {};
  eligible_[partition.partition] = {partition.elr, minimum};

  if (partition.isr.size() >= std::min(minimum, partition.replicas.size())) {
    return {finding_about(
        {anomaly::stale_elr, "isr-suffices"}, partition.partition,
        "the ELR is {}, although the ISR of {} may commit with min.insync.replicas = {}",
        list_of(partition.elr), list_of(partition.isr), minimum)};
  }
  if (!before || before.mapped().second <= minimum) return {};
  for (const std::int32_t node : before.mapped().first) {
    if (!contains(partition.elr, node)) continue;
    return {
        finding_about({anomaly::stale_elr, "minimum-lowered"}, partition.partition,
                      "{} stays in the ELR, although min.insync.replicas has gone from {} to {}",
                      part::Node{node}, before.mapped().second, minimum)};
  }
  return {};
}

std::vector<Finding> DecisionWatch::gave_producer_ids(std::int64_t next) {
  std::vector<Finding> findings;
  if (next <= next_producer_id_) {
    add(findings, anomaly::producer_ids_reused, {},
        "producer ids up to {} are allocated, but those up to {} were already allocated", next,
        next_producer_id_);
  }
  next_producer_id_ = std::max(next_producer_id_, next);
  return findings;
}

}  // namespace faultline::checkers
