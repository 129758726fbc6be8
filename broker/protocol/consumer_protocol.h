// Defines the opaque bytes of JoinGroup and SyncGroup for classic groups of the type "consumer".
// The bytes hold a 16-bit version followed by the fields. Later versions only add fields at the
// end, so they can be read as the latest known version.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "broker/protocol/api.h"

namespace faultline::protocol {

inline constexpr std::string_view consumer_protocol_type = "consumer";
inline constexpr Version consumer_protocol_version = 3;

struct ConsumerProtocolTopic {
  std::string topic;
  std::vector<std::int32_t> partitions;

  bool operator==(const ConsumerProtocolTopic&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topic", &Self::topic), field("partitions", &Self::partitions));
  }
};

struct ConsumerProtocolSubscription {
  Version version = consumer_protocol_version;
  std::vector<std::string> topics;
  std::optional<Blob> user_data;
  std::vector<ConsumerProtocolTopic> owned_partitions;
  std::int32_t generation_id = -1;
  std::optional<std::string> rack_id;

  bool operator==(const ConsumerProtocolSubscription&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topics", &Self::topics), field("user_data", &Self::user_data),
                      field("owned_partitions", &Self::owned_partitions, since(1)),
                      field("generation_id", &Self::generation_id, since(2)),
                      field("rack_id", &Self::rack_id, since(3)));
  }
};

struct ConsumerProtocolAssignment {
  Version version = consumer_protocol_version;
  std::vector<ConsumerProtocolTopic> assigned_partitions;
  std::optional<Blob> user_data;

  bool operator==(const ConsumerProtocolAssignment&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("assigned_partitions", &Self::assigned_partitions),
                      field("user_data", &Self::user_data));
  }
};

/// Errors: truncated, malformed, too_large (more than 100,000 topics and partitions).
Result<ConsumerProtocolSubscription> decode_subscription(Bytes bytes);
/// Empty input decodes as an empty assignment. Errors: as decode_subscription().
Result<ConsumerProtocolAssignment> decode_assignment(Bytes bytes);

Blob encode_subscription(const ConsumerProtocolSubscription& subscription);
Blob encode_assignment(const ConsumerProtocolAssignment& assignment);

}  // namespace faultline::protocol
