// The settings that can be overridden for a single group (resource type GROUP). The default of the
// group setting NAME is the broker setting "group.NAME".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/config/config_table.h"
#include "broker/metadata/image.h"

namespace faultline {

struct GroupConfig {
  std::int32_t session_timeout_ms = 0;
  std::int32_t heartbeat_interval_ms = 0;
  // The settings that have no effect share these members. Only the types of their values are
  // checked.
  bool unused_flag = false;
  std::int32_t unused_number = 0;
  std::int64_t unused_wide = 0;
  std::string unused_text = {};
};

const ConfigTable<GroupConfig>& group_config_table();

/// Returns the defaults of `broker` with `overrides` applied.
/// Errors: invalid_argument, also if a session would expire between two heartbeats.
Result<GroupConfig> group_config_of(const BrokerConfig& broker,
                                    const metadata::ConfigValues& overrides);

/// Returns the broker's defaults with the group's overrides applied. If the result would be
/// invalid, the overrides are ignored.
GroupConfig effective_group_config(const BrokerConfig& broker, const metadata::ClusterImage& image,
                                   std::string_view group_id);

}  // namespace faultline
