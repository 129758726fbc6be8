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

/// Returns `time_ms` + `distance_ms`, saturating on overflow. A distance of plus or minus INT64_MAX
/// means "no limit" and also saturates.
std::int64_t bound_of(std::int64_t time_ms, std::int64_t distance_ms) {
  std::int64_t sum = 0;
  const bool unlimited = distance_ms == INT64_MAX || distance_ms == -INT64_MAX ||
                         __builtin_add_overflow(time_ms, distance_ms, &sum);
  if (!unlimited) return sum;
  return distance_ms > 0 ? INT64_MAX : INT64_MIN;
}

}  // namespace

protocol::ProduceRules produce_rules_of(const TopicConfig& config, codec::Version produce_version,
                                        std::int64_t now_ms) {
  const bool stamps = config.message_timestamp_type == "LogAppendTime";
  return {
      .batch_bytes_max = static_cast<std::size_t>(config.max_message_bytes),
      .stored_as = codec_of(config.compression_type),
      .compressed_record_bytes_max =
          static_cast<std::size_t>(config.max_decompressed_message_bytes),
      .keys_required = config.compacts(),
      .timestamp_min =
          stamps ? INT64_MIN : bound_of(now_ms, -config.message_timestamp_before_max_ms),
      .timestamp_max = stamps ? INT64_MAX : bound_of(now_ms, config.message_timestamp_after_max_ms),
      .zstd_allowed = produce_version >= zstd_since};
}

Outcome<> check_new_batch(const TopicConfig& config, const protocol::ProducedBatch& produced) {
  if (produced.batch.size() > static_cast<std::size_t>(config.segment_bytes)) {
    return ApiError(ErrorCode::record_list_too_large,
                    "batch of " + std::to_string(produced.batch.size()) +
                        " bytes, and segment.bytes is " + std::to_string(config.segment_bytes));
  }
  if (produced.rejection) return *produced.rejection;
  return {};
}

}  // namespace faultline
