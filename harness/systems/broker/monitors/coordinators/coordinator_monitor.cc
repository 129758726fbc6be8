#include "harness/systems/broker/monitors/coordinators/coordinator_monitor.h"

#include "base/random.h"
#include "broker/config/group_config.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"

namespace faultline::harness {
namespace {

using coordinator::StepCause;

constexpr std::size_t watched_members_max = 32;

void describe_group(const group::ClassicGroup& group, checkers::GroupStep& seen) {
  const bool prepares = group.state() == group::ClassicGroup::State::preparing;
  seen.epoch = group.generation();
  for (const auto& [id, member] : group.members()) {
    const bool has_joined = member.joining != group::no_request;
    seen.members.emplace_back(
        id, checkers::GroupMember{.epoch = seen.epoch,
                                  .previous_epoch = seen.epoch,
                                  .session_timeout = member.terms.session_timeout_ms * 1ms,
                                  .rebalance_timeout = member.rebalance_timeout_ms * 1ms,
                                  .waits = has_joined || member.syncing != group::no_request,
                                  .must_act = prepares ? !has_joined : !member.synced});
  }
}

void describe_group(const group::ConsumerGroup& group, Duration session_timeout,
                    checkers::GroupStep& seen) {
  seen.is_classic = false;
  seen.epoch = group.epoch();
  for (const auto& [id, member] : group.members()) {
    const group::Holding& holding = member.holding;
    const std::optional<group::ClassicTerms>& classic = member.profile.classic;
    checkers::GroupMember described{
        .epoch = holding.epoch,
        .previous_epoch = holding.previous_epoch,
        .session_timeout = classic ? classic->session_timeout_ms * 1ms : session_timeout,
        .rebalance_timeout = member.profile.rebalance_timeout_ms * 1ms,
        .must_act = classic || !holding.revoking.empty()};
    for (const group::Grants* grants : {&holding.assigned, &holding.revoking})
      described.partitions.insert(described.partitions.end(), grants->begin(), grants->end());
    seen.members.emplace_back(id, std::move(described));
  }
}

// Members share their partitions, and never have to give one up.
void describe_group(const group::ShareGroup& group, Duration session_timeout,
                    checkers::GroupStep& seen) {
  seen.is_classic = false;
  seen.epoch = group.epoch();
  for (const auto& [id, member] : group.members()) {
    seen.members.emplace_back(id, checkers::GroupMember{.epoch = member.epoch,
                                                        .previous_epoch = member.previous_epoch,
                                                        .session_timeout = session_timeout,
                                                        .rebalance_timeout = session_timeout});
  }
}

checkers::GroupStep group_step_of(const coordinator::Step& step) {
  using Kind = checkers::GroupStep::Kind;
  const StepCause& cause = *step.cause;
  checkers::GroupStep seen{.now = step.now, .sender = cause.member_id, .sender_epoch = cause.epoch};
  if (cause.key.empty()) seen.kind = Kind::loaded;
  // A group that has refused a new member may have changed its protocol there and back.
  const auto ends_protocol = [](const coordinator::StateRecord& written) {
    return !written.value &&
           group::decode({written.key, {}}).value().key.type == group::RecordType::group_epoch;
  };
  if (std::ranges::any_of(step.records, ends_protocol)) seen.kind = Kind::loaded;
  if (cause.kind == StepCause::timer) seen.kind = Kind::timer;
  if (cause.kind == StepCause::heartbeat) seen.kind = Kind::accepted_heartbeat;
  if (cause.kind == StepCause::share_heartbeat && cause.epoch > 0)
    seen.kind = Kind::accepted_heartbeat;

  // Before KIP-447, a transaction did not name the member whose offsets it commits.
  const bool is_anonymous = step.producer_id >= 0 && cause.member_id.empty() && cause.epoch < 0;
  if (cause.kind != StepCause::offsets || is_anonymous) return seen;
  for (const coordinator::StateRecord& written : step.records) {
    const group::Key key = group::decode({written.key, {}}).value().key;
    if (key.type != group::RecordType::offset) continue;
    seen.kind = Kind::accepted_commit;
    seen.committed.push_back({step.image.topic(key.name)->id, key.partition});
  }
  return seen;
}

// The coordinator takes the notes after the monitor has seen the step.
void check_offset_expiries(BrokerState& state, const group::GroupMachine& machine) {
  for (const group::Note& note : machine.notes()) {
    if (note.kind != group::Note::offsets_expired) continue;
    const auto found = machine.groups().find(note.group_id);
    if (found == machine.groups().end()) continue;
    if (const auto subscribed = found->second.subscribed_topics())
      state.report(rule_sets::group_steps,
                   checkers::check_offset_expiry(note.group_id, note.text, *subscribed));
  }
}

checkers::TransactionState transaction_state_of(const transaction::Transaction& logged) {
  return {static_cast<checkers::TransactionState::Phase>(logged.state),
          {logged.producer.id, logged.producer.epoch},
          {logged.previous.id, logged.previous.epoch},
          logged.timeout_ms * 1ms,
          logged.partitions};
}

checkers::TransactionStep::Cause transaction_cause_of(StepCause::Kind kind) {
  using Cause = checkers::TransactionStep::Cause;
  switch (kind) {
    case StepCause::timer: return Cause::timer;
    case StepCause::init: return Cause::init;
    case StepCause::add: return Cause::add;
    case StepCause::commit: return Cause::commit;
    case StepCause::abort: return Cause::abort;
    default: return Cause::other;
  }
}

// A hunt looks for new abstract states, so they leave out all names and counts. Each is a step with
// its cause, because most states of a coordinator last for less than a tick.
std::uint64_t abstract_state_of(const checkers::GroupStep& step) {
  unsigned kinds = 0;
  for (const auto& [id, member] : step.members)
    kinds |=
        1u << (4 * int{member.waits} + 2 * int{member.must_act} + int{member.epoch == step.epoch});
  return hash_text("group",
                   kinds << 8 | static_cast<unsigned>(step.kind) << 1 | unsigned{step.is_classic});
}

std::uint64_t abstract_state_of(const checkers::TransactionState& state, StepCause::Kind cause) {
  const unsigned traits =
      unsigned{state.previous.id >= 0} << 1 | unsigned{state.partitions.size() > 1};
  return hash_text("transaction",
                   static_cast<unsigned>(state.phase) << 8 | unsigned{cause} << 2 | traits);
}

}  // namespace

template <class Watch>
bool CoordinatorMonitor::Watched<Watch>::begins(coordinator::Shard& current) {
  if (shard.lock().get() == &current) return false;
  shard = current.weak_from_this();
  by_key.clear();
  return true;
}

CoordinatorMonitor::CoordinatorMonitor(WatchedCluster& cluster, const BrokerHost& host,
                                       Broker& broker, EachProcess<AnswerMonitor>& answers,
                                       ShareHandovers& handovers, AbstractStates& states)
    : state_(cluster.state()),
      broker_(broker),
      answers_(answers.of(host)),
      states_(states),
      shares_(state_, broker, handovers, states) {
  broker.groups().shards().on_step(std::bind_front(&CoordinatorMonitor::group_stepped, this));
  broker.transactions().shards().on_step(
      std::bind_front(&CoordinatorMonitor::transaction_stepped, this));
}

void CoordinatorMonitor::group_stepped(coordinator::Shard& shard, const coordinator::Step& step) {
  // A step sees all earlier records, so even an answer that wrote nothing rests on them.
  answers_.stepped(shard, shard.partition().log_end_offset());
  if (groups_[shard.partition().id().partition].begins(shard)) {
    answers_.loaded(shard);
    shares_.shard_began(shard, step);
    for (const auto& [id, group] : shard.machine<group::GroupMachine>().groups())
      observe_group(shard, step, id);
  } else if (!step.cause->key.empty()) {
    shares_.group_stepped(shard, step);
    if (step.cause->kind != StepCause::share_write) observe_group(shard, step, step.cause->key);
  }
  check_offset_expiries(state_, shard.machine<group::GroupMachine>());
  answers_.woke(shard, step, shard.machine<group::GroupMachine>().deferred().newest());
}

void CoordinatorMonitor::observe_group(coordinator::Shard& shard, const coordinator::Step& step,
                                       const std::string& id) {
  const auto& machine = shard.machine<group::GroupMachine>();
  auto& watches = groups_[shard.partition().id().partition].by_key;
  const auto found = machine.groups().find(id);
  const auto* const classic =
      found == machine.groups().end() ? nullptr : found->second.classic.get();
  const auto* const consumer =
      found == machine.groups().end() ? nullptr : found->second.consumer.get();
  const auto* const share = found == machine.groups().end() ? nullptr : found->second.share.get();
  const auto is_large = [](const auto* group) {
    return group != nullptr && group->members().size() > watched_members_max;
  };
  if (state_.run.skips(is_large(classic) || is_large(consumer) || is_large(share),
                       "steps of groups with more than 32 members, because each step costs time "
                       "for each member")) {
    watches.erase(id);
    return;
  }

  checkers::GroupStep seen = group_step_of(step);
  seen.next_timer = machine.next_deadline();
  if (classic != nullptr) describe_group(*classic, seen);
  if (consumer != nullptr)
    describe_group(
        *consumer,
        effective_group_config(broker_.config(), step.image, id).session_timeout_ms * 1ms, seen);
  if (share != nullptr)
    describe_group(
        *share,
        effective_group_config(broker_.config(), step.image, id).share_session_timeout_ms * 1ms,
        seen);
  states_.note(abstract_state_of(seen));
  state_.report(rule_sets::group_steps,
                watches.try_emplace(id, id).first->second.observe(std::move(seen)));
}

void CoordinatorMonitor::transaction_stepped(coordinator::Shard& shard,
                                             const coordinator::Step& step) {
  const auto& machine = shard.machine<transaction::TransactionMachine>();
  const StepCause& cause = *step.cause;
  auto& watched = transactions_[shard.partition().id().partition];
  // An answer about one transactional id does not rest on the later records of other ids.
  const auto* const own = machine.find(cause.key);
  answers_.stepped(shard, own != nullptr ? own->offset + 1 : shard.partition().log_end_offset());
  if (watched.begins(shard)) {
    for (const auto& [id, entry] : machine.entries()) {
      prepared_.erase(id);
      if (entry.transaction.is_prepared()) prepared_[id] = entry.transaction;
      const checkers::TransactionState loaded = transaction_state_of(entry.transaction);
      states_.note(abstract_state_of(loaded, cause.kind));
      watched.by_key.try_emplace(id, id, loaded);
    }
    return;
  }

  for (const coordinator::StateRecord& written : step.records) {
    const std::string id = transaction::decode_key(written.key).value();
    checkers::TransactionStep seen{.sender = {cause.producer_id, cause.epoch},
                                   .now = step.now,
                                   .next_timer = machine.next_deadline()};
    if (id == cause.key) seen.cause = transaction_cause_of(cause.kind);
    const auto prepared = prepared_.extract(id);
    if (written.value) {
      const transaction::Transaction next = transaction::decode_value(*written.value).value();
      seen.state = transaction_state_of(next);
      if (next.is_prepared()) prepared_[id] = next;
      if (prepared && !next.is_prepared()) answers_.completed(shard, id, prepared.mapped());
    }
    states_.note(abstract_state_of(seen.state, cause.kind));
    state_.report(rule_sets::transaction_steps,
                  watched.by_key.try_emplace(id, id).first->second.observe(std::move(seen)));
  }
}

}  // namespace faultline::harness
