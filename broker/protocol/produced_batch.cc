// Checks a client's batch, which is refused whole at the first broken rule. A consumer never gets
// past a batch that it cannot read, so what Java cannot read is refused although our libraries read
// it. Stored batches are read without these rules.
#include "broker/protocol/produced_batch.h"

#include <algorithm>
#include <string>

#include "broker/protocol/produced_compression.h"
#include "broker/protocol/record_parser.h"

namespace faultline::protocol {
namespace {

Error invalid(std::string detail) { return Error(Errc::malformed, std::move(detail)); }

Result<> check_header(const BatchView& batch, const ProduceRules& rules) {
  if (batch.size() > rules.batch_bytes_max) {
    return Error(Errc::too_large, "batch of " + std::to_string(batch.size()) + " bytes, at most " +
                                      std::to_string(rules.batch_bytes_max));
  }
  if (!batch.crc_matches()) return Error(Errc::corrupt, "batch: checksum does not match");
  if (batch.codec() > Codec::zstd)
    return Error(Errc::unsupported, "codec " + std::to_string(batch.attributes() & 7));
  if (batch.codec() == Codec::zstd && !rules.zstd_allowed)
    return Error(Errc::unsupported, "zstd needs Produce version 7");

  if (batch.is_control()) return invalid("clients do not write control batches");
  if (batch.has_delete_horizon()) return invalid("clients do not set a delete horizon");
  if (batch.is_purged()) return invalid("clients do not set bit 14 of the attributes");

  if (batch.is_transactional() && !batch.has_producer_id())
    return invalid("transactional batch without a producer id");
  if (batch.producer_id() < no_producer_id)
    return invalid("producer id " + std::to_string(batch.producer_id()));
  if (batch.has_producer_id() && batch.producer_epoch() < 0)
    return invalid("producer id without an epoch");
  if (batch.has_producer_id() && batch.base_sequence() < 0)
    return invalid("producer id without a sequence");

  if (batch.count() <= 0) return invalid("batch of " + std::to_string(batch.count()) + " records");
  if (batch.last_offset_delta() != batch.count() - 1) {
    return invalid("last offset delta " + std::to_string(batch.last_offset_delta()) + " of " +
                   std::to_string(batch.count()) + " records");
  }
  return {};
}

Result<> check_headers(RawRecord& record) {
  for (std::int32_t i = 0; i < record.header_count; ++i) {
    RawHeader header;
    if (!parse_record_header<java_varint_bytes_max>(record.headers, header))
      return invalid("record header");
  }
  if (!record.headers.empty()) return invalid("bytes after the record headers");
  return {};
}

/// As in Kafka, a single bad timestamp makes INVALID_TIMESTAMP the error of the whole batch.
void note_bad_record(std::optional<ApiError>& rejection, ErrorCode code, BadRecord record) {
  if (!rejection)
    rejection.emplace(code,
                      "record " + std::to_string(record.index) + ": " + std::string(record.why));
  if (code == ErrorCode::invalid_timestamp) rejection->code = code;
  if (rejection->bad_records.size() < bad_records_max) rejection->bad_records.push_back(record);
}

Result<ProducedBatch> check_records(const BatchView& batch, Bytes records,
                                    const ProduceRules& rules) {
  std::int64_t max_timestamp = INT64_MIN;
  std::optional<ApiError> rejection;
  const std::size_t record_bytes_max =
      batch.codec() == Codec::none ? SIZE_MAX : rules.compressed_record_bytes_max;
  // This object is reused, because clearing it for each record would cost more than reading the
  // record.
  RawRecord record;
  const std::int32_t count = batch.count();
  const std::int64_t base_timestamp = batch.base_timestamp();

  for (std::int32_t i = 0; i < count; ++i) {
    const std::size_t bytes_before = records.size();
    if (!parse_record<java_varint_bytes_max>(records, record))
      return invalid("record " + std::to_string(i) + " is cut or malformed");
    if (bytes_before - records.size() > record_bytes_max)
      return invalid("a record exceeds max.decompressed.message.bytes");
    if (record.offset_delta != i)
      return invalid("record " + std::to_string(i) + " has offset delta " +
                     std::to_string(record.offset_delta));
    if (record.header_count > 0) TRY(check_headers(record));

    const std::int64_t timestamp = wrapping_sum(base_timestamp, record.timestamp_delta);
    max_timestamp = std::max(max_timestamp, timestamp);
    if (rules.keys_required && !record.key.has_value()) {
      note_bad_record(rejection, ErrorCode::invalid_record, {i, "a compacted topic needs a key"});
    } else if (timestamp > rules.timestamp_max) {
      note_bad_record(rejection, ErrorCode::invalid_timestamp,
                      {i, "the timestamp is beyond message.timestamp.after.max.ms"});
    } else if (timestamp < rules.timestamp_min && timestamp != no_timestamp) {
      note_bad_record(rejection, ErrorCode::invalid_timestamp,
                      {i, "the timestamp is beyond message.timestamp.before.max.ms"});
    }
  }

  if (!records.empty()) return invalid("bytes after the last record");
  return ProducedBatch{batch, max_timestamp, std::move(rejection)};
}

Result<Slice> plain_records(const BatchView& batch, const ProduceRules& rules) {
  if (batch.codec() == Codec::none) return batch.records();
  Result<Slice> plain =
      decompress_produced(batch.codec(), batch.records(), rules.decompressed_bytes_max);
  if (plain.error() != Errc::too_large) return plain;
  return Error(Errc::resource_exhausted, plain.error().detail);
}

/// Returns `batch` compressed with the topic's codec. `plain` holds the batch's decompressed
/// records.
Result<BatchView> recompress(const BatchView& batch, const Slice& plain,
                             const ProduceRules& rules) {
  const Codec wanted = rules.stored_as.value_or(batch.codec());
  if (wanted == batch.codec()) return batch;
  Slice stored = plain;
  if (wanted != Codec::none) stored = TRY(compress(wanted, plain));
  if (batch_header_bytes + stored.size() > rules.batch_bytes_max) {
    return Error(Errc::too_large,
                 "with the topic's compression.type the batch exceeds max.message.bytes");
  }
  return batch.with_records(wanted, stored);
}

}  // namespace

Result<ProducedBatch> check_produced(const Slice& records, const ProduceRules& rules) {
  Result<BatchView> parsed = BatchView::parse(records);
  if (parsed.has_error()) return invalid(parsed.error().detail);
  const BatchView& batch = *parsed;

  // Trailing bytes are ignored, unless they form a second complete batch.
  if (batch.size() != records.size()) {
    const Result<std::size_t> next = claimed_batch_size(records.bytes().subspan(batch.size()));
    if (next && *next <= records.size() - batch.size())
      return invalid("more than one batch for a partition");
  }

  TRY(check_header(batch, rules));
  const Slice plain = TRY(plain_records(batch, rules));
  ProducedBatch produced = TRY(check_records(batch, plain, rules));
  produced.batch = TRY(recompress(batch, plain, rules));
  return produced;
}

ErrorCode produce_error_code(Errc code) {
  switch (code) {
    case Errc::corrupt: return ErrorCode::corrupt_message;
    case Errc::resource_exhausted:
    case Errc::too_large: return ErrorCode::message_too_large;
    case Errc::unsupported: return ErrorCode::unsupported_compression_type;
    case Errc::malformed: return ErrorCode::invalid_record;
    default: return error_code_of(code);
  }
}

}  // namespace faultline::protocol
