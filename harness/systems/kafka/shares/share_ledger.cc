#include "harness/systems/kafka/shares/share_ledger.h"

#include <algorithm>
#include <span>
#include <vector>

#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

// A group that starts at the end may skip any record until note_start() has been called.
constexpr std::int64_t unknown_share_start = (std::int64_t{1} << 53) - 1;

}  // namespace

ShareLedger::ShareLedger(RunState& state, const ShareGroup& spec) : state_(state), spec_(spec) {
  state.groups.shares[spec.name] = {.max_locks = max_locks_of(state.scenario, spec)};
  checkers::ShareGroupHistory& group = state.recorder.shares().groups.emplace_back();
  group.name = spec.name;
  group.lock_duration = lock_duration_of(state.scenario, spec);
  group.delivery_limit = static_cast<std::int32_t>(delivery_limit_of(state.scenario, spec));
  group.read_committed = spec.read_committed;
  group.promises_dead_letters = spec.dead_letters && state.traits.writes_all_dead_letters;
  group.request_linger = share_fetch_wait + (state.traits.has_known_timers ? 1s : 5s);
  note_partitions();
}

checkers::ShareGroupHistory& ShareLedger::history() const { return history_of(state_, spec_); }

// Adds the subscription if the partition is new.
checkers::ShareSubscription& ShareLedger::subscription_of(checkers::PartitionIndex partition) {
  std::vector<checkers::ShareSubscription>& all = history().partitions;
  const auto [entry, is_new] = subscriptions_.try_emplace(partition, all.size());
  if (!is_new) return all[entry->second];
  const std::string& topic = state_.recorder.history().topic_partitions.at(partition).topic;
  return all.emplace_back(checkers::ShareSubscription{
      partition, spec_.reset == StartAt::latest ? unknown_share_start : 0,
      state_.topics[topic].may_lose_committed || may_lose_share_state(state_)});
}

void ShareLedger::note_partitions() {
  for (const TopicPartition& partition : state_.partitions_of(spec_.topics))
    subscription_of(state_.history_partition(partition));
}

// A group that has lost its state starts at the end again, and so may skip any record. So does one
// that has no member when its topic is made again.
void ShareLedger::note_start(checkers::PartitionIndex partition, std::int64_t offset) {
  std::int64_t& from = subscription_of(partition).from;
  if (!may_lose_share_state(state_) && !state_.remade.any()) from = std::min(from, offset);
}

void ShareLedger::note_added_partition(const TopicPartition& partition) {
  const checkers::PartitionIndex first = state_.history_partition({partition.topic, 0});
  if (subscriptions_.contains(first) && subscription_of(first).from != unknown_share_start)
    note_start(state_.history_partition(partition), 0);
}

void ShareLedger::note_fault(const ShareMemberLife& member, checkers::ShareMemberEvent::Kind kind) {
  if (!member.process) return;
  history().member_events.push_back({kind, *member.process, state_.now()});
  if (kind != checkers::ShareMemberEvent::Kind::crashed) return;
  for (checkers::ShareRequest& request :
       std::span(history().requests).subspan(member.first_request)) {
    if (request.process == *member.process && !request.ended) request.ended = state_.now();
  }
}

void ShareLedger::note_progress(const TopicPartition& partition, std::int64_t start) {
  if (phase_ == Phase::working || start <= drained_to_[partition]) return;
  drained_to_[partition] = start;
  advanced_at_ = state_.now();
}

}  // namespace faultline::harness
