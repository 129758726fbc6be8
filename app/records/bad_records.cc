#include "app/records/bad_records.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "app/records/json.h"

namespace faultline::harness {
namespace {

constexpr std::string_view missing_prefix = "missing /";
constexpr std::string_view mistyped_prefix = "mistyped /";
constexpr std::size_t members_max = 12;
// A zero byte and a 32-bit id precede the value in Confluent's wire format.
constexpr std::size_t schema_header_bytes = 5;
// This leaves room for the headers of a batch within max.request.size and message.max.bytes.
constexpr std::size_t largest_record_bytes = (1 << 20) - 150;

bool has_schema_id(std::string_view value) {
  return value.size() > schema_header_bytes && value.front() == '\0';
}

std::string text_of_json(const JsonValue& json) {
  return json.dump(-1, ' ', false, JsonValue::error_handler_t::replace);
}

std::string malformed(std::string_view value) {
  const std::size_t header = has_schema_id(value) ? schema_header_bytes : 0;
  std::string half(value.substr(0, header + (value.size() - header) / 2));
  // The beginning of one id can be the whole of another.
  while (half.size() > header && std::isalnum(static_cast<unsigned char>(half.back())) != 0)
    half.pop_back();
  return half + '\xff';
}

std::optional<std::string> padded(std::string_view value, std::size_t other_bytes) {
  if (has_schema_id(value) || value.size() + other_bytes >= largest_record_bytes)
    return std::nullopt;
  const auto padding_for = [&](std::size_t size) {
    return " " +
           std::string(largest_record_bytes - std::min(size + other_bytes, largest_record_bytes),
                       'x');
  };

  JsonValue json = parse_json(value);
  if (!json.is_structured()) return std::string(value) + padding_for(value.size());
  const auto last_text = std::find_if(json.rbegin(), json.rend(),
                                      [](const JsonValue& one) { return one.is_string(); });
  if (last_text == json.rend()) return std::nullopt;
  *last_text = last_text->get<std::string>() + padding_for(text_of_json(json).size());
  return text_of_json(json);
}

std::optional<std::string> with_bad_member(std::string_view value, std::string_view form) {
  JsonValue json = parse_json(value);
  const std::string name(form.substr(form.find('/') + 1));
  if (!json.is_object() || !json.contains(name)) return std::nullopt;

  if (form.starts_with(missing_prefix)) {
    json.erase(name);
  } else {
    json[name] = json[name].is_string() ? JsonValue::array({json[name]}) : JsonValue("unknown");
  }
  return text_of_json(json);
}

}  // namespace

std::vector<std::string> bad_forms_of(std::string_view value) {
  std::vector<std::string> forms{"malformed", "tombstone", "empty"};
  if (has_schema_id(value)) forms.emplace_back("unknown-schema");
  if (padded(value, 0)) forms.emplace_back(too_large_form);

  // A program computes with numbers, and often only copies its strings.
  const JsonValue json = parse_json(value);
  std::multimap<bool, std::string> members;
  for (const auto& member : json.items()) {
    if (json.is_object() && members.size() < members_max)
      members.emplace(!member.value().is_number(), member.key());
  }
  for (const auto& [rank, name] : members)
    forms.insert(forms.end(),
                 {std::string(missing_prefix) + name, std::string(mistyped_prefix) + name});
  return forms;
}

bool is_bad_form(std::string_view form) {
  return form == "malformed" || form == "tombstone" || form == "empty" ||
         form == "unknown-schema" || form == too_large_form || form.starts_with(missing_prefix) ||
         form.starts_with(mistyped_prefix);
}

bool may_change_state(std::string_view value, std::string_view form) {
  return form != "unknown-schema" && !(form == "malformed" && parse_json(value).is_structured());
}

std::optional<client::ProducerRecord> damaged(client::ProducerRecord record,
                                              std::string_view form) {
  if (!record.value) return std::nullopt;
  const std::string value(client::text_of(record.value));
  record.value.reset();
  if (form == "tombstone") return record;

  std::size_t other_bytes = client::text_of(record.key).size();
  for (const auto& [name, content] : record.headers)
    other_bytes += name.size() + client::text_of(content).size() + 10;

  std::optional<std::string> bad;
  if (form == "empty") bad = "";
  if (form == "malformed") bad = malformed(value);
  if (form == too_large_form) bad = padded(value, other_bytes);
  if (form == "unknown-schema" && has_schema_id(value))
    bad = std::string(value).replace(1, 3, std::string("\0\x7f\x7f", 3));
  if (form.find('/') != std::string_view::npos) bad = with_bad_member(value, form);
  if (!bad) return std::nullopt;
  record.value = Slice::copy_of(*bad);
  return record;
}

}  // namespace faultline::harness
