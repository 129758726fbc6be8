// One decision is one batch, which lasts as a whole or not at all, and can exceed
// max.message.bytes. A load deletes records whose group or member is gone.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/coordinator/group/records.h"
#include "codec/tables.h"

namespace faultline::group {
namespace {

constexpr codec::Format key_format{/*version=*/0, /*flexible=*/false};
/// The record version for offsets and classic groups. Version 4 is flexible, and Burrow cannot read
/// it.
constexpr codec::Version plain_version = 3;

bool has_name(RecordType type) {
  return type != RecordType::classic_group && type != RecordType::group_epoch &&
         type != RecordType::target_epoch && type != RecordType::share_epoch &&
         type != RecordType::share_target_epoch;
}

bool has_partition(RecordType type) {
  return type == RecordType::offset || type == RecordType::share_state;
}

bool predates_flexible(RecordType type) {
  return type == RecordType::offset || type == RecordType::classic_group;
}

/// Chooses the version in which a value is written. An offset with an expiry time needs version 1,
/// the only version with that field. Requires: the record is not a tombstone.
codec::Format written_format(const Record& record) {
  if (!predates_flexible(record.key.type)) return {/*version=*/0, /*flexible=*/true};
  const auto* offset = std::get_if<OffsetValue>(&*record.value);
  return {offset != nullptr && offset->expire_ms != -1 ? codec::Version{1} : plain_version, false};
}

Result<Value> blank_value(RecordType type) {
  switch (type) {
    case RecordType::offset: return Value(OffsetValue());
    case RecordType::classic_group: return Value(ClassicValue());
    case RecordType::group_epoch: return Value(GroupEpochValue());
    case RecordType::member: return Value(MemberValue());
    case RecordType::share_target_epoch:
    case RecordType::target_epoch: return Value(TargetEpochValue());
    case RecordType::share_target:
    case RecordType::target: return Value(TargetValue());
    case RecordType::current: return Value(CurrentValue());
    case RecordType::pattern: return Value(PatternValue());
    case RecordType::share_member: return Value(ShareMemberValue());
    case RecordType::share_epoch: return Value(ShareEpochValue());
    case RecordType::share_current: return Value(ShareCurrentValue());
    case RecordType::share_state: return Value(ShareStateValue());
  }
  return Error(Errc::unsupported, fmt::format("a record of type {}", static_cast<int>(type)));
}

Blob encode_key(const Key& key) {
  codec::Encoder encoder;
  codec::write(encoder, key.type, key_format);
  codec::write(encoder, key.group, key_format);
  if (has_name(key.type)) codec::write(encoder, key.name, key_format);
  if (has_partition(key.type)) encoder.integer(key.partition);
  return std::move(encoder).finish_blob();
}

Result<> decode_value(Bytes bytes, RecordType type, Value& value) {
  codec::Reader reader(Slice::copy_of(bytes), bytes.size());
  codec::Version version = 0;
  if (!reader.integer(version)) return reader.error();

  const int flexible = predates_flexible(type) ? plain_version + 1 : 0;
  if (version < 0 || version > flexible)
    return Error(Errc::unsupported, fmt::format("a value of version {}", version));
  if (!std::visit(
          [&](auto& body) { return codec::read(reader, body, {version, version == flexible}); },
          value))
    return reader.error();
  return {};
}

}  // namespace

coordinator::StateRecord encode(const Record& record) {
  coordinator::StateRecord encoded{encode_key(record.key), std::nullopt};
  if (!record.value) return encoded;

  const codec::Format format = written_format(record);
  codec::Encoder encoder;
  encoder.integer(format.version);
  std::visit([&](const auto& body) { codec::write(encoder, body, format); }, *record.value);
  encoded.value = std::move(encoder).finish_blob();

  if (const auto* offset = std::get_if<OffsetValue>(&*record.value))
    encoded.header.assign(offset->topic_id.bytes.begin(), offset->topic_id.bytes.end());
  return encoded;
}

Result<Record> decode(const coordinator::LoggedRecord& logged) {
  Key key;
  codec::Reader reader(Slice::copy_of(logged.key));
  if (!codec::read(reader, key.type, key_format)) return reader.error();
  Value value = TRY(blank_value(key.type));
  if (!codec::read(reader, key.group, key_format)) return reader.error();
  if (has_name(key.type) && !codec::read(reader, key.name, key_format)) return reader.error();
  if (has_partition(key.type) && !reader.integer(key.partition)) return reader.error();
  if (!logged.value) return Record{std::move(key), std::nullopt};

  TRY(decode_value(*logged.value, key.type, value));
  auto* offset = std::get_if<OffsetValue>(&value);
  if (offset != nullptr && logged.header.size() == sizeof(Uuid)) {
    std::copy(logged.header.begin(), logged.header.end(), offset->topic_id.bytes.begin());
  }
  return Record{std::move(key), std::move(value)};
}

std::string to_string(const Record& record) {
  const Key& key = record.key;
  std::string text = fmt::format("{:?} type {} {:?} {}: ", key.group, static_cast<int>(key.type),
                                 key.name, key.partition);
  if (!record.value) return text + "null";
  std::visit([&](const auto& body) { codec::print_value(text, body, plain_version + 1); },
             *record.value);
  return fmt::format("{} #{:x}", text, hash_text(as_text(*encode(record).value)));
}

}  // namespace faultline::group
