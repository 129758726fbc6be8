// The state that the servers, the clients and the deployment of one run share. It exists outside
// the simulated processes, and outlives them.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "checkers/coordination/history.h"
#include "harness/run/run.h"
#include "harness/systems/zookeeper/spec.h"
#include "reports/html/log_recorder.h"

namespace faultline::harness::zk {

inline constexpr std::string_view super_credentials = "super:simulated";
inline constexpr const char* quorum_log_name = "the transaction log";

/// The event kinds that the report uses to show the lifetimes of sessions and znodes. An event's
/// first subject is the session or the znode.
namespace event {
inline constexpr std::string_view session_opened = "session.opened";
inline constexpr std::string_view session_connected = "session.connected";
inline constexpr std::string_view session_closed = "session.closed";
inline constexpr std::string_view session_expired = "session.expired";
inline constexpr std::string_view znode_created = "znode.created";
inline constexpr std::string_view znode_deleted = "znode.deleted";
inline constexpr std::string_view leader_elected = "quorum.elected";
}  // namespace event

struct RunState {
  explicit RunState(Run& its_run);

  /// Returns the zxid of the newest transaction that any simulated server has applied.
  coordination::Zxid newest_zxid() const;

  Run& run;
  const ZooKeeperSpec& spec;

  // The input of the checkers.
  coordination::History history;
  /// These sessions move into `history` at the end of the run. Until then, clients hold pointers to
  /// them.
  std::deque<coordination::SessionHistory> sessions;
  std::int64_t last_value = 0;  // Each write uses a new value.
  /// The time at which the quorum last opened or resumed each session.
  std::map<coordination::SessionId, Time> bound_at;
  bool has_refused_write = false;  // Whether a server has refused a write for lack of space.

  // What the running clients believe, by client name.
  /// The time at which each client last finished a step of its workload.
  std::map<std::string, Time> step_done_at;
  /// The periods in which a client held back its next request, because it had no connection.
  std::vector<reports::Operation> connection_waits;

  /// The servers' logs, on the world's clock. Only a run for a report records them.
  reports::LogRecorder quorum_log{{.name = quorum_log_name, .quorum = true}};

  /// Returns the current time relative to the start of the workload.
  Time now() const { return run.since_begin(run.world.now()); }

  /// Moves `history` into the run's result, and counts what it has.
  void report_sessions();
  /// Measures outages. Call it after Workloads::check(), which tells writes from reads.
  void report_service();

  /// Moves `quorum_log` into the run's result.
  void report_quorum_log() {
    reports::LogTimeline& log = quorum_log.log;
    for (reports::Leadership& one : log.leaders) one.at = run.since_begin(one.at);
    for (reports::ReplicaState& one : log.states) one.at = run.since_begin(one.at);
    if (!log.leaders.empty()) run.result.observed_logs.push_back(std::move(log));
  }
};

/// Returns how often a znode with this data version was set, since the models count from 0. A
/// version of -1 does not exist, and stays as it is.
std::int32_t writes_of(std::int32_t version);

}  // namespace faultline::harness::zk
