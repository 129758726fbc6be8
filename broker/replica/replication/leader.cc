#include "broker/replica/replication/leader.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"

namespace faultline::replication {

Leader::Leader(const LeaderConfig& config, const PartitionState& committed,
               const BrokerStatuses& brokers, std::int64_t epoch_start, std::int64_t high_watermark,
               const LeaderLog& log, Time now)
    : config_(config),
      brokers_(brokers),
      epoch_start_(epoch_start),
      min_insync_replicas_(config.min_insync_replicas),
      learned_epoch_(committed.partition_epoch),
      log_(log),
      isr_(committed),
      high_watermark_(std::clamp(high_watermark, std::min(log.start, log.end), log.end)) {
  ENSURE(epoch_start <= log.durable_end);
  for (const BrokerId id : committed.replicas) {
    if (id != config.self)
      followers_.emplace(id, FollowerProgress::at_election(contains(committed.isr, id), now));
  }
}

bool Leader::knows(const FollowerFetch& fetch) const {
  if (!followers_.contains(fetch.replica)) return false;
  const auto broker = brokers_.find(fetch.replica);
  if (fetch.broker_epoch == unknown_broker_epoch || broker == brokers_.end()) return true;
  return fetch.broker_epoch >= broker->second.epoch;
}

LeaderEffects Leader::fetched(const FollowerFetch& fetch, ReadOutcome read, const LeaderLog& log,
                              Time now) {
  ENSURE(knows(fetch));
  log_ = log;
  FollowerProgress& follower = followers_.at(fetch.replica);
  if (read == ReadOutcome::failed) reachable(probes::follower_read_failed);
  if (read == ReadOutcome::done) follower.fetched(fetch, log.end, now);
  // Known bug: the response was never filled in. The fetch offset and the log end are both -1, so
  // the follower counts as caught up.
  if (bug(bugs::kafka_8400) && read != ReadOutcome::done) {
    follower.fetched({fetch.replica, fetch.broker_epoch, /*fetch_offset=*/-1, /*log_start=*/-1},
                     /*leader_end=*/-1, now);
  }
  return settle(now);
}

bool Leader::is_at_rest(const FollowerFetch& fetch) const {
  return knows(fetch) && followers_.at(fetch.replica).is_repeated_by(fetch) &&
         may_rest(fetch.replica);
}

bool Leader::may_rest(BrokerId id) const {
  const auto follower = followers_.find(id);
  if (follower == followers_.end()) return false;
  const bool fetch_would_propose =
      !contains(isr_.committed().isr, id) && isr_.may_propose() && may_join(id, follower->second);
  return follower->second.log_end() == log_.end && high_watermark_ == log_.end &&
         !fetch_would_propose;
}

void Leader::rested_until(const FollowerFetch& fetch, Time at) {
  const auto follower = followers_.find(fetch.replica);
  if (follower != followers_.end() && follower->second.is_repeated_by(fetch))
    follower->second.was_caught_up(at);
}

LeaderEffects Leader::cannot_write(BrokerId follower, Time now) {
  // Known bug: the leader waits for the full lag time.
  if (bug(bugs::full_disk_duplicates)) return {};
  reachable(probes::follower_cannot_write, follower);
  followers_.at(follower).cannot_write();
  return settle(now);
}

LeaderEffects Leader::log_moved(const LeaderLog& log, Time now) {
  log_ = log;
  LeaderEffects effects;
  effects.watermark_moved = advance_watermark(now);
  return effects;
}

LeaderEffects Leader::tick(Time now) {
  LeaderEffects effects = settle(now);
  // Invariant: unless a proposal is outstanding, no ISR member exceeds the maximum lag time.
  if (isr_.may_propose()) {
    for (const auto& [id, follower] : followers_) {
      if (!contains(isr_.committed().isr, id)) continue;
      const bool has_all = follower.log_end().value_or(-1) >= log_.end;
      ENSURE(has_all ||
             (follower.caught_up_at() && now - *follower.caught_up_at() <= config_.lag_time_max));
    }
  }
  return effects;
}

bool Leader::needs_ticks() const {
  if (!isr_.may_propose() || isr_.must_propose() || high_watermark_ != log_.end) return true;
  const auto is_settled = [&](BrokerId id) {
    const auto follower = followers_.find(id);
    const bool has_all = id == config_.self ||
                         (follower != followers_.end() && follower->second.log_end() >= log_.end);
    return has_all && contains(isr_.committed().isr, id);
  };
  return !std::ranges::all_of(isr_.committed().replicas, is_settled);
}

LeaderEffects Leader::on_response(const IsrResponse& response, Time now) {
  const std::int32_t before = isr_.committed().partition_epoch;
  LeaderEffects effects;

  // Adopt the controller's minimum ISR size. Replicas that left the ISR while it was below that
  // size can still be elected, so nothing may be committed without them.
  const bool news =
      response.kind == IsrResponse::Kind::accepted && response.partition_epoch > learned_epoch_;
  if (news) told_ = {response.min_insync_replicas, response.partition_epoch};
  effects.propose = isr_.on_response(response);
  effects.watermark_moved = advance_watermark(now);
  effects.isr_changed = isr_.committed().partition_epoch != before;

  // A replica that was ineligible a moment ago is still ineligible, so the next proposal waits for
  // a fetch, a tick or newer metadata.
  if (!effects.propose && response.kind != IsrResponse::Kind::ineligible_replica)
    effects.propose = propose_change(now);
  return effects;
}

LeaderEffects Leader::learned(const PartitionState& state, std::int32_t min_insync_replicas,
                              Time now) {
  const bool other_minimum = learn_minimum(state, min_insync_replicas);
  const bool newer = isr_.learned(state);

  for (const BrokerId id : isr_.committed().replicas) {
    if (id != config_.self) followers_.try_emplace(id);
  }
  std::erase_if(followers_, [&](const auto& entry) {
    return !contains(isr_.committed().replicas, entry.first);
  });
  forget_old_incarnations(now);

  LeaderEffects effects = settle(now);
  effects.isr_changed = newer || other_minimum;
  return effects;
}

// Returns whether the minimum has changed. The minimum from a controller's response overrides the
// metadata until the metadata is as new as that response.
bool Leader::learn_minimum(const PartitionState& state, std::int32_t min_insync_replicas) {
  const std::int32_t before = minimum();
  min_insync_replicas_ = min_insync_replicas;
  learned_epoch_ = std::max(learned_epoch_, state.partition_epoch);
  if (state.partition_epoch >= told_.partition_epoch) told_ = {};
  return minimum() != before;
}

// Resets the progress of followers whose broker has restarted, because the new incarnation must
// fetch first. A follower still in the ISR counts as caught up until the maximum lag time passes.
void Leader::forget_old_incarnations(Time now) {
  for (auto& [id, follower] : followers_) {
    const auto broker = brokers_.find(id);
    if (broker == brokers_.end() ||
        follower.broker_epoch().value_or(unknown_broker_epoch) == unknown_broker_epoch)
      continue;
    if (broker->second.epoch > *follower.broker_epoch()) {
      follower = FollowerProgress::at_election(contains(isr_.committed().isr, id), now);
    }
  }
}

/// Advances the high watermark if possible, and proposes an ISR change if one is needed.
LeaderEffects Leader::settle(Time now) {
  LeaderEffects effects;
  effects.watermark_moved = advance_watermark(now);
  effects.propose = propose_change(now);
  return effects;
}

bool Leader::enough_replicas() const {
  const PartitionState& committed = isr_.committed();
  if (bug(bugs::kafka_0_8)) return !committed.isr.empty();  // Kafka 0.8 had no minimum.
  return committed.isr.size() >= effective_min_isr(minimum(), committed.replicas.size());
}

bool Leader::advance_watermark(Time now) {
  if (!enough_replicas()) return false;
  std::int64_t least = log_.durable_end;
  for (const auto& [id, follower] : followers_) {
    const bool waited_for =
        isr_.in_maximal(id) ||
        (follower.caught_up(log_.end, now, config_.lag_time_max) && may_join(id, follower));
    if (waited_for) least = std::min(least, follower.log_end().value_or(-1));
  }
  if (least <= high_watermark_) return false;
  high_watermark_ = least;
  return true;
}

// This check uses only the leader's knowledge. The controller makes the final decision (KIP-841,
// KIP-903).
bool Leader::may_join(BrokerId id, const FollowerProgress& progress) const {
  const auto broker = brokers_.find(id);
  if (broker == brokers_.end() || broker->second.fenced || broker->second.shutting_down)
    return false;
  if (!progress.broker_epoch().has_value()) return false;
  return *progress.broker_epoch() == unknown_broker_epoch ||
         *progress.broker_epoch() == broker->second.epoch;
}

// A follower must have reached the leader's log start. Otherwise records that a client has deleted
// could be read again when that follower leads.
bool Leader::has_log_start(const FollowerProgress& progress) const {
  return progress.log_start().value_or(-1) >= log_.start;
}

// While the ISR is below the minimum, replicas that have left the ISR may still be eligible, and
// may lead when they return.
std::optional<std::int64_t> Leader::low_watermark() const {
  const bool others_eligible = !enough_replicas();
  std::int64_t least = log_.start;
  for (const auto& [id, follower] : followers_) {
    const auto broker = brokers_.find(id);
    const bool alive = broker != brokers_.end() && !broker->second.fenced;
    if (!alive && !isr_.in_maximal(id) && !others_eligible) continue;
    if (!follower.log_start().has_value()) return std::nullopt;
    least = std::min(least, *follower.log_start());
  }
  return least;
}

bool Leader::lags(BrokerId id, Time now) const {
  const auto follower = followers_.find(id);
  return follower == followers_.end() ||
         !follower->second.caught_up(log_.end, now, config_.lag_time_max);
}

bool Leader::belongs(BrokerId id, Time now) const {
  if (id == config_.self) return true;
  if (lags(id, now)) return false;
  if (contains(isr_.committed().isr, id)) return true;

  const FollowerProgress& follower = followers_.at(id);
  const std::int64_t end = follower.log_end().value_or(-1);
  const bool has_committed = end >= high_watermark_;
  const bool in_epoch = end >= epoch_start_;
  return has_committed && in_epoch && has_log_start(follower) && may_join(id, follower);
}

// If a follower has not fetched from this leader yet, its broker epoch comes from the metadata.
IsrMember Leader::member(BrokerId id) const {
  const auto follower = followers_.find(id);
  if (follower != followers_.end() && follower->second.broker_epoch())
    return {id, *follower->second.broker_epoch()};
  const auto broker = brokers_.find(id);
  return {id, broker == brokers_.end() ? unknown_broker_epoch : broker->second.epoch};
}

std::optional<IsrProposal> Leader::propose_change(Time now) {
  if (!isr_.may_propose()) return std::nullopt;
  const PartitionState& committed = isr_.committed();
  const auto stays_as_it_is = [&](BrokerId id) {
    return belongs(id, now) == contains(committed.isr, id);
  };
  if (std::ranges::all_of(committed.replicas, stays_as_it_is) && !isr_.must_propose())
    return std::nullopt;

  std::vector<IsrMember> wanted;
  for (const BrokerId id : committed.replicas) {
    if (!stays_as_it_is(id) && belongs(id, now)) reachable(probes::isr_grows, id);
    if (!stays_as_it_is(id) && !belongs(id, now)) reachable(probes::isr_shrinks, id);
    if (belongs(id, now)) wanted.push_back(member(id));
  }
  return isr_.propose(std::move(wanted));
}

Completion Leader::completion_of(std::int32_t leader_epoch, std::int64_t end_offset) const {
  if (leader_epoch != this->leader_epoch()) return Completion::not_leader_or_follower;
  if (high_watermark_ < end_offset) return Completion::waiting;
  return enough_replicas() ? Completion::done : Completion::not_enough_replicas_after_append;
}

void Leader::check_invariants() const {
  ENSURE(high_watermark_ <= log_.end);
  ENSURE(log_.durable_end <= log_.end);
  ENSURE(isr_.committed().leader == config_.self);
  ENSURE(!followers_.contains(config_.self));
  ENSURE(isr_.in_maximal(config_.self));
}

}  // namespace faultline::replication
