// Which names a topic may have. Kafka's rules: a partition's directory name must fit a file name.
#pragma once

#include <string_view>

#include "broker/protocol/outcome.h"

namespace faultline::metadata {

/// Errors: INVALID_TOPIC_EXCEPTION.
Outcome<> check_topic_name(std::string_view name);

/// The name under which tools know the metadata log. No topic may have it.
inline constexpr std::string_view metadata_log_name = "__cluster_metadata";

/// Whether the topic belongs to a coordinator. Clients neither write nor delete its records.
constexpr bool is_internal_topic(std::string_view name) {
  return name == "__consumer_offsets" || name == "__transaction_state" || name == "__share_group_state";
}

}  // namespace faultline::metadata
