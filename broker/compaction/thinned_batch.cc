#include "broker/compaction/thinned_batch.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.h"
#include "base/crc32c.h"
#include "codec/encoder.h"
#include "codec/varint.h"

namespace faultline::compaction {
namespace {

using protocol::batch_header_bytes;

constexpr std::size_t length_at = 8;
constexpr std::size_t leader_epoch_at = 12;
constexpr std::size_t magic_at = 16;
constexpr std::size_t crc_at = 17;
constexpr std::size_t attributes_at = 21;
constexpr std::size_t last_offset_delta_at = 23;
constexpr std::size_t base_timestamp_at = 27;
constexpr std::size_t max_timestamp_at = 35;
constexpr std::size_t count_at = 57;
constexpr unsigned codec_bits = 7;

/// The fields of a header that depend on the records.
struct Contents {
  unsigned attributes = 0;
  std::int64_t base_timestamp = protocol::no_timestamp;
  std::int64_t max_timestamp = protocol::no_timestamp;
  std::int32_t count = 0;
};

/// Builds a batch from a copy of `header` and the encoded records in `stored`, with a new length
/// and checksum.
BatchView assemble(Bytes header, const Contents& contents, Bytes stored) {
  Buffer buffer(batch_header_bytes + stored.size());
  std::uint8_t* const at = buffer.data();
  std::copy(stored.begin(), stored.end(), std::copy_n(header.data(), batch_header_bytes, at));

  store_be(at + length_at, static_cast<std::int32_t>(buffer.size() - protocol::batch_prefix_bytes));
  store_be(at + attributes_at, static_cast<std::uint16_t>(contents.attributes));
  store_be(at + base_timestamp_at, contents.base_timestamp);
  store_be(at + max_timestamp_at, contents.max_timestamp);
  store_be(at + count_at, contents.count);
  store_be(at + crc_at, crc32c(Bytes(at, buffer.size()).subspan(attributes_at)));
  return BatchView::parse(std::move(buffer).freeze()).value();
}

/// Sets or clears the delete horizon flag. The purged flag can be set, but is never cleared.
unsigned with_compaction_flags(unsigned attributes, bool has_horizon, bool purged) {
  return (attributes & ~protocol::delete_horizon_bit) |
         (has_horizon ? protocol::delete_horizon_bit : 0) | (purged ? protocol::purged_bit : 0);
}

void write_record(codec::Encoder& out, const protocol::RawRecord& record) {
  const auto varint = [&](std::int64_t value) {
    std::array<std::uint8_t, codec::varint_bytes_max> scratch;
    out.bytes(Bytes(scratch.data(), codec::write_varint(scratch.data(), value)));
  };

  const Bytes key = record.key.value_or(Bytes());
  const Bytes value = record.value.value_or(Bytes());
  const std::int64_t key_length = record.key ? std::ssize(key) : -1;
  const std::int64_t value_length = record.value ? std::ssize(value) : -1;
  const std::array<std::int64_t, 5> numbers{record.timestamp_delta, record.offset_delta, key_length,
                                            value_length, record.header_count};
  std::size_t length = 1 + key.size() + value.size() + record.headers.size();
  for (const std::int64_t number : numbers) length += codec::varint_bytes(number);

  varint(static_cast<std::int64_t>(length));
  out.integer(std::int8_t{0});  // attributes
  varint(record.timestamp_delta);
  varint(record.offset_delta);
  varint(key_length);
  out.bytes(key);
  varint(value_length);
  out.bytes(value);
  varint(record.header_count);
  out.bytes(record.headers);
}

}  // namespace

std::optional<std::int64_t> delete_horizon_of(const BatchView& batch) {
  return batch.has_delete_horizon() ? std::optional(batch.base_timestamp()) : std::nullopt;
}

BatchView filler(std::int64_t base_offset, std::int64_t next_offset, std::int32_t leader_epoch,
                 bool purged) {
  std::array<std::uint8_t, batch_header_bytes> header;
  header.fill(0xff);  // This sets the producer id, the producer epoch and the sequence to -1.
  store_be(header.data(), base_offset);
  store_be(header.data() + leader_epoch_at, leader_epoch);
  header[magic_at] = 2;
  store_be(header.data() + last_offset_delta_at,
           static_cast<std::int32_t>(next_offset - base_offset - 1));
  return assemble(
      header,
      {.attributes = with_compaction_flags(/*attributes=*/0, /*has_horizon=*/false, purged)}, {});
}

BatchView clipped(const BatchView& batch, std::int64_t begin, std::int64_t end) {
  begin = std::max(begin, batch.base_offset());
  end = std::min(end, batch.next_offset());
  return is_filler(batch) && begin < end
             ? filler(begin, end, batch.partition_leader_epoch(), batch.is_purged())
             : batch;
}

std::optional<BatchView> joined(const BatchView& first, const BatchView& second) {
  if (!is_filler(first) || !is_filler(second)) return std::nullopt;
  // Followers learn from the batches where a leader epoch begins.
  if (first.partition_leader_epoch() != second.partition_leader_epoch()) return std::nullopt;
  // The purged flag must not spread to later offsets. A follower that lacks only those offsets has
  // not missed a purged record.
  if (first.is_purged() && !second.is_purged()) return std::nullopt;
  if (second.next_offset() - first.base_offset() > INT32_MAX) return std::nullopt;
  return filler(first.base_offset(), second.next_offset(), first.partition_leader_epoch(),
                second.is_purged());
}

// The maximum timestamp is kept, because with LogAppendTime it is part of the response to a
// duplicate batch.
BatchView emptied(const BatchView& batch, bool purged) {
  const unsigned attributes =
      with_compaction_flags(batch.attributes() & ~codec_bits, false, purged);
  return assemble(batch.bytes(), {.attributes = attributes, .max_timestamp = batch.max_timestamp()},
                  {});
}

Result<BatchView> thinned(const BatchView& batch, protocol::RecordIterator records,
                          const Thinning& thinning) {
  Contents contents{
      .attributes = with_compaction_flags(batch.attributes(),
                                          thinning.delete_horizon_ms.has_value(), thinning.purged),
      .max_timestamp = INT64_MIN};
  codec::Encoder out(batch.size());

  protocol::RawRecord record;
  for (const bool keep : thinning.keeps) {
    TRY(records.next(record));
    if (!keep) continue;

    const std::int64_t timestamp = records.timestamp_of(record);
    if (contents.count++ == 0)
      contents.base_timestamp = thinning.delete_horizon_ms.value_or(timestamp);
    contents.max_timestamp = std::max(contents.max_timestamp, timestamp);
    // The subtraction is unsigned, so that extreme timestamps wrap around instead of overflowing.
    record.timestamp_delta =
        static_cast<std::int64_t>(static_cast<std::uint64_t>(timestamp) -
                                  static_cast<std::uint64_t>(contents.base_timestamp));
    write_record(out, record);
  }

  ENSURE(contents.count > 0);
  Slice stored = concatenate(std::move(out).finish());
  if (batch.codec() != protocol::Codec::none) stored = TRY(compress(batch.codec(), stored));
  return assemble(batch.bytes(), contents, stored);
}

}  // namespace faultline::compaction
