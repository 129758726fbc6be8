// The settings that can be overridden for a single group (resource type GROUP). The default of the
// group setting NAME is the broker setting "group.NAME", if there is one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/config/config_table.h"
#include "broker/metadata/image.h"

namespace faultline {

struct GroupConfig {
  std::int32_t session_timeout_ms = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::int32_t share_record_lock_duration_ms = 0;
  std::int32_t share_delivery_count_limit = 0;
  std::int32_t share_partition_max_record_locks = 0;
  std::int32_t share_session_timeout_ms = 0;
  std::int32_t share_heartbeat_interval_ms = 0;
  std::int32_t share_assignment_interval_ms = 0;
  std::string share_auto_offset_reset = "latest";
  std::string share_isolation_level = "read_uncommitted";
  bool share_renew_acknowledge_enable = true;
  std::string errors_deadletterqueue_topic_name = {};
  bool errors_deadletterqueue_copy_record_enable = false;
  // The settings that have no effect share these members. Only the types of their values are
  // checked.
  bool unused_flag = false;
  std::int32_t unused_number = 0;
  std::int64_t unused_wide = 0;
  std::string unused_text = {};
};

const ConfigTable<GroupConfig>& group_config_table();

/// Returns the milliseconds of a share.auto.offset.reset such as "by_duration:P1DT2H3M4.5S"
/// (KIP-1106, ISO 8601), or nothing for any other text.
std::optional<std::int64_t> reset_duration_ms(std::string_view reset);

/// Returns the defaults of `broker` with `overrides` applied.
/// Errors: invalid_argument, also if a session would expire between two heartbeats, or if a
/// value is outside the bounds that the broker sets.
Result<GroupConfig> group_config_of(const BrokerConfig& broker,
                                    const metadata::ConfigValues& overrides);

/// Returns the broker's defaults with the group's overrides applied. They may have been checked by
/// a node with other settings. So a value is moved into this broker's bounds, and one that is
/// invalid is ignored.
GroupConfig effective_group_config(const BrokerConfig& broker, const metadata::ClusterImage& image,
                                   std::string_view group_id);

}  // namespace faultline
