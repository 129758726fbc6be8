// Handles heartbeats, fencing and controlled shutdown. Also elects a leader when no replica of a
// partition is known to have all records.
#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "broker/catalog/probes.h"
#include "broker/controller/log_comparison.h"
#include "broker/controller/partition_changes.h"

namespace faultline::controller {

using metadata::BrokerRecord;
using metadata::contains;
using metadata::no_broker;

Outcome<HeartbeatResult> Controller::heartbeat(Time now, const Heartbeat& request) {
  const BrokerRecord broker = *TRY(current_broker(request.broker_id, request.broker_epoch));
  notice_time(now);
  sessions_.touch(broker.broker_id, now, request.applied);
  reported_cordoned_.erase(broker.broker_id);
  if (request.is_cordoned) reported_cordoned_.insert(broker.broker_id);

  HeartbeatResult response;
  response.caught_up = request.applied > broker.broker_epoch;
  if (broker.fenced) {
    if (request.wants_shut_down) {
      response.may_shut_down = true;
    } else if (!request.wants_fence && response.caught_up) {
      unfence(broker);
    }
  } else if (request.wants_fence) {
    fence(broker);
  } else if (request.wants_shut_down && !broker.shutting_down) {
    begin_shut_down(broker);
  } else if (broker.shutting_down && may_shut_down(broker.broker_id)) {
    fence(broker);
    response.may_shut_down = true;
  }

  response.fenced = image_.broker(broker.broker_id)->fenced;
  response.log_ends_wanted = log_ends_wanted(broker.broker_id);
  return response;
}

void Controller::fence(BrokerRecord broker) {
  ENSURE(!broker.fenced);
  reachable(probes::broker_fenced, broker.broker_id);
  broker.fenced = true;
  broker.shutting_down = false;
  const BrokerId id = broker.broker_id;
  decide(std::move(broker));
  shut_downs_.erase(id);
  change_partitions([&](const PartitionRecord& partition) { return contains(partition.isr, id); },
                    [](const PartitionRecord&) { return PartitionChange{}; });
}

void Controller::unfence(BrokerRecord broker) {
  ENSURE(broker.fenced);
  reachable(probes::broker_unfenced, broker.broker_id);
  broker.fenced = false;
  const BrokerId id = broker.broker_id;
  decide(std::move(broker));
  change_partitions(
      [&](const PartitionRecord& partition) {
        return partition.leader == no_broker && contains(partition.replicas, id);
      },
      [](const PartitionRecord&) { return PartitionChange{}; });
}

// The broker keeps running until all brokers know that it no longer leads any partition.
void Controller::begin_shut_down(BrokerRecord broker) {
  ENSURE(broker.active());
  reachable(probes::broker_shuts_down, broker.broker_id);
  broker.shutting_down = true;
  const BrokerId id = broker.broker_id;
  decide(std::move(broker));
  change_partitions([&](const PartitionRecord& partition) { return contains(partition.isr, id); },
                    [](const PartitionRecord&) { return PartitionChange{}; });
  shut_downs_[id] = image_.applied();
}

/// Returns whether all active brokers have applied the metadata records that began the shutdown of
/// `broker`.
bool Controller::may_shut_down(BrokerId broker) {
  const std::int64_t known_to_all = shut_downs_.try_emplace(broker, image_.applied()).first->second;
  return std::all_of(image_.brokers().begin(), image_.brokers().end(), [&](const auto& entry) {
    return !entry.second.active() || sessions_.applied(entry.first).value_or(0) >= known_to_all;
  });
}

/// Returns the leaderless partitions for which `broker` should report its log end.
std::vector<TopicIdPartition> Controller::log_ends_wanted(BrokerId broker) const {
  if (!config_.compares_logs) return {};

  std::vector<TopicIdPartition> wanted;
  for (const TopicIdPartition& id : leaderless_) {
    const PartitionRecord& partition = *image_.partition(id.topic_id, id.partition);
    ENSURE(partition.leader == no_broker);
    if (!contains(partition.replicas, broker)) continue;
    // An operator may decide not to wait for the replicas that have all records. Then the longest
    // of the other logs is the best.
    const bool decides = needs_log_ends(partition) && contains(partition.last_known_elr, broker);
    const std::optional<LogState> known = reported_state(id, broker);
    // A damaged log is requested again, because it may have been repaired.
    const bool helps = image_.active(broker) && (!known || known->former_end);
    if (decides || helps) wanted.push_back(id);
  }
  return wanted;
}

// When all members of the last ISR and ELR have reported, the longest log contains every record
// that any member has. Committed records may still be lost, so the election is unclean.
Outcome<> Controller::report_log_end(const LogEndReport& report) {
  TRY(current_broker(report.broker_id, report.broker_epoch));
  const PartitionRecord* partition =
      image_.partition(report.partition.topic_id, report.partition.partition);
  if (partition == nullptr) return ApiError(ErrorCode::unknown_topic_id);
  if (partition->leader != no_broker || !contains(partition->replicas, report.broker_id)) return {};

  log_ends_[report.partition][report.broker_id] = {report.broker_epoch, report.log};
  if (!needs_log_ends(*partition)) return {};

  LogReports reports;
  for (const BrokerId replica : partition->replicas) {
    if (image_.active(replica)) reports.active.push_back(replica);
    if (const std::optional<LogState> state = reported_state(report.partition, replica))
      reports.states.emplace(replica, *state);
    reports.acknowledges_unsynced =
        reports.acknowledges_unsynced || flush_messages(partition->topic_id, replica) > 1;
  }
  if (!logs_may_be_compared(*partition, reports)) return {};

  std::vector<BrokerId> candidates = partition->last_known_elr;  // These replicas win a tie.
  candidates.insert(candidates.end(), partition->replicas.begin(), partition->replicas.end());
  PartitionChange elected;
  elected.elect_unclean = longest_log(report.partition, candidates);
  if (const auto state = reported_state(report.partition, elected.elect_unclean))
    elected.epoch_of_log = state->end.leader_epoch;

  change(PartitionRecord(*partition), elected);
  return {};
}

/// Returns the state of an active broker's log, if the broker's current incarnation has reported
/// it.
std::optional<LogState> Controller::reported_state(const TopicIdPartition& partition,
                                                   BrokerId broker) const {
  const auto ends = log_ends_.find(partition);
  if (ends == log_ends_.end() || !image_.active(broker)) return std::nullopt;
  const auto end = ends->second.find(broker);
  if (end == ends->second.end() || end->second.first != image_.broker(broker)->broker_epoch)
    return std::nullopt;
  return end->second.second;
}

/// Returns the active candidate with the longest log, based on the reported log ends. The first
/// candidate wins a tie. Returns no_broker if no replica has reported.
BrokerId Controller::longest_log(const TopicIdPartition& partition,
                                 const std::vector<BrokerId>& candidates) const {
  if (!log_ends_.contains(partition)) return no_broker;
  // A log that was not reported may have records, so it ranks above an empty log.
  constexpr LogEnd unasked{/*leader_epoch=*/-1, /*offset=*/1};
  BrokerId longest = no_broker;
  std::optional<LogEnd> most;
  for (const BrokerId candidate : candidates) {
    if (!image_.active(candidate)) continue;
    const LogEnd end = reported_state(partition, candidate).value_or(LogState{unasked}).end;
    if (end.offset < 0 || (most && end <= *most)) continue;
    longest = candidate;
    most = end;
  }
  return longest;
}

// Renews all sessions if this process seems to have been paused. The brokers' heartbeats are then
// still waiting to be read, so their sessions must not expire.
void Controller::notice_time(Time now) {
  if (now > after(noticed_, config_.session_timeout / 2)) sessions_.renew_all(now);
  noticed_ = std::max(noticed_, now);
}

void Controller::end_session(BrokerId id) {
  sessions_.end(id);
  const BrokerRecord* broker = image_.broker(id);
  if (broker != nullptr && !broker->fenced) fence(*broker);
}

void Controller::departed(BrokerId broker, BrokerEpoch epoch) {
  if (current_broker(broker, epoch)) end_session(broker);
}

std::vector<BrokerId> Controller::tick(Time now) {
  notice_time(now);
  std::vector<BrokerId> expired = sessions_.expired(now);
  for (const BrokerId id : expired) end_session(id);
  finish_upgrade();
  grow_internal_topics();

  if (now >= next_balance_) {
    balance_leaders();
    next_balance_ = after(now, config_.leader_balance_interval);
  }
  return expired;
}

Time Controller::next_deadline() const {
  if (!leading_) return no_deadline;
  const std::optional<Time> expiry = sessions_.next_expiry();
  if (!expiry) return next_balance_;
  return std::min({next_balance_, *expiry, after(noticed_, config_.session_timeout / 4)});
}

void Controller::balance_leaders() {
  change_partitions(
      [](const PartitionRecord& partition) {
        return partition.leader != no_broker && partition.leader != partition.replicas.front();
      },
      [](const PartitionRecord&) {
        PartitionChange preferred;
        preferred.election = Election::preferred;
        return preferred;
      });
}

}  // namespace faultline::controller
