// This file starts and ends a replica's leader and follower roles, and applies newer metadata to
// the current role.
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/metadata/topic_name.h"
#include "broker/replica/partition.h"
#include "broker/replica/repair/durable_extents.h"
#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr TracePoint began_following{"partition.follows", TraceLevel::info};
constexpr TracePoint role_ended{"partition.role_ended", TraceLevel::info};

}  // namespace

void Partition::end_role() {
  if (std::holds_alternative<Idle>(*role_)) return;
  high_watermark_ = std::min(high_watermark(), log_->log_end());
  tell_fetch_changed();
  role_.edit().emplace<Idle>();
  in_sync_ = false;
  host_.env.trace.emit(role_ended, {{"partition", name_}});
  wake_all();
  if (metadata::is_internal_topic(topic_partition_.topic)) host_.changed.notify_all();
}

Result<> Partition::begin_leading(const replication::PartitionState& state) {
  ENSURE(state.leader == host_.self);
  const Mutex::Guard guard = TRY(changing_.lock());
  ENSURE(std::holds_alternative<Idle>(*role_));

  // Wait for the records that this replica was still writing as a follower. The new leader keeps
  // all of them or, if the disk is full, none.
  TRY(log_->wait_acknowledgeable(log_->ticket_up_to(log_->log_end()), no_deadline));
  // A leader stores its epoch on the disk before it serves requests (KAFKA-7415).
  TRY(log_->begin_epoch(state.leader_epoch));

  const replication::LeaderConfig config{.self = host_.self,
                                         .min_insync_replicas = config_.min_insync_replicas,
                                         .lag_time_max = host_.lag_time_max};
  const Time now = host_.env.clock.now();
  role_.edit().emplace<LeaderRole>(
      LeaderRole{replication::Leader(config, state, host_.brokers, log_->log_end(),
                                     std::min(high_watermark_, log_->log_end()), leader_log(), now),
                 now,
                 {}});
  reachable(probes::leader_begins);
  in_sync_ = true;
  // Sync the durable extents early, as after an ISR change.
  if (host_.extents != nullptr) host_.extents->sync_soon();
  emit_event(host_.env.trace,
             BeganLeading{name_, state.leader_epoch, log_->log_end(), high_watermark()});

  auto& rules = std::get<LeaderRole>(role_.edit()).rules;
  take(rules.tick(now));
  rules.check_invariants();
  wake_all();
  if (metadata::is_internal_topic(topic_partition_.topic)) host_.changed.notify_all();
  return {};
}

Result<> Partition::begin_following(const replication::PartitionState& state) {
  const Mutex::Guard guard = TRY(changing_.lock());
  ENSURE(std::holds_alternative<Idle>(*role_));
  // A follower's whole log must be durable before the follower fetches. If this replica was the
  // leader, its last appends now become durable or are rolled back.
  TRY(log_->wait_acknowledgeable(log_->ticket_up_to(log_->log_end()), no_deadline));

  replication::Follower rules(state.leader_epoch, std::min(high_watermark_, log_->log_end()));
  const replication::FollowerStep first = rules.first_step(follower_log());
  reachable(probes::follower_begins, state.leader);
  role_.edit().emplace<FollowerRole>(rules, state.leader);
  in_sync_ = replication::contains(state.isr, host_.self);
  host_.env.trace.emit(began_following, {{"partition", name_},
                                         {"epoch", state.leader_epoch},
                                         {"leader", state.leader},
                                         {"end", log_->log_end()},
                                         {"watermark", high_watermark()}});

  if (const auto* cut_first = std::get_if<replication::TruncateLog>(&first)) {
    cut(cut_first->offset, false);
  } else {
    tell_may_fetch();
  }
  wake_all();
  return {};
}

void Partition::learn(const replication::PartitionState& state, std::int32_t min_insync_replicas) {
  if (auto* role = std::get_if<LeaderRole>(&role_.edit())) {
    if (role->rules.leader_epoch() != state.leader_epoch) return;
    const std::int32_t known = role->rules.isr().committed().partition_epoch;
    take(role->rules.learned(state, min_insync_replicas, host_.env.clock.now()));
    role->rules.check_invariants();
    // The controller's responses to this leader may be newer than the metadata.
    ENSURE(role->rules.isr().committed().partition_epoch >= known);
    end_outdated_rests();
    progress_.notify_all();  // Requests must stop waiting for a broker that is gone.
  } else if (std::holds_alternative<FollowerRole>(*role_)) {
    const bool before = std::exchange(in_sync_, replication::contains(state.isr, host_.self));
    // On joining the ISR, fetch at once even if the throttle has delayed the next fetch, because
    // acknowledgements now wait for this replica.
    if (in_sync_ && !before) tell_may_fetch();
  }
}

void Partition::tick() {
  auto* role = std::get_if<LeaderRole>(&role_.edit());
  awaits_tick_ = role != nullptr;  // The tick's own steps must not ask for another.
  if (role == nullptr) return;
  const Time now = host_.env.clock.now();
  take(role->rules.log_moved(leader_log(), now));
  take(role->rules.tick(now));
  role->rules.check_invariants();
  awaits_tick_ = false;
  if (role->rules.needs_ticks()) ask_for_tick();
}

void Partition::on_follower_cannot_write(const replication::FollowerFetch& follower,
                                         std::int32_t leader_epoch) {
  auto* role = std::get_if<LeaderRole>(&role_.edit());
  if (role == nullptr || role->rules.leader_epoch() != leader_epoch || !role->rules.knows(follower))
    return;
  // First end the partition's idle period in the follower's fetch session. Doing so afterwards
  // would wrongly mark the follower as caught up until now.
  watchers_.ring_for(follower.replica);
  take(role->rules.cannot_write(follower.replica, host_.env.clock.now()));
  role->rules.check_invariants();
}

void Partition::on_isr_response(std::int32_t leader_epoch,
                                const replication::IsrResponse& response) {
  auto* role = std::get_if<LeaderRole>(&role_.edit());
  if (role == nullptr || role->rules.leader_epoch() != leader_epoch) return;
  take(role->rules.on_response(response, host_.env.clock.now()));
  role->rules.check_invariants();
  end_outdated_rests();
}

void Partition::retire() {
  end_role();
  retired_ = true;
  tasks_.cancel();
  tasks_.join();
  const Result<Mutex::Guard> changing = changing_.lock();
  const Result<Mutex::Guard> trimming = trimming_.lock();
  if (trimming) log_->abandon();
}

}  // namespace faultline
