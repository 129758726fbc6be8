#include "harness/systems/broker/monitors/monitors.h"

#include <algorithm>
#include <iterator>

#include "harness/systems/broker/monitors/abstract_states.h"
#include "harness/systems/broker/monitors/coordinators/answer_monitor.h"
#include "harness/systems/broker/monitors/coordinators/coordinator_monitor.h"
#include "harness/systems/broker/monitors/coordinators/replay_monitor.h"
#include "harness/systems/broker/monitors/coordinators/share_relay.h"
#include "harness/systems/broker/monitors/coordinators/transaction_monitor.h"
#include "harness/systems/broker/monitors/each_process.h"
#include "harness/systems/broker/monitors/logs/audit_monitor.h"
#include "harness/systems/broker/monitors/logs/commit_monitor.h"
#include "harness/systems/broker/monitors/logs/disk_monitors.h"
#include "harness/systems/broker/monitors/logs/file_monitor.h"
#include "harness/systems/broker/monitors/logs/log_events.h"
#include "harness/systems/broker/monitors/logs/log_monitor.h"
#include "harness/systems/broker/monitors/logs/recovery_monitor.h"
#include "harness/systems/broker/monitors/logs/refusal_monitor.h"
#include "harness/systems/broker/monitors/logs/restart_monitor.h"
#include "harness/systems/broker/monitors/logs/retention_monitor.h"
#include "harness/systems/broker/monitors/logs/segment_monitor.h"
#include "harness/systems/broker/monitors/metadata/decision_monitor.h"
#include "harness/systems/broker/monitors/metadata/histories.h"
#include "harness/systems/broker/monitors/metadata/metadata_monitor.h"
#include "harness/systems/broker/monitors/metadata/moved_replicas.h"
#include "harness/systems/broker/monitors/metadata/quorum_monitor.h"
#include "harness/systems/broker/monitors/metadata/role_monitor.h"
#include "harness/systems/broker/monitors/metadata/session_monitor.h"
#include "harness/systems/broker/monitors/metadata/view_monitor.h"

namespace faultline::harness {

// A monitor comes after those whose tables it reads, because this is also the order of each moment.
struct Monitors::All {
  WatchedCluster& cluster;
  const ShareListener& share_listener;
  MovedReplicas moved{};
  ShareHandovers handovers{};

  LogEvents log_events{cluster};
  AbstractStates states{cluster};
  ShareRelay share_relay{cluster, share_listener};
  BrokerHistories histories{cluster};

  ViewMonitor views{cluster};
  MetadataMonitor metadata{cluster};
  RoleMonitor roles{cluster, views};
  QuorumMonitor quorum{cluster};
  DecisionMonitor decisions{cluster, views, moved};
  EachProcess<SessionMonitor> sessions{cluster};

  LogMonitor logs{cluster};
  CommitMonitor commits{cluster, views, decisions, log_events};
  RetentionMonitor retention{cluster};
  RefusalMonitor refusals{cluster};
  RestartMonitor restarts{cluster, moved};
  RecoveryMonitor recoveries{cluster, moved, log_events};
  AuditMonitor audit{cluster, views, recoveries};
  DiskClaims claims{cluster};
  DiskErasures erasures{cluster};
  FileMonitor files{cluster};
  EachProcess<SegmentMonitor> segments{cluster, claims, log_events};

  EachProcess<AnswerMonitor> answers{cluster, log_events};
  EachProcess<CoordinatorMonitor> coordinators{cluster, answers, handovers, states};
  ReplayMonitor replays{cluster};
  TransactionMonitor transactions{cluster};
};

Monitors::Monitors(WatchedCluster& cluster, const ShareListener& share_listener)
    : all_(std::make_unique<All>(cluster, share_listener)) {}

Monitors::~Monitors() = default;

std::vector<std::uint64_t> Monitors::abstract_states() const { return all_->states.now(); }

void Monitors::settle_histories() { all_->histories.settle(); }

std::optional<checkers::Finding> Monitors::take_gap() { return all_->refusals.take_gap(); }

const LogChanges& Monitors::log_changes() const { return all_->retention.changes(); }

void Monitors::add_to(RunResult& result) const {
  result.metrics.push_back(
      {"monitor_checks", "checks of logs", all_->logs.checks() + all_->recoveries.checks()});
  result.metrics.push_back(
      {"records_looked_up", "acknowledged records looked up in recovered logs",
       all_->recoveries.records_looked_up() + all_->audit.records_looked_up()});
  std::ranges::move(all_->quorum.votes().examined(), std::back_inserter(result.examined));
}

}  // namespace faultline::harness
