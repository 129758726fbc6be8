#include "checkers/invariants/shares/store_watch.h"

#include "base/sequence.h"

namespace faultline::checkers {
namespace {

void compare_stored(const StoredShare& seen, const StoredShare& expected,
                    std::vector<Finding>& findings) {
  if (seen == expected) return;
  if (seen.leader_epoch != expected.leader_epoch || seen.state_epoch != expected.state_epoch)
    return add(findings, {anomaly::share_store_differs, "epochs"}, {},
               "the stored leader epoch and state epoch are {} and {} instead of {} and {}",
               seen.leader_epoch, seen.state_epoch, expected.leader_epoch, expected.state_epoch);
  if (seen.records.start != expected.records.start)
    return add(findings, {anomaly::share_store_differs, "start"}, {},
               "the stored start offset is {} instead of {}", seen.records.start,
               expected.records.start);

  auto offset = first_ahead(seen.records, expected.records);
  if (!offset) offset = first_ahead(expected.records, seen.records);
  if (offset)
    add_about_record(findings, {anomaly::share_store_differs, "record"}, *offset,
                     say("is stored as {} instead of {}", describe(seen.records.at(*offset)),
                         describe(expected.records.at(*offset))));
}

void forget_from(std::int64_t end, ShareRecords& records) {
  records.start = std::min(records.start, end);
  for (ShareRun& run : records.runs) run.last = std::min(run.last, end - 1);
  std::erase_if(records.runs, [](const ShareRun& run) { return run.last < run.first; });
}

}  // namespace

std::vector<Finding> StoreWatch::observe(const StoreStep& step) {
  std::vector<Finding> findings;
  const bool resets = step.kind == StoreStep::Kind::reset;
  if (resets && step.had_members && step.after != states_)
    add(findings, {anomaly::share_store_differs, "not-empty"}, {},
        "the offsets are changed while the group has members");

  for (const auto& [partition, state] : states_) {
    if (is_unused(state.state_epoch)) highest_state_epoch_ = state.state_epoch;
    const bool may_go = resets && step.requested.empty();
    if (may_go || step.after.contains(partition) || step.subject_of(partition).empty()) continue;
    add(findings, {anomaly::share_store_differs, "gone"}, {}, "the stored state is gone");
    findings.back().subject = step.subject_of(partition);
  }

  for (const auto& [partition, state] : step.after) {
    if (!findings.empty()) break;
    compare_stored(state, expected_state(step, partition, findings), findings);
    if (!findings.empty()) findings.front().subject = step.subject_of(partition);
  }

  states_ = step.after;
  if (!findings.empty()) findings.resize(1);
  return findings;
}

StoredShare StoreWatch::expected_state(const StoreStep& step, const TopicIdPartition& partition,
                                       std::vector<Finding>& findings) const {
  const auto known = states_.find(partition);
  bool is_new = known == states_.end();
  StoredShare state = is_new ? StoredShare() : known->second;
  // Producers may write to an added partition before the group fetches from it (KAFKA-20742).
  const auto sibling = states_.lower_bound({partition.topic_id, 0});
  if (is_new && sibling != states_.end() && sibling->first.topic_id == partition.topic_id)
    state.records.start = 0;
  // So may they to a topic that is made under a subscription. A step does not show which that is.
  if (is_new && step.had_members && step.after.at(partition).records.start == 0)
    state.records.start = 0;

  for (const auto& [target, request] : step.requested) {
    if (target != partition) continue;
    if (step.kind == StoreStep::Kind::reset) {
      state.records = request.records;
      is_new = true;
      continue;
    }
    if (request.leader_epoch < state.leader_epoch)
      add(findings, {anomaly::share_stale_epoch, "leader"}, {},
          "the coordinator serves leader epoch {} after {}", request.leader_epoch,
          state.leader_epoch);
    state.leader_epoch = request.leader_epoch;
    if (step.kind == StoreStep::Kind::read && request.records.start >= 0) {
      forget_from(request.records.start, state.records);
      is_new = true;
    }
    if (step.kind != StoreStep::Kind::write) continue;
    if (request.state_epoch != state.state_epoch)
      add(findings, {anomaly::share_stale_epoch, "state"}, {},
          "the coordinator accepts a write of state epoch {} in state epoch {}",
          request.state_epoch, state.state_epoch);
    add_progress(state.records, request.records);
  }

  if (!is_new) return state;
  state.state_epoch = step.after.at(partition).state_epoch;
  if (!is_unused(state.state_epoch))
    add(findings, {anomaly::share_stale_epoch, "reused"}, {},
        "a new state gets state epoch {}, although the group has had {}", state.state_epoch,
        highest_state_epoch_);
  return state;
}

bool StoreWatch::is_unused(std::int32_t state_epoch) const {
  return highest_state_epoch_ < 0 || wrapping_precedes(highest_state_epoch_, state_epoch);
}

}  // namespace faultline::checkers
