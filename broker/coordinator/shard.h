// Shard: one state machine on one partition of an internal topic, from its load until this broker
// stops leading the partition.
//
//   loading   waits until the high watermark has reached the log end, and replays the log
//             COORDINATOR_LOAD_IN_PROGRESS
//   serving   takes steps for requests and timers, and appends their records
//   over      the leader epoch has ended, or the log has lost an append
//             NOT_COORDINATOR
//
// The shard does not suspend between a step and its append, so the machine's state always equals a
// replay of the whole log. In this file, a record is "committed" once the high watermark has passed
// it. A response is sent only when all records up to the end of its step are committed. After a
// timeout the machine keeps its state, because the records may still be committed. Design:
// docs/internals/design/coordinators.md#the-driver.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "broker/coordinator/common/state_machine.h"
#include "broker/log/tickets.h"
#include "broker/protocol/outcome.h"
#include "broker/protocol/record_batch.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {
class Partition;
class Replicas;
}  // namespace faultline

namespace faultline::coordinator {

/// The parts of the broker that coordinators use. All of them outlive the coordinators.
struct CoordinatorHost {
  Env& env;
  Replicas& replicas;
  const metadata::ClusterImage& image;
  Duration commit_timeout{};  // offsets.commit.timeout.ms
};

class Shard;

/// The properties that differ between the kinds of coordinators. The functions must not suspend.
struct ShardKind {
  std::string_view topic;
  std::function<std::unique_ptr<StateMachine>()> make_machine;
  /// Called after each step, when its records are appended but not yet committed. May be empty.
  std::function<void(Shard&)> stepped = {};
  /// Like `stepped`, for a monitor: see Shards::on_step().
  std::function<void(Shard&, const Step&)> observed = {};
};

/// A shard is held by shared_ptr, because requests may still wait on it after it has ended.
class Shard : public std::enable_shared_from_this<Shard> {
 public:
  /// Requires: this broker leads `partition`, and `host`, `kind` and `random` outlive the shard.
  Shard(const CoordinatorHost& host, const ShardKind& kind, RandomStream& random,
        std::shared_ptr<Partition> partition);

  /// Loads, then runs the machine's timers until the shard is over. Suspends. Returns: why it is
  /// over.
  ApiError run();
  /// Makes run() check the partition's role and the metadata again.
  void wake() { news_.set(); }

  Partition& partition() const { return *partition_; }
  /// Returns the coordinator epoch, which is the partition's leader epoch.
  std::int32_t epoch() const { return epoch_; }
  /// Errors: COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR.
  Outcome<> check_serving();
  /// Like check_serving(), but also returns COORDINATOR_NOT_AVAILABLE if the shard is stalled: a
  /// commit has timed out, and its records are still uncommitted.
  Outcome<> check_not_stalled();
  /// Requires: `Machine` is the type that ShardKind::make_machine creates.
  template <class Machine>
  Machine& machine() const {
    return static_cast<Machine&>(*machine_);
  }

  /// Calls `decision(machine, step)` and appends its records. Does not suspend.
  /// Returns: the result of `decision`, which may depend on records that are not committed yet.
  /// Errors: as check_serving().
  template <class Machine, class Decision>
  Outcome<std::invoke_result_t<Decision, Machine&, Step&>> step(Decision&& decision) {
    const NoSuspend atomic;
    TRY(check_serving());
    Step taken = begin_step();
    if constexpr (std::is_void_v<std::invoke_result_t<Decision, Machine&, Step&>>) {
      decision(machine<Machine>(), taken);
      return end_step(taken);
    } else {
      auto result = decision(machine<Machine>(), taken);
      TRY(end_step(taken));
      return {std::in_place, std::move(result)};
    }
  }

  /// Calls step(), then wait_committed(). Takes no step if check_not_stalled() fails.
  template <class Machine, class Decision>
  Outcome<std::invoke_result_t<Decision, Machine&, Step&>> decide(Decision&& decision) {
    TRY(check_not_stalled());
    auto result = step<Machine>(std::forward<Decision>(decision));
    if (result) TRY(wait_committed());
    return result;
  }

  /// Suspends until all records appended so far are committed.
  /// Errors: COORDINATOR_NOT_AVAILABLE (on timeout), NOT_COORDINATOR (also if cancelled). After
  /// either error, the records may or may not be committed.
  Outcome<> wait_committed();
  Outcome<> wait_committed(Time deadline);

  /// Proves that no other broker had taken over at the time of the call. Reads that must not be
  /// stale call this first, because a broker that is cut off does not learn that it was replaced.
  /// Suspends, at least as long as wait_committed(), and has its errors.
  Outcome<> confirm_leading();

  /// Suspends until a step wakes `request_id`, the shard ends, or other code sets `wakeup`. The
  /// caller must then check the machine.
  /// Errors: NOT_COORDINATOR (also if cancelled), REQUEST_TIMED_OUT.
  Outcome<> wait_woken(RequestId request_id, Event& wakeup, Time deadline = no_deadline);

  /// Applies a transaction marker that the caller has appended to the partition. Requires: no
  /// suspension since check_serving() passed.
  void marker_appended(std::int64_t producer_id, bool committed);

  /// Returns a new machine that has replayed the log up to its current end. Suspends. Errors: as
  /// wait_committed() and Partition::read().
  Outcome<std::unique_ptr<StateMachine>> replayed();

 private:
  Outcome<> load();
  Outcome<> run_timers();
  /// Returns: the offset after the last record that was replayed.
  Outcome<std::int64_t> replay_into(StateMachine& machine);
  Outcome<> check_leading();
  ApiError end(std::string why);
  Outcome<> append(const protocol::BatchView& batch);
  Step begin_step();
  Outcome<> end_step(const Step& step);

  // These members never change.
  const CoordinatorHost& host_;
  const ShardKind& kind_;
  RandomStream& random_;
  const std::shared_ptr<Partition> partition_;
  const std::int32_t epoch_;
  const std::unique_ptr<StateMachine> machine_;
  // These members change, and exist only in memory.
  bool loaded_ = false;
  std::string why_over_;      // The reason why the shard has ended. The string is empty until then.
  AppendTicket last_append_;  // The last append that the machine's state includes.
  std::int64_t overdue_end_ = 0;     // The end offset of the records whose commit has timed out.
  Time sleeps_until_ = no_deadline;  // The time at which run() wakes for the next timer.
  Event news_;
  std::multimap<RequestId, Event*> waiting_;
};

}  // namespace faultline::coordinator
