#include "checkers/invariants/commit_watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

bool leads_now(const PartitionView& view, const ReplicaMarks& replica) {
  return replica.leads && view.leader == replica.node && view.leader_epoch == replica.leader_epoch;
}

// Returns whether the controller has elected the replica, or could elect it.
bool must_have_all(const PartitionView& view, const ReplicaMarks& replica) {
  if (leads_now(view, replica)) return true;
  return replica.registered &&
         (contains(view.isr, replica.node) || contains(view.elr, replica.node));
}

void compare_epochs(const PartitionView& view, const ReplicaMarks& a, const ReplicaMarks& b,
                    std::int64_t end, std::vector<Finding>& findings) {
  const std::int64_t offset =
      first_other_epoch(a.epochs, b.epochs, std::max(a.log_start, b.log_start), end);
  if (offset >= end) return;
  add(findings, anomaly::epochs_differ, view.partition,
      "offset {}, which is committed, is of leader epoch {} on {} and of {} on {}",
      part::Offset{offset}, epoch_at(a.epochs, offset), part::Node{a.node},
      epoch_at(b.epochs, offset), part::Node{b.node});
}

// Returns whether two replicas have the same state for a producer. Only batches that both logs
// retain are compared.
bool same_producer(const ProducerMark& a, const ProducerMark& b, std::int64_t retained) {
  if (a.epoch != b.epoch || a.last_offset != b.last_offset) return false;
  for (std::size_t i = 0; i < batches_to_know_again; ++i) {
    const bool kept = a.batches[i].last_offset >= retained || b.batches[i].last_offset >= retained;
    if (kept && a.batches[i] != b.batches[i]) return false;
  }
  return true;
}

std::string producer_text(const ProducerMark& mark) {
  std::string text = fmt::format("epoch {}, last offset {}", mark.epoch, mark.last_offset);
  for (const ProducerMark::Batch& batch : mark.batches) {
    if (batch.last_offset >= 0)
      text += fmt::format(", sequence {} at {}", batch.last_sequence, batch.last_offset);
  }
  return text;
}

/// Checks that `b` has the same state as `a` for each of `a`'s producers. The states are comparable
/// only if both logs end at the committed offset `end`.
void compare_producers(const PartitionView& view, const ReplicaMarks& a, const ReplicaMarks& b,
                       std::int64_t end, std::vector<Finding>& findings) {
  if (a.log_end != end || b.log_end != end || a.producers.empty() || b.producers.empty()) return;

  const std::int64_t retained = std::max(a.log_start, b.log_start);
  auto other = b.producers.begin();
  for (const ProducerMark& mark : a.producers) {
    if (mark.last_offset < retained) continue;
    while (other != b.producers.end() && other->producer < mark.producer) ++other;
    const bool known = other != b.producers.end() && other->producer == mark.producer;
    if (known && same_producer(mark, *other, retained)) continue;
    add(findings, anomaly::producers_differ, view.partition,
        "both logs end at {}, all of it committed, and of producer {} {} knows {}, and {} {}",
        part::Offset{a.log_end}, mark.producer, part::Node{a.node}, producer_text(mark),
        part::Node{b.node}, known ? producer_text(*other) : std::string("nothing"));
    return;
  }
}

}  // namespace

/// Tracks the replicas that have stayed in the ISR since the current leader epoch was first
/// observed.
void CommitWatch::note_members(const PartitionView& view, Members& members) {
  if (members.leader_epoch != view.leader_epoch)
    members = {view.leader_epoch, {view.isr.begin(), view.isr.end()}};
  std::erase_if(members.from_before, [&](std::int32_t node) { return !contains(view.isr, node); });
}

/// Checks the replicas that joined the ISR during the current leader epoch. Each must have caught
/// up to the epoch's start offset.
void CommitWatch::check_joined(const PartitionView& view, const Members& members,
                               std::span<const ReplicaMarks> replicas,
                               std::vector<Finding>& findings) {
  const auto leader = std::find_if(replicas.begin(), replicas.end(),
                                   [&](const auto& replica) { return leads_now(view, replica); });
  if (leader == replicas.end() || leader->epochs.empty() ||
      leader->epochs.back().epoch != view.leader_epoch)
    return;

  for (const ReplicaMarks& replica : replicas) {
    const bool joined = replica.registered && contains(view.isr, replica.node) &&
                        !members.from_before.contains(replica.node);
    if (!joined || replica.safe_end >= leader->epochs.back().start) continue;
    add(findings, anomaly::joined_too_early, view.partition,
        "{} has joined the ISR in leader epoch {}, which starts at {} on {}, and has only what is "
        "below {}",
        part::Node{replica.node}, view.leader_epoch, part::Offset{leader->epochs.back().start},
        part::Node{leader->node}, part::Offset{replica.safe_end});
  }
}

std::vector<Finding> CommitWatch::observe(const PartitionView& view,
                                          std::span<const ReplicaMarks> replicas,
                                          std::int64_t acknowledged_end,
                                          std::int64_t deleted_below) {
  std::vector<Finding> findings;
  auto& [committed, members] = known_[view.partition];
  if (acknowledged_end > committed.end) committed = {acknowledged_end, -1};
  for (const ReplicaMarks& replica : replicas) {
    if (replica.leads && replica.high_watermark > replica.safe_end) {
      add(findings, anomaly::committed_beyond_durable, view.partition,
          "the high watermark {} of {}, which leads, is beyond its own durable end {}",
          part::Offset{replica.high_watermark}, part::Node{replica.node},
          part::Offset{replica.safe_end});
    }

    if (replica.leads &&
        (replica.epochs.empty() || replica.epochs.back().epoch != replica.leader_epoch)) {
      add(findings, anomaly::leader_without_its_epoch, view.partition,
          "{} leads in leader epoch {}, and the newest one in its log is {}",
          part::Node{replica.node}, replica.leader_epoch,
          replica.epochs.empty() ? -1 : replica.epochs.back().epoch);
    }
    if (replica.high_watermark > committed.end) committed = {replica.high_watermark, replica.node};
  }

  note_members(view, members);
  check_joined(view, members, replicas, findings);

  const ReplicaMarks* first = nullptr;
  for (const ReplicaMarks& replica : replicas) {
    if (!must_have_all(view, replica)) continue;
    if (replica.safe_end < committed.end) {
      add(findings, anomaly::member_lacks_committed, view.partition,
          "everything below offset {} was {}; yet {} {} in leader epoch {} with only the records "
          "below offset {}",
          part::Offset{committed.end},
          committed.node < 0 ? "acknowledged"
                             : say("committed according to {}", part::Node{committed.node}),
          part::Node{replica.node}, leads_now(view, replica) ? "leads" : "could be elected",
          view.leader_epoch, part::Offset{replica.safe_end});
    }

    if (replica.log_start < deleted_below) {
      add(findings, anomaly::member_keeps_deleted, view.partition,
          "DeleteRecords has reported that nothing below {} is left, and the log of {}, which {} "
          "in leader epoch {}, starts at {}",
          part::Offset{deleted_below}, part::Node{replica.node},
          leads_now(view, replica) ? "leads" : "could be elected", view.leader_epoch,
          part::Offset{replica.log_start});
    }

    if (first == nullptr) {
      first = &replica;
      continue;
    }
    const std::int64_t end = std::min({committed.end, first->safe_end, replica.safe_end});
    compare_epochs(view, *first, replica, end, findings);
    compare_producers(view, *first, replica, committed.end, findings);
    compare_producers(view, replica, *first, committed.end, findings);
  }
  return findings;
}

}  // namespace faultline::checkers
