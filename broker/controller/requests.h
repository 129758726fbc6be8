// The controller's requests and responses as plain values. Handlers convert them to and from wire
// messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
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
  /// The epoch of the previous incarnation, if it shut down cleanly: it synced everything, and then
  /// recorded its epoch.
  BrokerEpoch previous_epoch = metadata::no_broker_epoch;
  /// Logs that may lack acknowledged records: they cannot be opened, a sync has failed, or they end
  /// below their noted watermark.
  std::vector<TopicIdPartition> damaged;
  /// Logs that recovery truncated because their tail looked like an interrupted write. Damage can
  /// look the same.
  std::vector<TopicIdPartition> torn{};
  /// The broker has lost the record of how long its logs were, so any of them may have lost its
  /// end, or be gone.
  bool all_torn = false;
};

/// What the current controller observed of the previous controller while following it.
struct LastController {
  /// The node id of the controller's process, which may also be a broker.
  BrokerId node = metadata::no_broker;
  Time heard;
};

/// The broker setting that keeps new replicas away from data directories (KIP-1066).
inline constexpr std::string_view cordoned_key = "cordoned.log.dirs";

struct Heartbeat {
  BrokerId broker_id = metadata::no_broker;
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;
  std::int64_t applied = 0;  // The number of metadata records that the broker has replayed.
  bool wants_fence = false;
  bool wants_shut_down = false;
  bool is_cordoned = false;  // Whether the broker reports that all its directories are cordoned.
};

struct HeartbeatResult {
  bool caught_up = false;  // Whether the broker has replayed its own registration.
  bool fenced = true;
  bool may_shut_down = false;
  /// The partitions whose log ends the broker must report, because no replica is known to have all
  /// records.
  std::vector<TopicIdPartition> log_ends_wanted;
};

/// The end of a log, which is used to choose the longest log.
struct LogEnd {
  std::int32_t leader_epoch = -1;  // The epoch of the log's last batch.
  std::int64_t offset = 0;         // The offset is -1 if no log could be opened.

  auto operator<=>(const LogEnd&) const = default;
};

inline constexpr LogEnd no_log{.offset = -1};

/// What a replica reports about its log while the partition has no leader.
struct LogState {
  LogEnd end;
  bool torn = false;  // See Registration::torn.
  /// The log's former end. It is set only if the log was closed, truncated or dropped because of
  /// damage.
  std::optional<LogEnd> former_end{};
};

struct LogEndReport {
  BrokerId broker_id = metadata::no_broker;
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;
  TopicIdPartition partition;
  LogState log;
};

struct IsrMember {
  BrokerId broker_id = metadata::no_broker;
  /// The epoch of the incarnation that caught up.
  BrokerEpoch broker_epoch = metadata::no_broker_epoch;
};

struct AlterPartition {
  BrokerId leader = metadata::no_broker;
  BrokerEpoch leader_broker_epoch = metadata::no_broker_epoch;
  TopicIdPartition partition;
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;  // The epoch that the leader knows, for compare-and-set.
  std::vector<IsrMember> isr;
  bool recovering = false;
};

/// The direction in which a feature's level may change.
enum class LevelChange : std::uint8_t { up, down };

struct FeatureUpdate {
  std::string name;
  std::int16_t level = 0;  // Level 0 disables the feature.
  LevelChange allowed = LevelChange::up;
};

struct ConfigEdit {
  std::string key;
  std::optional<std::string> value;  // An absent value restores the default.
};

struct NewTopic {
  std::string name;
  std::int32_t partitions = -1;   // The value -1 selects the default.
  std::int32_t replication = -1;  // The value -1 selects the default.
  /// The replicas of each partition, as an alternative to `partitions` and `replication`.
  std::vector<std::vector<BrokerId>> assignment;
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
