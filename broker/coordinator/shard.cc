#include "broker/coordinator/shard.h"

#include <algorithm>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/protocol/batch_builder.h"
#include "broker/replica/partition.h"

namespace faultline::coordinator {
namespace {

protocol::BatchView batch_of_step(const Step& step) {
  const bool transactional = step.producer_id != protocol::no_producer_id;
  protocol::BatchBuilder builder({.producer_id = step.producer_id,
                                  .producer_epoch = step.producer_epoch,
                                  .transactional = transactional});
  for (const StateRecord& record : step.records) {
    std::vector<protocol::RecordHeader> headers;
    if (!record.header.empty()) headers.push_back({"id", Slice::copy_of(record.header)});
    builder.append(step.wall_ms, record.key, record.value, headers);
  }
  protocol::BatchView batch =
      protocol::BatchView::parse(std::move(builder).build().value()).value();
  // Without a timestamp, an empty batch would look like a filler that compaction has left, and no
  // other replica could repair its log with it (BatchHeader::thinned).
  if (step.records.empty())
    batch.set_timestamps(protocol::TimestampType::create_time,
                         std::max<std::int64_t>(step.wall_ms, 0));
  return batch;
}

}  // namespace

Shard::Shard(const CoordinatorHost& host, const ShardKind& kind, RandomStream& random,
             std::shared_ptr<Partition> partition)
    : host_(host),
      kind_(kind),
      random_(random),
      partition_(std::move(partition)),
      epoch_(partition_->leader_epoch()),
      machine_(kind.make_machine()),
      last_append_(partition_->log().ticket_up_to(partition_->log_end_offset())) {}

ApiError Shard::run() {
  Outcome<> outcome = load();
  if (outcome) outcome = run_timers();
  return end(std::string(to_string(outcome.error().code)) + " " + outcome.error().message);
}

Outcome<> Shard::run_timers() {
  std::int64_t metadata_seen = host_.image.applied();
  for (;;) {
    TRY(check_serving());
    if (std::exchange(metadata_seen, host_.image.applied()) != host_.image.applied()) {
      TRY(step<StateMachine>(std::mem_fn(&StateMachine::metadata_changed)));
    }

    news_.reset();
    sleeps_until_ = machine_->next_deadline();
    if (sleeps_until_ <= host_.env.clock.now()) {
      TRY(step<StateMachine>(std::mem_fn(&StateMachine::tick)));
      if (host_.env.buggify.fires_as_fault("coordinator.reload")) return end("buggify");
    } else if (const Result<> woken = news_.wait(sleeps_until_);
               !woken && woken.error() != Errc::timed_out) {
      return end("the broker stops");
    }
    maybe_yield();
  }
}

ApiError Shard::end(std::string why) {
  if (why_over_.empty()) {
    why_over_ = std::move(why);
    news_.set();
    for (const auto& [request_id, wakeup] : waiting_) wakeup->set();
  }
  return ApiError(ErrorCode::not_coordinator, why_over_);
}

Outcome<> Shard::check_leading() {
  if (!why_over_.empty() || !partition_->leads() || partition_->leader_epoch() != epoch_)
    return end("the leader epoch is over");
  const PartitionLog& log = partition_->log();
  if (log.fenced()) return end(to_string(log.fence_reason()));
  if (const std::optional<Error> failure = log.failure_of(last_append_))
    return end(to_string(*failure));
  return {};
}

Outcome<> Shard::check_serving() {
  TRY(check_leading());
  if (!loaded_) return ApiError(ErrorCode::coordinator_load_in_progress);
  return {};
}

// Clients retry after a timeout. Without this check, each retry would append more records to a log
// that cannot commit them.
Outcome<> Shard::check_not_stalled() {
  TRY(check_serving());
  if (partition_->high_watermark() >= overdue_end_) return {};
  return ApiError(ErrorCode::coordinator_not_available,
                  "too few replicas of " + partition_->name() + " keep up");
}

Step Shard::begin_step() {
  ENSURE(loaded_);
  ENSURE(partition_->leader_epoch() == epoch_);
  const Clock& clock = host_.env.clock;
  return {.now = clock.now(),
          .wall_ms = to_unix_ms(clock.wall_now()),
          .image = host_.image,
          .random = random_,
          .base_offset = partition_->log_end_offset(),
          .trusted_wall_ms = partition_->edit_log()->wall_ms(),
          .cause = kind_.observed ? std::optional(StepCause()) : std::nullopt};
}

Outcome<> Shard::append(const protocol::BatchView& batch) {
  const Outcome<AppendedBatch> appended = partition_->append_own(batch);
  if (!appended) return end("an append has failed: " + appended.error().message);
  ENSURE(appended->ticket.leader_epoch == epoch_);
  last_append_ = appended->ticket.append;
  return {};
}

// If the partition has a single replica, no other broker can lead it. Otherwise only a committed
// append proves that this broker still leads. The batch is empty, so it does not change the state.
Outcome<> Shard::confirm_leading() {
  TRY(check_not_stalled());
  if (partition_->leading()->isr().committed().replicas.size() > 1)
    TRY(append(batch_of_step(begin_step())));
  return wait_committed();
}

Outcome<> Shard::end_step(const Step& step) {
  if (!step.records.empty()) TRY(append(batch_of_step(step)));
  for (const RequestId request_id : step.woken) {
    for (auto [at, last] = waiting_.equal_range(request_id); at != last; ++at) at->second->set();
  }
  if (machine_->next_deadline() < sleeps_until_) news_.set();
  if (step.cause) kind_.observed(*this, step);
  if (kind_.stepped) kind_.stepped(*this);
  return {};
}

void Shard::marker_appended(std::int64_t producer_id, bool committed) {
  last_append_ = partition_->log().ticket_up_to(partition_->log_end_offset());
  machine_->replay_marker(producer_id, committed);
}

Outcome<> Shard::wait_committed() {
  if (bug(bugs::coordinator_answers_early)) return check_leading();
  return wait_committed(after(host_.env.clock.now(), host_.commit_timeout));
}

Outcome<> Shard::wait_committed(Time deadline) {
  constexpr std::int16_t acks_all = -1;
  TRY(check_leading());
  const AppendTicket wanted = last_append_;
  if (partition_->high_watermark() >= wanted.end_offset) return {};

  const Outcome<> committed = partition_->wait_committed({wanted, epoch_}, acks_all, deadline);
  if (committed) return {};
  TRY(check_leading());
  // The ISR may have shrunk after the records were committed. They are still safe, because the high
  // watermark only advances while the ISR is large enough.
  if (partition_->high_watermark() >= wanted.end_offset) return {};

  if (host_.env.clock.now() < deadline)
    return ApiError(ErrorCode::not_coordinator, committed.error().message);
  overdue_end_ = std::max(overdue_end_, wanted.end_offset);
  return check_not_stalled();
}

Outcome<> Shard::wait_woken(RequestId request_id, Event& wakeup, Time deadline) {
  TRY(check_leading());
  struct Entry {
    std::multimap<RequestId, Event*>& all;
    std::multimap<RequestId, Event*>::iterator own;
    ~Entry() { all.erase(own); }
  };
  const Entry entry{waiting_, waiting_.emplace(request_id, &wakeup)};

  const Result<> woken = wakeup.wait(deadline);
  wakeup.reset();
  TRY(check_leading());
  if (woken) return {};
  return ApiError(woken.error() == Errc::timed_out ? ErrorCode::request_timed_out
                                                   : ErrorCode::not_coordinator);
}

}  // namespace faultline::coordinator
