#include "harness/systems/kafka/clients/record_stamps.h"

#include <algorithm>
#include <cstddef>

namespace faultline::harness {

void RecordStamps::note_timestamp(std::int64_t number, const std::string& topic, WallTime stamped,
                                  Time now) {
  if (!wall_at_zero_) return;
  const Duration lag = *wall_at_zero_ + now.time_since_epoch() - stamped;
  if (lag <= 0s) return;
  lags_[number] = lag;
  topic_lags_[topic] = std::max(topic_lags_[topic], lag);
  longest_lag_ = std::max(longest_lag_, lag);
}

// In the worst case a record has a batch to itself, and its codec makes it larger.
void RecordStamps::note_size(std::int64_t number, const client::ProducerRecord& record,
                             bool is_compressed) {
  constexpr std::size_t batch_header_bytes = 61;
  constexpr std::size_t varint_bytes = 16;
  constexpr std::size_t codec_frame_bytes = 64;
  std::size_t bytes =
      varint_bytes + client::text_of(record.key).size() + client::text_of(record.value).size();
  for (const auto& header : record.headers)
    bytes += 2 + header.key.size() + client::text_of(header.value).size();
  if (is_compressed) bytes += bytes / 6 + codec_frame_bytes;
  bytes_[number] = static_cast<std::int32_t>(batch_header_bytes + bytes);
}

std::optional<std::int32_t> RecordStamps::bytes_of(std::int64_t number) const {
  const auto found = bytes_.find(number);
  return found == bytes_.end() ? std::nullopt : std::optional(found->second);
}

Duration RecordStamps::lag_of(std::int64_t number) const {
  const auto found = lags_.find(number);
  return found == lags_.end() ? Duration{} : found->second;
}

Duration RecordStamps::longest_lag(const std::string& topic) const {
  const auto found = topic_lags_.find(topic);
  return found == topic_lags_.end() ? Duration{} : found->second;
}

}  // namespace faultline::harness
