// AnswerMonitor checks the answers of one broker's process when they are given: what an answer
// confirms or reveals must be committed by then. docs/concepts/verdicts.md lists the answers.
//
// An answer that comes a millisecond early affects no client unless a second fault falls into that
// millisecond, so neither a tick nor the history of the clients is likely to show it.
//
// Records count as committed once any leader's high watermark has passed them. CommitMonitor checks
// the watermarks themselves. After an unclean election or a topic's recreation, the rule is too
// lenient until the log has regained its earlier length.
#pragma once

#include "broker/controller/service/trace_points.h"
#include "broker/coordinator/shard.h"
#include "broker/coordinator/transaction/transaction.h"
#include "broker/server/answers.h"
#include "harness/systems/broker/monitors/logs/log_events.h"

namespace faultline::harness {

/// It lives as long as the broker's process. No function suspends.
class AnswerMonitor {
 public:
  static constexpr bool needs_broker_role = false;

  AnswerMonitor(WatchedCluster& cluster, const BrokerHost& /*host*/, const Broker& broker,
                const LogEvents& events)
      : cluster_(cluster), state_(cluster.state()), broker_(broker), events_(events) {}

  static std::vector<const TracePoint*> points();
  void take(const sim::TraceEvent& traced);
  /// The calling fiber has taken a step of `shard`. Its answer rests on the records below `end`.
  void stepped(const coordinator::Shard& shard, std::int64_t end);
  /// `step` may have given their responses to JoinGroup and SyncGroup requests that other fibers
  /// have asked. `newest` is the last such request, which the first step after it belongs to.
  void woke(const coordinator::Shard& shard, const coordinator::Step& step,
            coordinator::RequestId newest);
  /// The request ids of `shard` begin again.
  void loaded(const coordinator::Shard& shard) { askers_.erase(shard.partition().name()); }
  /// The coordinator takes all markers of `prepared` for written.
  void completed(const coordinator::Shard& shard, const std::string& id,
                 const transaction::Transaction& prepared);

 private:
  struct Decision {
    std::int64_t decided = 0;    // The metadata records that the answer rests on.
    std::int64_t committed = 0;  // Those that any server had applied when the request was taken.
  };

  std::int64_t committed_end(const Partition& partition) const;
  void rests_on(std::uint64_t fiber, const Partition& partition, std::int64_t end);
  void check_offset(const OffsetAnswered& answer);
  void check_steps(const RequestAnswered& answer);
  void check_decision(bool is_current);
  void check_marker(const std::string& id, std::int64_t producer_id, const Partition& partition);
  void report(std::string_view variant, const checkers::Subject& about,
              const checkers::Sentence& what);

  const WatchedCluster& cluster_;
  BrokerState& state_;
  const Broker& broker_;
  const LogEvents& events_;
  std::map<std::string, std::int64_t, std::less<>> synced_ends_;  // The highest of each log.
  // The keys are the ids of the fibers that have yet to answer.
  std::map<std::uint64_t, std::map<std::string, std::int64_t>> step_ends_;
  std::map<std::uint64_t, Decision> decisions_;
  // The fibers of waiting requests, by the name of the coordinator's log.
  std::map<std::string, std::map<coordinator::RequestId, std::uint64_t>> askers_;
};

}  // namespace faultline::harness
