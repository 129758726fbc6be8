#include "harness/systems/broker/explain/record_text.h"

#include <fmt/format.h>

#include <optional>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "broker/protocol/marker.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"

namespace faultline::harness {
namespace {

constexpr std::size_t quoted_bytes_max = 60;
// Any eight bytes are a valid payload. Those of another program would give a far larger number.
constexpr std::uint32_t senders_max = 1 << 20;

std::string quoted_bytes(const Slice& bytes) {
  const std::string_view text = as_text(bytes.bytes());
  if (text.size() <= quoted_bytes_max) return fmt::format("{:?}", text);
  return fmt::format("{:?}… ({} bytes, hash {:016x})", text.substr(0, quoted_bytes_max),
                     text.size(), hash_text(text));
}

std::string numbers_text(std::string_view noun, std::int64_t first, std::int64_t last) {
  return first == last ? fmt::format("{} {}", noun, first)
                       : fmt::format("{}s {}–{}", noun, first, last);
}

std::string content_text(const protocol::BatchView& batch, const checkers::Names& names) {
  if (const auto marker = protocol::read_marker(batch))
    return marker->commit ? "a commit marker" : "an abort marker";
  const Result<std::vector<protocol::Record>> records = protocol::read_records(batch);
  if (!records) return "unreadable records: " + to_string(records.error());

  std::vector<std::string> texts;
  for (const protocol::Record& record : *records) {
    texts.push_back(value_text(record, names));
    if (record.key) texts.back() += " with key " + quoted_bytes(*record.key);
  }
  return texts.empty() ? "no records" : fmt::format("{}", fmt::join(texts, ", "));
}

std::string batch_line(const protocol::BatchView& batch, bool has_offsets,
                       const checkers::Names& names) {
  std::vector<std::string> facts;
  if (has_offsets) {
    facts.push_back(numbers_text("offset", batch.base_offset(), batch.last_offset()));
    facts.push_back(fmt::format("leader epoch {}", batch.partition_leader_epoch()));
  }
  if (batch.has_producer_id()) {
    facts.push_back(fmt::format("producer id {}, producer epoch {}", batch.producer_id(),
                                batch.producer_epoch()));
    if (batch.base_sequence() >= 0)
      facts.push_back(numbers_text("sequence", batch.base_sequence(), batch.last_sequence()));
  } else {
    facts.emplace_back("no producer id");
  }
  if (batch.is_transactional()) facts.emplace_back("transactional");
  return fmt::format("{}: {}", fmt::join(facts, ", "), content_text(batch, names));
}

}  // namespace

std::string value_text(const protocol::Record& record, const checkers::Names& names) {
  // A tombstone of our workloads has its number in its last header.
  const std::optional<Slice>& payload =
      record.value || record.headers.empty() ? record.value : record.headers.back().value;
  const std::optional<std::int64_t> number =
      payload ? read_payload(payload->bytes()) : std::nullopt;
  if (number && *number >= record_number(0, 0) && *number < record_number(senders_max, 0))
    return names.value(*number);
  return record.value ? quoted_bytes(*record.value) : "null";
}

std::string batches_text(const codec::Records& records, const std::string& label, bool has_offsets,
                         const checkers::Names& names) {
  if (records.empty()) return "";
  std::string text;
  protocol::BatchIterator batches(records.joined());
  for (auto batch = batches.next(); batch && *batch; batch = batches.next())
    text += fmt::format("{}, {}\n", label, batch_line(**batch, has_offsets, names));
  if (!batches.rest().empty())
    text += fmt::format("{}, {} bytes that are no whole batch\n", label, batches.rest().size());
  return text;
}

}  // namespace faultline::harness
