#include "app/records/input_line.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "app/records/json.h"
#include "broker/security/sasl/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t line_bytes_max = 900'000;  // A broker accepts batches of up to 1 MiB.

std::optional<Slice> bytes_of(const JsonValue& value) {
  if (value.is_null()) return std::nullopt;
  return Slice::copy_of(plain_text_of(value));
}

Result<std::optional<Slice>> decoded_bytes_of(const JsonValue& value, std::string_view member) {
  if (value.is_null()) return std::optional<Slice>();

  const std::optional<std::string> bytes =
      value.is_string() ? sasl::from_base64(value.get<std::string>()) : std::nullopt;
  if (!bytes)
    return Error(Errc::invalid_argument,
                 fmt::format(R"("{}": expected a string in base64, with its padding)", member));
  return std::optional(Slice::copy_of(*bytes));
}

/// Returns whether `json` describes a whole record instead of just its value. All members must be
/// known, because the user's own data may also have a "value" member.
bool is_whole_record(const JsonValue& json) {
  if (!json.is_object() || !(json.contains("value") || json.contains("value_base64"))) return false;

  constexpr std::string_view known[] = {"value",        "key",        "headers",
                                        "value_base64", "key_base64", "headers_base64",
                                        "topic",        "partition",  "timestamp"};
  return std::ranges::count_if(known, [&](std::string_view name) { return json.contains(name); }) ==
         std::ssize(json);
}

Result<> read_contents(const JsonValue& json, client::ProducerRecord& record) {
  if (json.contains("value")) record.value = bytes_of(json["value"]);
  if (json.contains("key")) record.key = bytes_of(json["key"]);
  if (json.contains("value_base64"))
    record.value = TRY(decoded_bytes_of(json["value_base64"], "value_base64"));
  if (json.contains("key_base64"))
    record.key = TRY(decoded_bytes_of(json["key_base64"], "key_base64"));

  for (const std::string member : {"headers", "headers_base64"}) {
    if (!json.contains(member)) continue;
    if (!json[member].is_object())
      return Error(Errc::invalid_argument,
                   '"' + member + R"(": expected an object such as {"a": "b"})");

    for (const auto& header : json[member].items()) {
      std::optional<Slice> value = bytes_of(header.value());
      if (member != "headers") value = TRY(decoded_bytes_of(header.value(), member));
      record.headers.push_back({header.key(), std::move(value)});
    }
  }
  return {};
}

Result<> read_position(const JsonValue& json, const char* timestamp,
                       client::ProducerRecord& record) {
  for (const char* name : {"partition", timestamp}) {
    if (json.contains(name) &&
        !(json[name].is_number_unsigned() && json[name].get<std::uint64_t>() <= INT64_MAX))
      return Error(Errc::invalid_argument,
                   fmt::format(R"("{}": expected a whole number that is not negative)", name));
  }

  if (json.contains("partition"))
    record.partition = std::min<std::int64_t>(json["partition"].get<std::int64_t>(), INT32_MAX);
  if (json.contains(timestamp)) record.timestamp_ms = json[timestamp].get<std::int64_t>();
  return {};
}

// The parser accepts only UTF-8, so each byte above 127 is encoded as a private-use character from
// U+E080 to U+E0FF.
std::string with_bytes_as_characters(std::string_view line) {
  std::string text;
  for (const char byte : line)
    text += (byte & 0x80) == 0 ? std::string(1, byte) : fmt::format("\\ue0{:02x}", byte & 0xff);
  return text;
}

/// Returns the original bytes of a value, undoing with_bytes_as_characters().
std::optional<Slice> bytes_in_dump(const JsonValue& value) {
  if (value.is_null()) return std::nullopt;

  const std::string text = plain_text_of(value);
  std::string bytes;
  for (std::string_view rest = text; !rest.empty();) {
    const bool is_byte = rest.starts_with("\xee\x82") || rest.starts_with("\xee\x83");
    bytes += is_byte ? static_cast<char>((rest[1] & 0x03) << 6 | (rest[2] & 0x3f)) : rest.front();
    rest.remove_prefix(is_byte ? 3 : 1);
  }
  return Slice::copy_of(bytes);
}

// Reads a record printed by `kcat -J`. It comes from another cluster, so its partition and
// timestamp are ignored. Its topic is used only if it is in `channels`.
void read_dump(JsonValue json, const std::vector<std::string>& channels,
               client::ProducerRecord& record) {
  record.value = bytes_in_dump(json["payload"]);
  record.key = bytes_in_dump(json["key"]);
  if (std::ranges::count(channels, plain_text_of(json["topic"])) > 0)
    record.topic = plain_text_of(json["topic"]);

  const JsonValue& headers = json["headers"];
  for (std::size_t i = 0; headers.is_array() && i + 1 < headers.size(); i += 2)
    record.headers.push_back(
        {std::string(client::text_of(bytes_in_dump(headers[i]))), bytes_in_dump(headers[i + 1])});
  for (const auto& header : headers.items()) {
    if (headers.is_object())
      record.headers.push_back({header.key(), bytes_in_dump(header.value())});
  }
}

}  // namespace

Result<client::ProducerRecord> parse_input_line(std::string_view line,
                                                const std::vector<std::string>& channels) {
  if (line.size() > line_bytes_max)
    return Error(Errc::invalid_argument, "the line is too long for a record");
  client::ProducerRecord record;
  record.topic = channels.front();
  record.value = Slice::copy_of(std::string(line));

  const JsonValue dump =
      line.starts_with(R"({"topic")") ? parse_json(with_bytes_as_characters(line)) : JsonValue();
  if (dump.contains("partition") && dump.contains("offset") && dump.contains("payload")) {
    read_dump(dump, channels, record);
    return record;
  }

  const JsonValue json = parse_json(line);
  if (!is_whole_record(json)) return record;
  TRY(read_contents(json, record));
  TRY(read_position(json, "timestamp", record));

  if (json.contains("topic")) record.topic = plain_text_of(json["topic"]);
  if (std::ranges::count(channels, record.topic) > 0) return record;
  return Error(Errc::invalid_argument,
               fmt::format(R"("topic": the program reads only {})", fmt::join(channels, ", ")));
}

}  // namespace faultline::harness
