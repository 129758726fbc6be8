// Registration: a broker sends its identity and the logs that may lack records, and gets an epoch
// for this incarnation.
//
// A new incarnation starts fenced. It does not lead any of its former partitions, even briefly,
// until it has replayed its own registration. Otherwise, after a fast restart, it could continue in
// its old leader epoch. Other replicas may already have different records of that epoch at the same
// offsets.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/controller/partition_changes.h"

namespace faultline::controller {

using metadata::BrokerRecord;
using metadata::contains;

namespace {

Outcome<> check_directories(const metadata::ClusterImage& image, const Registration& request) {
  const std::set<Uuid> directories(request.directories.begin(), request.directories.end());
  if (directories.empty() || directories.size() != request.directories.size() ||
      directories.contains(Uuid{})) {
    return ApiError(ErrorCode::invalid_registration, "a broker names its directories, each once");
  }
  for (const auto& [id, broker] : image.brokers()) {
    if (id == request.broker_id) continue;
    for (const Uuid& directory : broker.directories) {
      if (directories.contains(directory)) {
        return ApiError(ErrorCode::invalid_registration,
                        fmt::format("directory {} is that of broker {}", to_string(directory), id));
      }
    }
  }
  return {};
}

// A broker that does not know the cluster's feature levels could not read what the others write.
Outcome<> check_features(const metadata::ClusterImage& image, const Registration& request) {
  for (const auto& [name, level] : image.features()) {
    const auto range = std::find_if(
        request.features.begin(), request.features.end(),
        [&feature = name](const metadata::FeatureRange& known) { return known.name == feature; });
    if (range == request.features.end() || !range->contains(level)) {
      return ApiError(
          ErrorCode::unsupported_version,
          fmt::format("the cluster is at {} {}, which the broker does not know", name, level));
    }
  }
  return {};
}

}  // namespace

Outcome<BrokerEpoch> Controller::register_broker(Time now, const Registration& request) {
  if (request.cluster_id != config_.cluster_id) {
    return ApiError(
        ErrorCode::inconsistent_cluster_id,
        fmt::format("this is cluster {}, not {}", config_.cluster_id, request.cluster_id));
  }
  if (request.broker_id < 0)
    return ApiError(ErrorCode::invalid_registration, "a broker's id is not negative");
  TRY(check_directories(image_, request));
  TRY(check_features(image_, request));

  notice_time(now);
  const BrokerRecord* known = image_.broker(request.broker_id);
  const bool again = known != nullptr && known->incarnation == request.incarnation;
  // Only one process can lock a directory, so a later process with the same directory proves that
  // the earlier process is dead. But a request from the earlier process may still arrive
  // afterwards. If a clock has been set back, these two cases look the same, and the session
  // decides.
  const bool succeeds = known != nullptr && known->directories == request.directories &&
                        request.incarnation > known->incarnation;
  // A copy of the directory has its own lock. So a broker that sends heartbeats can only be
  // replaced by a process at the same address.
  const bool may_be_copy =
      succeeds && known->endpoints != request.endpoints && sessions_.applied(request.broker_id) > 0;
  const bool is_rival = !again && (!succeeds || may_be_copy) && known != nullptr;
  if (is_rival && sessions_.alive(request.broker_id, now)) {
    return ApiError(ErrorCode::duplicate_broker_registration,
                    fmt::format("another process is alive as broker {}", request.broker_id));
  }

  // Kafka accepts a new incarnation only after it has fenced the previous incarnation.
  if (!config_.fast_failover && !again && known != nullptr && !known->fenced)
    return ApiError(ErrorCode::duplicate_broker_registration,
                    fmt::format("broker {} has a session", request.broker_id));

  BrokerRecord record = again ? *known : BrokerRecord{};
  record.broker_id = request.broker_id;
  record.incarnation = request.incarnation;
  record.endpoints = request.endpoints;
  record.rack = request.rack;
  record.directories = request.directories;
  record.features = request.features;
  if (again) {  // The response was lost, or the broker's address has changed.
    if (!(record == *known)) decide(record);
    return record.broker_epoch;
  }

  const std::optional<BrokerRecord> before =
      known == nullptr ? std::nullopt : std::optional(*known);
  record.broker_epoch = image_.applied();
  record.fenced = true;
  // Known bug: the new incarnation continues in the leader epochs of the old incarnation.
  if (bug(bugs::epoch_led_twice) && before.has_value() && before->active()) record.fenced = false;
  decide(record);
  reachable(probes::broker_registers, request.broker_id);
  sessions_.end(request.broker_id);
  sessions_.touch(request.broker_id, now, 0);
  shut_downs_.erase(request.broker_id);

  change_partitions(
      [&](const PartitionRecord& partition) {
        return contains(partition.isr, record.broker_id) ||
               contains(partition.elr, record.broker_id) ||
               contains(partition.last_known_elr, record.broker_id);
      },
      [&](const PartitionRecord& partition) {
        PartitionChange change;
        // The broker was unregistered, so its earlier directories are unknown.
        if (!before.has_value()) {
          change.lost_data = {record.broker_id};
          change.ask_all = true;
        } else if (before->directories != request.directories) {
          reachable(probes::eligible_disk_lost);
          change.lost_disk = {record.broker_id};
        } else if (may_have_lost_data(request, *before, partition)) {
          change.lost_data = {record.broker_id};
        }
        return change;
      });
  return record.broker_epoch;
}

// An interrupted write loses no acknowledged record, but damage at the end of a log can look like
// an interrupted write. The difference matters only if another replica could have the records.
bool Controller::may_have_lost_data(const Registration& request, const BrokerRecord& before,
                                    const PartitionRecord& partition) const {
  const TopicIdPartition id{partition.topic_id, partition.partition};
  if (std::find(request.damaged.begin(), request.damaged.end(), id) != request.damaged.end())
    return true;
  const bool is_torn =
      request.all_torn || std::ranges::find(request.torn, id) != request.torn.end();
  if (is_torn && partition.replicas.size() > 1) return true;
  const bool clean = request.previous_epoch == before.broker_epoch;
  const bool acknowledges_unsynced = flush_messages(partition.topic_id, request.broker_id) > 1;
  return acknowledges_unsynced && !clean;
}

Outcome<> Controller::unregister_broker(BrokerId broker) {
  const BrokerRecord* known = image_.broker(broker);
  if (known == nullptr) {
    return ApiError(ErrorCode::broker_id_not_registered,
                    fmt::format("broker {} is not registered", broker));
  }
  if (!known->fenced)
    return ApiError(ErrorCode::invalid_request, fmt::format("broker {} is alive", broker));

  // A later broker with this id must not inherit the cordon.
  const std::string name = std::to_string(broker);
  if (image_.config(metadata::ConfigScope::broker, name).contains(cordoned_key))
    decide(metadata::ConfigRecord{metadata::ConfigScope::broker, name, std::string(cordoned_key),
                                  std::nullopt});
  reported_cordoned_.erase(broker);
  decide(metadata::RemoveBrokerRecord{broker});
  sessions_.end(broker);
  return {};
}

}  // namespace faultline::controller
