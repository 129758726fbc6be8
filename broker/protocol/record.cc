#include "broker/protocol/record.h"

#include <string>

#include "broker/protocol/record_parser.h"

namespace faultline::protocol {
namespace {

Error malformed(std::int32_t record) {
  return Error(Errc::malformed, "record " + std::to_string(record));
}

}  // namespace

bool read_raw_record(Bytes& bytes, RawRecord& record) {
  return parse_record<codec::varint_bytes_max>(bytes, record);
}

bool read_raw_header(Bytes& bytes, RawHeader& header) {
  return parse_record_header<codec::varint_bytes_max>(bytes, header);
}

Result<RecordIterator> RecordIterator::open(const BatchView& batch,
                                            std::size_t decompressed_bytes_max) {
  if (batch.codec() == Codec::none) return RecordIterator(batch, batch.records());
  return RecordIterator(batch,
                        TRY(decompress(batch.codec(), batch.records(), decompressed_bytes_max)));
}

Result<bool> RecordIterator::next(RawRecord& record) {
  if (returned_ >= batch_.count()) {
    if (!rest_.empty()) return Error(Errc::malformed, "batch: bytes after the last record");
    return false;
  }
  if (!read_raw_record(rest_, record)) return malformed(returned_);
  ++returned_;
  return true;
}

std::int64_t RecordIterator::offset_of(const RawRecord& record) const {
  return wrapping_sum(batch_.base_offset(), record.offset_delta);
}

std::int64_t RecordIterator::timestamp_of(const RawRecord& record) const {
  if (batch_.timestamp_type() == TimestampType::log_append_time) return batch_.max_timestamp();
  return wrapping_sum(batch_.base_timestamp(), record.timestamp_delta);
}

Result<bool> RecordIterator::next(Record& record) {
  RawRecord raw;
  if (!TRY(next(raw))) return false;
  record.offset = offset_of(raw);
  record.timestamp = timestamp_of(raw);
  record.key = share(raw.key);
  record.value = share(raw.value);

  record.headers.clear();
  record.headers.reserve(static_cast<std::size_t>(raw.header_count));
  for (std::int32_t i = 0; i < raw.header_count; ++i) {
    RawHeader header;
    if (!read_raw_header(raw.headers, header)) return malformed(returned_ - 1);
    record.headers.push_back({std::string(as_text(header.key)), share(header.value)});
  }
  if (!raw.headers.empty()) return malformed(returned_ - 1);
  return true;
}

Result<std::vector<Record>> read_records(const BatchView& batch,
                                         std::size_t decompressed_bytes_max) {
  RecordIterator records = TRY(RecordIterator::open(batch, decompressed_bytes_max));
  std::vector<Record> result;
  for (Record record; TRY(records.next(record));) result.push_back(std::move(record));
  return result;
}

}  // namespace faultline::protocol
