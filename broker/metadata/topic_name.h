// Kafka's rules for topic names. They ensure that a partition's directory name is a valid file
// name.
#pragma once

#include <string_view>

#include "broker/protocol/outcome.h"

namespace faultline::metadata {

/// Errors: INVALID_TOPIC_EXCEPTION.
Outcome<> check_topic_name(std::string_view name);

/// The name that tools use for the metadata log. No topic may have this name.
inline constexpr std::string_view metadata_log_name = "__cluster_metadata";

inline constexpr std::string_view offsets_topic = "__consumer_offsets";
inline constexpr std::string_view transactions_topic = "__transaction_state";

/// Returns whether the topic belongs to a coordinator. Clients neither write nor delete the records
/// of such a topic.
constexpr bool is_internal_topic(std::string_view name) {
  return name == offsets_topic || name == transactions_topic || name == "__share_group_state";
}

}  // namespace faultline::metadata
