// The part of ShareMonitor that watches the broker as the leader of share-partitions.
#include <algorithm>

#include "base/random.h"
#include "broker/share/manager.h"
#include "harness/systems/broker/monitors/coordinators/share_monitor.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/differences.h"

namespace faultline::harness {
namespace {

using ShareDecision = share::Decision::Kind;

checkers::LockStep::Kind lock_step_kind(const share::Observation& seen) {
  using Kind = checkers::LockStep::Kind;
  switch (seen.kind) {
    case ShareDecision::acquired: return Kind::fetch;
    case ShareDecision::acknowledged:
      if (seen.error == protocol::ErrorCode::kafka_storage_error) return Kind::other;
      return seen.error == protocol::ErrorCode::none ? Kind::acknowledgement : Kind::refusal;
    case ShareDecision::expired:
    case ShareDecision::checked: return Kind::timer;
    case ShareDecision::released: return Kind::session_end;
    case ShareDecision::trimmed: return Kind::log_start;
    case ShareDecision::dead_lettered: return Kind::dead_letters;
    default: return Kind::other;
  }
}

checkers::ShareRecords share_records_of(const share::Window& window) {
  checkers::ShareRecords records{window.start()};
  records.runs.reserve(window.ranges().size());
  for (const share::Range& range : window.ranges()) {
    checkers::ShareRecord record{static_cast<checkers::ShareState>(range.state), range.count};
    if (range.state == share::RecordState::acquired) {
      record.owner = hash_text(range.owner.text(), 0);
      record.deadline = range.deadline;
    }
    records.runs.push_back({range.first, range.last, record});
  }
  return records;
}

checkers::LockStep lock_step_of(const share::Observation& seen) {
  const share::Rules& rules = seen.rules;
  checkers::LockStep step{.kind = lock_step_kind(seen),
                          .now = seen.now,
                          .member = hash_text(seen.member, 0),
                          .record_limit = seen.demand.is_strict ? seen.demand.max_records : 0,
                          .after = share_records_of(seen.window),
                          .log_start = seen.partition.log_start_offset(),
                          .lock_duration = rules.lock_duration,
                          .delivery_limit = rules.delivery_limit,
                          .locks_max = rules.locks_max,
                          .may_renew = rules.may_renew,
                          .has_dead_letters = rules.has_dead_letters};
  if (seen.kind == ShareDecision::acquired)
    step.readable_end = rules.read_committed ? seen.partition.last_stable_offset()
                                             : seen.partition.high_watermark();

  for (const auto& [first, last, types] : seen.acks) {
    for (std::size_t i = 0; i < types.size(); ++i) {
      const std::int64_t offset = std::min(first + static_cast<std::int64_t>(i), INT64_MAX - 1);
      step.acks.push_back({offset, types.size() == 1 ? std::min(last, INT64_MAX - 1) : offset,
                           static_cast<checkers::ShareAckType>(types[i])});
    }
  }
  for (const protocol::AcquiredRecords& range : seen.acquired) {
    step.returned.runs.push_back({range.first_offset,
                                  range.last_offset,
                                  {checkers::ShareState::acquired, range.delivery_count}});
  }
  return step;
}

// A hunt looks for new abstract states: here, a kind of decision and the states in the window.
std::uint64_t abstract_window_of(const share::Observation& seen) {
  unsigned states = 0;
  for (const share::Range& range : seen.window.ranges())
    states |= 1u << static_cast<unsigned>(range.state);
  return hash_text("share", states << 8 | static_cast<unsigned>(seen.kind));
}

}  // namespace

void ShareMonitor::decided(const share::Observation& seen) {
  const std::pair key(std::string(seen.group), seen.partition.id());
  if (seen.kind == ShareDecision::closed) {
    led_.erase(key);
    return;
  }

  checkers::LockStep step = lock_step_of(seen);
  const ShareGroup* spec = spec_of_group(seen.group);
  if (spec != nullptr) {
    // The broker's own reading of the settings is under test too.
    step.lock_duration = history_of(state_, *spec).lock_duration / 1ms * 1ms;
    step.delivery_limit = history_of(state_, *spec).delivery_limit;
    step.locks_max = state_.groups.shares.at(spec->name).max_locks;
    step.has_dead_letters = spec->dead_letters;
    step.may_renew = true;
  }
  Led& led = led_[key];
  if (seen.kind == ShareDecision::loaded) led = {checkers::LockWatch(step.after)};
  states_.note(abstract_window_of(seen));

  const checkers::Subject partition(seen.partition.name(), seen.partition.topic_partition());
  std::vector<checkers::Finding> findings = led.locks.observe(step);
  if (findings.empty()) findings = check_authority(seen);
  report(rule_sets::share_locks, std::move(findings), seen.group, partition);
  if (spec != nullptr && !skips_handovers())
    report(rule_sets::share_handovers, check_handover(seen, step, led), seen.group, partition);
}

// A lock needs a broker that leads, and a member that has a session.
std::vector<checkers::Finding> ShareMonitor::check_authority(const share::Observation& seen) const {
  std::vector<checkers::Finding> findings;
  const bool is_request =
      seen.kind == ShareDecision::acquired || seen.kind == ShareDecision::acknowledged;
  if (is_request && seen.partition.leader_epoch() != seen.leader_epoch)
    add(findings, {checkers::anomaly::share_stale_epoch, "deposed"}, {},
        "a request is served with the state of leader epoch {}, which has ended",
        seen.leader_epoch);
  if (!is_request && seen.kind != ShareDecision::checked) return findings;

  for (const share::Range& range : seen.window.ranges()) {
    if (range.state == share::RecordState::acquired && !sessions_.contains(seen.group, range.owner))
      add_about_record(findings, {checkers::anomaly::share_lock_time, "no-session"}, range.first,
                       "is locked for a member whose session has ended");
  }
  return findings;
}

std::vector<checkers::Finding> ShareMonitor::check_handover(const share::Observation& seen,
                                                            const checkers::LockStep& step,
                                                            Led& led) {
  for (ShareMonitor* monitor : handovers_.monitors) monitor->note_commits();
  checkers::HandoverWatch& watch =
      handovers_.watches[{std::string(seen.group), seen.partition.id(), seen.state_epoch}];
  // Kafka stores the start of a group with "latest" only with the first change of its state.
  const bool defers_start = imitates_silent_losses(state_.scenario) &&
                            spec_of_group(seen.group)->reset == StartAt::latest;
  if (defers_start) watch.allow_unstored_start();
  const bool relies_on_store = !defers_start || seen.window.version() > 0;

  if (seen.kind == ShareDecision::stored) {
    if (!relies_on_store) return {};
    if (state_.run.skips(seen.window.stored_version() < seen.window.version(),
                         "stored states of share groups that the leader had changed again, because "
                         "the next write has them"))
      return {};
    return watch.relied_on(seen.leader_epoch, step.after);
  }

  const auto waiting = led.unconfirmed.find(step.member);
  const bool is_waiting = waiting != led.unconfirmed.end() && waiting->second.acks == step.acks;
  if (seen.kind == ShareDecision::confirmed) {
    watch.confirmed(seen.leader_epoch, state_.now());
    if (!is_waiting) return {};
    return watch.relied_on(seen.leader_epoch, led.unconfirmed.extract(waiting).mapped().records);
  }
  // Of two equal requests, the earlier one may be confirmed first.
  if (step.kind == checkers::LockStep::Kind::acknowledgement && !is_waiting && relies_on_store)
    led.unconfirmed[step.member] = {step.acks, step.after};

  watch.decided(step.after);
  if (seen.kind == ShareDecision::loaded) return watch.loaded(seen.leader_epoch, step.after);
  if (seen.acquired.empty()) return {};
  // The leader's lease tolerates clocks whose rates differ by less than a factor of 2.
  constexpr std::int32_t timer_percent_min = 76;
  const bool must_have_stopped = watch.replaced_at(seen.leader_epoch) != no_deadline &&
                                 shortest_timer_percent(state_.scenario) >= timer_percent_min;
  return watch.delivered(seen.leader_epoch, seen.acquired.front().first_offset,
                         must_have_stopped ? earliest_open_fetch(seen) : Time::min());
}

Time ShareMonitor::earliest_open_fetch(const share::Observation& seen) const {
  for (const auto& request : history_of(state_, *spec_of_group(seen.group)).requests) {
    if (request.outcome == checkers::Outcome::indefinite && request.fetches &&
        request.broker == broker_.node_id() && request.member == seen.member)
      return request.sent;
  }
  return Time::min();
}

}  // namespace faultline::harness
