#include "broker/protocol/batch_cost.h"

#include <algorithm>

#include "broker/protocol/record.h"

namespace faultline::protocol {
namespace {

/// The times for one byte of decompressed text.
struct CodecCost {
  Duration decompress;
  Duration compress;
};

CodecCost cost_of_codec(Codec codec) {
  switch (codec) {
    case Codec::gzip: return {4ns, 30ns};
    case Codec::zstd: return {3ns, 5ns};
    case Codec::snappy:
    case Codec::lz4: return {1ns, 2ns};
    default: return {};
  }
}

}  // namespace

std::size_t likely_plain_bytes(const BatchView& batch) {
  constexpr std::size_t usual_ratio = 4;
  return batch.size() * (batch.codec() == Codec::none ? 1 : usual_ratio);
}

Duration time_to_check(const BatchView& batch, std::size_t plain_bytes, Codec stored_as) {
  constexpr std::int64_t checksum_bytes_per_ns = 16;
  constexpr Duration time_per_record = 10ns;
  const auto bytes = static_cast<std::int64_t>(plain_bytes);
  const std::int64_t records = std::clamp<std::int64_t>(
      batch.count(), 0, static_cast<std::int64_t>(plain_bytes / record_bytes_min));
  const Duration compress =
      stored_as == batch.codec() ? Duration() : cost_of_codec(stored_as).compress;
  return Duration(static_cast<std::int64_t>(batch.size()) / checksum_bytes_per_ns) +
         time_per_record * records + (cost_of_codec(batch.codec()).decompress + compress) * bytes;
}

Duration time_to_read(const BatchView& batch) {
  constexpr std::size_t plain_bytes_min = 256 << 10;
  const std::size_t at_least = batch.codec() == Codec::none ? 0 : plain_bytes_min;
  return time_to_check(batch, std::max(likely_plain_bytes(batch), at_least), batch.codec());
}

}  // namespace faultline::protocol
