// The controller's requests and responses as plain values. Handlers convert the messages of the wire.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/metadata/records.h"

namespace faultline::controller {

using metadata::BrokerEpoch;
using metadata::BrokerId;

struct Registration {
  BrokerId broker_id = metadata::no_broker;
  std::string cluster_id;
  Uuid incarnation;
  std::vector<metadata::Endpoint> endpoints;
  std::optional<std::string> rack;
  std::vector<Uuid> directories;
  std::vector<metadata::FeatureRange> features;
  /// The epoch of the previous incarnation, if it was shut down in order: it has synced everything, and then noted its epoch.
  BrokerEpoch previous_epoch = metadata::no_broker_epoch;
  /// Logs that may lack acknowledged records: they cannot be opened, a sync has failed, or they end below their noted watermark.
  std::vector<TopicIdPartition> damaged;
  /// Logs of which recovery has cut off an end that looked like an interrupted write. Damage can look the same.
  std::vector<TopicIdPartition> torn{};
  /// The broker has lost the record of how long its logs were, so any of them may have lost its end, or be gone.
  bool all_torn = false;
};

/// The last controller, as the present one has followed it.
struct LastController {
  BrokerId node = metadata::no_broker;  // of its process, which may be a broker as well
  Time heard;
};

struct Heartbeat {
  BrokerId broker_id = metadata::no_broker;
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;
  std::int64_t applied = 0;  // metadata records that the broker has replayed
  bool wants_fence = false;
  bool wants_shut_down = false;
};

struct HeartbeatResult {
  bool caught_up = false;  // has replayed its own registration
  bool fenced = true;
  bool may_shut_down = false;
  /// Partitions of which no replica is known to have all records: the broker has to report the ends of its logs.
  std::vector<TopicIdPartition> log_ends_wanted;
};

/// The end of a log, for the choice of the longest one.
struct LogEnd {
  std::int32_t leader_epoch = -1;  // of its last batch
  std::int64_t offset = 0;         // -1: there is no log that could be opened

  auto operator<=>(const LogEnd&) const = default;
};

inline constexpr LogEnd no_log{.offset = -1};

/// What a replica says of its log while the partition has no leader.
struct LogState {
  LogEnd end;
  bool torn = false;                   // see Registration::torn
  std::optional<LogEnd> former_end{};  // only of a log that is closed because it is damaged, or was cut or dropped for that
};

struct LogEndReport {
  BrokerId broker_id = metadata::no_broker;
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;
  TopicIdPartition partition;
  LogState log;
};

struct IsrMember {
  BrokerId broker_id = metadata::no_broker;
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;  // of the incarnation that caught up
};

struct AlterPartition {
  BrokerId leader = metadata::no_broker;
  BrokerEpoch leader_broker_epoch = metadata::no_broker_epoch;
  TopicIdPartition partition;
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;  // that the leader knows: compare and set
  std::vector<IsrMember> isr;
  bool recovering = false;
};

/// Which way a feature's level may go.
enum class LevelChange : std::uint8_t { up, down };

struct FeatureUpdate {
  std::string name;
  std::int16_t level = 0;  // 0: off
  LevelChange allowed = LevelChange::up;
};

struct ConfigEdit {
  std::string key;
  std::optional<std::string> value;  // nothing: back to the default
};

struct NewTopic {
  std::string name;
  std::int32_t partitions = -1;                   // -1: the default
  std::int32_t replication = -1;                  // -1: the default
  std::vector<std::vector<BrokerId>> assignment;  // instead of both
  std::vector<ConfigEdit> config;
};

struct CreatedTopic {
  Uuid id;
  std::int32_t partitions = 0;
  std::int32_t replication = 0;
};

struct ProducerIdBlock {
  std::int64_t first = 0;
  std::int32_t count = 0;
};

}  // namespace faultline::controller
