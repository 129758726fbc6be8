#include "broker/protocol/client_batches.h"

#include <algorithm>
#include <array>
#include <utility>

#include "broker/protocol/record.h"
#include "broker/protocol/record_batch.h"
#include "codec/varint.h"

namespace faultline::protocol {
namespace {

BatchView without_record_headers(const BatchView& marker) {
  const Slice stored = marker.records();
  Bytes rest = stored.bytes();
  RawRecord record;
  if (marker.count() != 1 || !read_raw_record(rest, record) || record.header_count == 0)
    return marker;

  // A record consists of its length, its fields, its header count and its headers.
  std::int64_t length = 0;
  const std::uint8_t* fields =
      codec::read_varint(stored.data(), stored.data() + stored.size(), length);
  const std::uint8_t* fields_end = record.headers.data() - codec::varint_bytes(record.header_count);

  std::array<std::uint8_t, codec::varint_bytes_max> new_length{};
  Blob bare(new_length.data(),
            new_length.data() + codec::write_varint(new_length.data(), fields_end - fields + 1));
  bare.insert(bare.end(), fields, fields_end);
  bare.push_back(0);
  return marker.with_records(Codec::none, bare);
}

bool may_differ_for_clients(const Slice& stored) {
  const Result<BatchView> batch = BatchView::parse(stored);
  return batch && (batch->is_control() || batch->is_purged());
}

}  // namespace

codec::Records as_clients_see(codec::Records stored) {
  if (std::ranges::none_of(stored.parts(), may_differ_for_clients)) return stored;
  codec::Records seen;
  for (const Slice& part : stored.parts()) {
    // A corrupt batch is passed on unchanged, because a new checksum would hide the damage.
    if (!may_differ_for_clients(part) || !BatchView::parse(part)->crc_matches()) {
      seen.append(part);
      continue;
    }
    BatchView batch = BatchView::parse(part).value();
    if (batch.is_control()) batch = without_record_headers(batch);
    if (batch.is_purged()) seen.append(batch.header_without(purged_bit));
    seen.append(batch.is_purged() ? batch.records() : batch.bytes());
  }
  return seen;
}

}  // namespace faultline::protocol
