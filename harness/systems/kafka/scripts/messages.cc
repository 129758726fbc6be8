#include "harness/systems/kafka/scripts/messages.h"

#include <algorithm>
#include <cstring>
#include <set>

#include "base/text.h"
#include "base/uuid.h"
#include "broker/client/producer/batch.h"
#include "codec/records.h"

namespace faultline::harness {
namespace {

using codec::WireKind;
using codec::WireType;
using script::Value;

void* address_in(const void* object, std::size_t offset) {
  return const_cast<char*>(static_cast<const char*>(object)) + offset;
}

Result<const codec::Field*> field_named(const WireType& type, std::string_view name) {
  const auto found = std::ranges::find_if(
      type.fields, [&](const codec::Field& field) { return field.name == name; });
  if (found == type.fields.end())
    return Error(Errc::malformed, "there is no field '" + std::string(name) + "'");
  return &*found;
}

// Builds a batch with one record for each character of the field `keys`. The character '_' gives a
// record without a key.
Result<Slice> scripted_batch(const Value& batch, std::int64_t now_ms) {
  const std::vector<Value> times =
      batch.find("times") != nullptr ? batch.find("times")->as_list() : std::vector<Value>();
  std::vector<client::ProducerRecord> records;
  for (const char key : batch.text_of("keys")) {
    const std::size_t index = records.size();
    client::ProducerRecord& record = records.emplace_back();
    if (key != '_') record.key = Slice::copy_of(std::string(1, key));
    record.value =
        Slice::copy_of(std::string(static_cast<std::size_t>(batch.number_of("bytes", 8)), '.'));
    record.timestamp_ms =
        index < times.size() ? integer_value<std::int64_t>(times[index].text).value_or(-1) : now_ms;
  }

  const client::BatchNumber number{batch.number_of("producer_id", protocol::no_producer_id),
                                   static_cast<std::int16_t>(batch.number_of("epoch", -1)),
                                   static_cast<std::int32_t>(batch.number_of("sequence", -1))};
  const Slice whole =
      TRY(client::encode_batch(records, static_cast<protocol::Codec>(batch.number_of("codec", 0)),
                               number, batch.text_of("transactional") == "true"));
  const auto cut = static_cast<std::size_t>(batch.number_of("cut", 0));
  return whole.part(0, whole.size() - std::min(cut, whole.size()));
}

template <class T>
Result<> store_number(void* object, const Value& value) {
  const std::optional<std::int64_t> number = integer_value<std::int64_t>(value.text);
  if (!number) return Error(Errc::malformed, "'" + value.text + "' is not a number");
  const auto narrowed = static_cast<T>(*number);
  std::memcpy(object, &narrowed, sizeof narrowed);
  return {};
}

Result<> fill_in(void* object, const WireType& type, const Value& value, std::int64_t now_ms) {
  switch (type.kind) {
    case WireKind::boolean: *static_cast<bool*>(object) = value.text == "true"; break;
    case WireKind::int8: return store_number<std::int8_t>(object, value);
    case WireKind::int16: return store_number<std::int16_t>(object, value);
    case WireKind::int32: return store_number<std::int32_t>(object, value);
    case WireKind::int64: return store_number<std::int64_t>(object, value);
    case WireKind::float64: return store_number<double>(object, value);
    case WireKind::uuid: *static_cast<Uuid*>(object) = TRY(parse_uuid(value.text)); break;
    case WireKind::string: *static_cast<std::string*>(object) = value.text; break;
    case WireKind::blob:
      static_cast<Blob*>(object)->assign(value.text.begin(), value.text.end());
      break;
    case WireKind::records:
      if (value.kind == Value::Kind::null) {
        *static_cast<codec::Records*>(object) = codec::Records::null();
        break;
      }
      *static_cast<codec::Records*>(object) = value.kind == Value::Kind::record
                                                  ? TRY(scripted_batch(value, now_ms))
                                                  : Slice::copy_of(value.text);
      break;
    case WireKind::optional:
      if (value.kind != Value::Kind::null)
        return fill_in(type.assign(object, 1), *type.element, value, now_ms);
      type.assign(object, 0);
      break;
    case WireKind::array: {
      const std::vector<Value> items = value.as_list();
      void* const first = type.assign(object, items.size());
      for (std::size_t i = 0; i < items.size(); ++i)
        TRY(fill_in(address_in(first, i * type.element->size), *type.element, items[i], now_ms));
      break;
    }
    case WireKind::structure:
      for (const Value& item : value.items) {
        const codec::Field* const field = TRY(field_named(type, item.name));
        TRY(fill_in(address_in(object, field->offset), *field->type, item, now_ms));
      }
  }
  return {};
}

/// Concatenates the keys of all records, with '|' for each control batch.
std::string keys_in(const codec::Records& records) {
  std::string keys;
  protocol::BatchIterator batches(records.joined());
  for (auto batch = batches.next(); batch && *batch; batch = batches.next()) {
    const auto decoded = client::decode_batch(**batch, {}, 0, SIZE_MAX);
    if ((*batch)->is_control()) keys += '|';
    if ((*batch)->is_control() || !decoded) continue;
    for (const client::ConsumerRecord& record : *decoded) keys += client::text_of(record.key);
  }
  return keys;
}

/// Converts a decoded field to a script value, and adds the error codes in it to `errors`.
Value value_at(const void* object, const WireType& type, protocol::Version version,
               std::set<std::string>& errors) {
  Value value{Value::Kind::text};
  switch (type.kind) {
    case WireKind::string: return Value::of(*static_cast<const std::string*>(object));
    case WireKind::blob: return Value::of(std::string(as_text(*static_cast<const Blob*>(object))));
    case WireKind::records: return Value::of(keys_in(*static_cast<const codec::Records*>(object)));
    case WireKind::optional: {
      const auto [present, count] = type.elements(object);
      return count == 0 ? Value{Value::Kind::null}
                        : value_at(present, *type.element, version, errors);
    }
    case WireKind::array: {
      value.kind = Value::Kind::list;
      const auto [first, count] = type.elements(object);
      for (std::size_t i = 0; i < count; ++i)
        value.items.push_back(
            value_at(address_in(first, i * type.element->size), *type.element, version, errors));
      return value;
    }
    case WireKind::structure:
      value.kind = Value::Kind::record;
      for (const codec::Field& field : type.fields) {
        if (!field.exists(version)) continue;
        value.add(field.name,
                  value_at(address_in(object, field.offset), *field.type, version, errors));
        const Value& added = value.items.back();
        if (added.name.ends_with("error_code") && added.text != "NONE") errors.insert(added.text);
      }
      return value;
    default: codec::print_value(value.text, type, object, version); return value;
  }
}

}  // namespace

Result<> narrow_versions(VersionRange& range, const Value& value, const WireType& type) {
  const bool is_record = value.kind == Value::Kind::record;
  if (is_record && type.element != nullptr) return narrow_versions(range, value, *type.element);
  if (type.kind == WireKind::records) return {};
  for (const Value& item : value.items) {
    if (item.name == "errors") continue;
    const codec::Field* const field = is_record ? TRY(field_named(type, item.name)) : nullptr;
    TRY(narrow_versions(range, item, is_record ? *field->type : type));
    if (!is_record) continue;
    range.low = std::max({range.low, field->since,
                          item.kind == Value::Kind::null ? field->nullable_since : range.low});
    range.high = std::min(range.high, field->until);
  }
  return {};
}

Result<protocol::AnyMessage::Object> message_of(const protocol::AnyMessage& kind,
                                                const Value& request, std::int64_t now_ms) {
  protocol::AnyMessage::Object message = kind.make();
  if (const Result<const codec::Field*> timeout = field_named(kind.type, "timeout_ms"))
    TRY(fill_in(address_in(message.get(), (*timeout)->offset), *(*timeout)->type, Value::of("1000"),
                now_ms));
  TRY(fill_in(message.get(), kind.type, request, now_ms));
  return message;
}

Value value_of(const protocol::AnyMessage& kind, const protocol::AnyMessage::Object& response,
               protocol::Version version) {
  std::set<std::string> errors;
  Value value = value_at(response.get(), kind.type, version, errors);
  value.add("errors", Value::list_of({errors.begin(), errors.end()}));
  // Move the errors to the front, because a finding shows only the beginning of a long response.
  std::ranges::rotate(value.items, value.items.end() - 1);
  return value;
}

}  // namespace faultline::harness
