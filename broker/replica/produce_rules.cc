#include "broker/replica/produce_rules.h"

#include <optional>
#include <string>
#include <string_view>

namespace faultline {
namespace {

// Clients that know zstd use this version of Produce or a later one (KIP-110).
constexpr codec::Version zstd_since = 7;

std::optional<protocol::Codec> codec_of(std::string_view compression_type) {
  using protocol::Codec;
  if (compression_type == "producer") return std::nullopt;
  for (const Codec candidate : {Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
    if (compression_type == to_string(candidate)) return candidate;
  }
  return Codec::none;
}

/// Whether `later` - `earlier` > `limit`, for any timestamps. The greatest limit is none.
bool too_far_apart(std::int64_t earlier, std::int64_t later, std::int64_t limit) {
  const std::uint64_t distance = static_cast<std::uint64_t>(later) - static_cast<std::uint64_t>(earlier);
  return limit != INT64_MAX && later > earlier && distance > static_cast<std::uint64_t>(limit);
}

Refusal bad_timestamp(std::int64_t timestamp, std::int64_t now_ms, const std::string& key) {
  return Refusal(ErrorCode::invalid_timestamp, "timestamp " + std::to_string(timestamp) + " is further from the broker's time " +
                                                   std::to_string(now_ms) + " than " + key + " allows");
}

}  // namespace

protocol::ProduceRules produce_rules_of(const TopicConfig& config, codec::Version produce_version) {
  return {.batch_bytes_max = static_cast<std::size_t>(config.max_message_bytes),
          .stored_as = codec_of(config.compression_type),
          .compressed_record_bytes_max = static_cast<std::size_t>(config.max_decompressed_message_bytes),
          .keys_required = config.compacts(),
          .zstd_allowed = produce_version >= zstd_since};
}

Outcome<> check_new_batch(const TopicConfig& config, const protocol::ProducedBatch& produced, std::int64_t now_ms) {
  if (produced.batch.size() > static_cast<std::size_t>(config.segment_bytes)) {
    return Refusal(ErrorCode::record_list_too_large, "batch of " + std::to_string(produced.batch.size()) +
                                                         " bytes, and segment.bytes is " + std::to_string(config.segment_bytes));
  }
  if (config.message_timestamp_type == "LogAppendTime") return {};
  if (too_far_apart(now_ms, produced.max_timestamp, config.message_timestamp_after_max_ms)) {
    return bad_timestamp(produced.max_timestamp, now_ms, "message.timestamp.after.max.ms");
  }
  if (too_far_apart(produced.min_timestamp, now_ms, config.message_timestamp_before_max_ms)) {
    return bad_timestamp(produced.min_timestamp, now_ms, "message.timestamp.before.max.ms");
  }
  return {};
}

}  // namespace faultline
