#include "broker/protocol/marker.h"

#include <array>
#include <utility>
#include <vector>

#include "base/endian.h"
#include "broker/protocol/batch_builder.h"
#include "broker/protocol/record.h"

namespace faultline::protocol {
namespace {

// The key and the value each begin with a version, which is 0.
constexpr std::size_t marker_version_bytes = 2;
constexpr std::size_t marker_key_bytes = 4;
constexpr std::size_t marker_value_bytes = 6;
constexpr std::int16_t abort_type = 0;
constexpr std::int16_t commit_type = 1;

}  // namespace

BatchView marker_batch(std::int64_t producer_id, std::int16_t producer_epoch,
                       const MarkerRecord& marker, std::int64_t now_ms) {
  std::array<std::uint8_t, marker_key_bytes> key{};
  store_be(key.data() + marker_version_bytes, marker.commit ? commit_type : abort_type);
  std::array<std::uint8_t, marker_value_bytes> value{};
  store_be(value.data() + marker_version_bytes, marker.coordinator_epoch);

  std::vector<RecordHeader> headers;
  if (marker.decision_offset >= 0) {
    std::array<std::uint8_t, sizeof marker.decision_offset> decision{};
    store_be(decision.data(), marker.decision_offset);
    headers.push_back({"decision", Slice::copy_of(Bytes(decision))});
  }

  BatchBuilder builder({.producer_id = producer_id,
                        .producer_epoch = producer_epoch,
                        .transactional = true,
                        .control = true});
  builder.append(now_ms, Bytes(key), Bytes(value), headers);
  return BatchView::parse(std::move(builder).build().value()).value();
}

std::optional<MarkerRecord> read_marker_record(Bytes records) {
  RawRecord record;
  if (!read_raw_record(records, record) || !record.key || !record.value) return std::nullopt;
  if (record.key->size() < marker_key_bytes || record.value->size() < marker_value_bytes)
    return std::nullopt;
  const auto type = load_be<std::int16_t>(record.key->data() + marker_version_bytes);
  if (type != abort_type && type != commit_type) return std::nullopt;

  MarkerRecord marker{type == commit_type,
                      load_be<std::int32_t>(record.value->data() + marker_version_bytes)};
  RawHeader header;
  if (read_raw_header(record.headers, header) && header.value &&
      header.value->size() == sizeof marker.decision_offset) {
    marker.decision_offset = load_be<std::int64_t>(header.value->data());
  }
  return marker;
}

}  // namespace faultline::protocol
