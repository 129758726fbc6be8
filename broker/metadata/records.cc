#include "broker/metadata/records.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "codec/tables.h"

namespace faultline::metadata {

namespace {

constexpr std::uint8_t format_version = 0;
constexpr codec::Format format{/*version=*/0, /*flexible=*/true};

constexpr std::array<std::string_view, std::variant_size_v<Record>> type_names{
    "Snapshot", "Broker",      "RemoveBroker", "Topic", "RemoveTopic", "Partition",
    "Config",   "ProducerIds", "Feature",      "Scram", "Acl",         "ClientQuota"};

/// Reads the alternative of `Record` whose index is `type`. The recursion turns that run-time index
/// into a template argument.
template <std::size_t Type = 0>
bool read_record(codec::Reader& reader, std::size_t type, Record& record) {
  if constexpr (Type == std::variant_size_v<Record>) {
    return reader.fail(Errc::unsupported, "unknown record type");
  } else {
    if (type != Type) return read_record<Type + 1>(reader, type, record);
    return codec::read(reader, record.emplace<Type>(), format);
  }
}

void write_list_head(codec::Encoder& encoder, std::size_t records) {
  encoder.integer(format_version);
  encoder.uvarint(static_cast<std::uint32_t>(records));
}

void write_listed(codec::Encoder& encoder, const Record& record) {
  encoder.integer(static_cast<std::uint8_t>(record.index()));
  std::visit([&](const auto& body) { codec::write(encoder, body, format); }, record);
}

Slice bytes_of_records(codec::Encoder encoder) {
  std::vector<Slice> parts = std::move(encoder).finish();
  return parts.empty() ? Slice() : std::move(parts.front());
}

}  // namespace

Slice encode(std::span<const Record> records) {
  codec::Encoder encoder;
  write_list_head(encoder, records.size());
  for (const Record& record : records) write_listed(encoder, record);
  return bytes_of_records(std::move(encoder));
}

Slice PieceEncoder::next(std::size_t bytes) {
  codec::Encoder encoder;
  if (!std::exchange(has_begun_, true)) write_list_head(encoder, records_.size());
  while (encoded_ < records_.size() && encoder.size() < std::max<std::size_t>(bytes, 1)) {
    // The record's memory is freed here, and not all at once at the end.
    write_listed(encoder, std::exchange(records_[encoded_++], {}));
  }
  return bytes_of_records(std::move(encoder));
}

Result<std::vector<Record>> decode(const Slice& bytes) {
  // Only the input size limits the number of elements, because committed records must be readable
  // in a cluster of any size.
  codec::Reader reader(bytes, bytes.size());
  std::uint8_t version = 0;
  std::uint32_t count = 0;
  if (!reader.integer(version)) return reader.error();
  if (version != format_version)
    return Error(Errc::unsupported, fmt::format("metadata records of version {}", version));

  if (!reader.uvarint(count)) return reader.error();
  constexpr std::size_t record_bytes_min = 2;
  if (!reader.begin_array(count, record_bytes_min)) return reader.error();
  std::vector<Record> records(count);
  for (Record& record : records) {
    std::uint8_t type = 0;
    if (!reader.integer(type) || !read_record(reader, type, record)) return reader.error();
  }

  if (reader.remaining() != 0)
    return Error(Errc::malformed, fmt::format("{} bytes after the records", reader.remaining()));
  return records;
}

std::string to_string(const Record& record) {
  std::string text(type_names[record.index()]);
  text += ' ';
  // The keys in a SCRAM record are secret.
  if (const auto* scram = std::get_if<ScramRecord>(&record)) return text + "of " + scram->user;
  std::visit([&](const auto& body) { codec::print_value(text, body, format.version); }, record);
  return text;
}

}  // namespace faultline::metadata
