// Records as the user of a client sees them. Keys, values and headers are shared bytes. A
// consumer's record points into the buffer of its response or decompressed batch, and keeps that
// buffer alive.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/slice.h"
#include "base/topic_partition.h"
#include "base/uuid.h"
#include "broker/protocol/record.h"

namespace faultline::client {

using Header = protocol::RecordHeader;

struct ProducerRecord {
  std::string topic;
  /// If the partition is absent, it is derived from the key. Without a key, the producer chooses a
  /// partition.
  std::optional<std::int32_t> partition;
  std::optional<Slice> key;
  std::optional<Slice> value;
  std::vector<Header> headers;
  std::optional<std::int64_t> timestamp_ms;  // The default is the node's wall-clock time.
};

struct ConsumerRecord {
  TopicPartition partition;
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = -1;
  /// Whether the broker, rather than the producer, set the timestamp.
  bool timestamp_is_append_time = false;
  std::int32_t leader_epoch = -1;  // The epoch of the leader that appended the record.
  std::optional<Slice> key;
  std::optional<Slice> value;
  std::vector<Header> headers;
  /// The record's producer and sequence number, taken from its batch. They are -1 if the producer
  /// was not idempotent.
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t sequence = -1;
  /// The id of the topic that the record was read from. Another topic with the same name has a
  /// different id. Zero if the broker does not support ids.
  Uuid topic_id;
};

/// Returns the bytes as text, or an empty string if they are absent.
inline std::string_view text_of(const std::optional<Slice>& bytes) {
  return bytes.has_value() ? as_text(bytes->bytes()) : std::string_view();
}

}  // namespace faultline::client
