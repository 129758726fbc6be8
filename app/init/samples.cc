#include "app/init/samples.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "app/records/json.h"
#include "base/text.h"
#include "broker/security/sasl/text.h"

namespace faultline::harness {
namespace {

// A schema can refer to itself, and each level can multiply the size of the record.
constexpr int sample_depth_max = 12;
constexpr std::size_t sample_values_max = 2'000;

constexpr std::int64_t sample_time_ms = 1'700'000'000'000;  // A run begins at this time.
// The quotes around this text are removed from the template.
constexpr const char* number_mark = "{{number}}";

/// Gives one member a placeholder. The others may refer to rows that have to exist. Returns:
/// whether there was one.
bool mark_id(JsonValue& record, bool takes_any_text) {
  static const RE2 uuid("(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  static const RE2 word(R"([A-Za-z][\w -]*)");
  if (!record.is_structured()) return false;
  for (const bool needs_plain_name : {true, false}) {
    for (const auto& [name, value] : record.items()) {
      const bool is_id = needs_plain_name ? in_lower_case(name) == "id" : names_an_id(name);
      const bool is_word = !needs_plain_name && takes_any_text && value.is_string() &&
                           RE2::FullMatch(plain_text_of(value), word);
      if (!(is_id && (value.is_string() || value.is_number_integer())) && !is_word) continue;

      const std::string text = plain_text_of(value);
      if (!value.is_string()) {
        value = number_mark;
      } else {
        value = RE2::FullMatch(text, uuid) ? "{{uuid}}" : "{{id}}";
      }
      return true;
    }
  }
  return std::ranges::any_of(record,
                             [&](JsonValue& inner) { return mark_id(inner, takes_any_text); });
}

/// A record without a text or an id can only differ in a number.
bool mark_number(JsonValue& value) {
  if (value.is_number_integer()) value = number_mark;
  return value == number_mark || (value.is_structured() && std::ranges::any_of(value, mark_number));
}

/// Source: JSON Schema, draft 7.
class JsonSchemaSampler {
 public:
  explicit JsonSchemaSampler(const JsonValue& root) : root_(root) {}

  JsonValue value_of(const JsonValue& schema, const std::string& name, int depth) {
    if (!schema.is_object() || depth > sample_depth_max || ++values_ > sample_values_max)
      return nullptr;
    if (schema.contains("$ref")) return value_of(resolved(root_, schema), name, depth + 1);
    if (schema.contains("example") && !names_an_id(name)) return schema["example"];
    if (schema.contains("const")) return schema["const"];
    for (const char* list : {"enum", "examples", "oneOf", "anyOf"}) {
      const JsonValue& items = member_or_null(schema, list);
      if (!items.is_array() || items.empty() || (list[1] == 'x' && names_an_id(name))) continue;
      if (list[0] == 'e') return items.front();
      if (!schema.contains("properties")) return value_of(items.front(), name, depth + 1);
    }

    const JsonValue& types = member_or_null(schema, "type");
    const auto usable =
        std::ranges::find_if(types, [](const JsonValue& one) { return one != "null"; });
    const std::string type = usable == types.end() ? "object" : plain_text_of(*usable);
    if (type == "string") return text_of(schema);
    if (type == "boolean") return false;
    if (type == "integer" && names_an_id(name)) return number_mark;
    if (type == "integer" || type == "number")
      return std::max(schema.value("minimum", JsonValue(1)), JsonValue(1));
    if (type == "array") {
      const JsonValue item = value_of(member_or_null(schema, "items"), "", depth + 1);
      return item.is_null() ? JsonValue::array() : JsonValue::array({item});
    }

    JsonValue object = JsonValue::object();
    for (const JsonValue& part : member_or_null(schema, "allOf")) {
      if (const JsonValue own = value_of(part, name, depth + 1); own.is_object())
        object.update(own);
    }
    for (const auto& [member, inner] : member_or_null(schema, "properties").items()) {
      if (member_or_null(inner, "readOnly") == true) continue;
      if (JsonValue value = value_of(inner, member, depth + 1); !value.is_null())
        object[member] = value;
    }
    return object;
  }

 private:
  static JsonValue text_of(const JsonValue& schema) {
    const JsonValue& format = member_or_null(schema, "format");
    if (format == "uuid") return "{{uuid}}";
    if (format == "date-time") return sample_time;
    if (format == "date") return std::string(sample_time, 10);
    if (format == "email") return "{{id}}@example.com";
    return format == "uri" ? "https://example.com/{{id}}" : "{{id}}";
  }

  const JsonValue& root_;
  std::size_t values_ = 0;
};

/// Writes one record in both encodings. Source: the Avro specification 1.11, "Binary Encoding".
class AvroSampler {
 public:
  std::string bytes;
  bool has_failed = false;

  JsonValue value_of(const JsonValue& schema, int depth) {
    has_failed = has_failed || depth > 2 * sample_depth_max || ++values_ > sample_values_max;
    if (has_failed) return nullptr;
    if (schema.is_array()) return of_union(schema, depth);

    const JsonValue& type = schema.is_object() ? member_or_null(schema, "type") : schema;
    if (!type.is_string()) return value_of(type, depth + 1);
    if (schema.contains("name")) named_[short_name(plain_text_of(schema["name"]))] = &schema;
    if (type == "record") {
      JsonValue record = JsonValue::object();
      for (const JsonValue& field : member_or_null(schema, "fields"))
        record[plain_text_of(member_or_null(field, "name"))] =
            value_of(member_or_null(field, "type"), depth + 1);
      return record;
    }
    if (type == "array" && depth < sample_depth_max / 2) {
      add_long(1);
      const JsonValue item = value_of(member_or_null(schema, "items"), depth + 1);
      add_long(0);
      return JsonValue::array({item});
    }
    return of_simple_type(plain_text_of(type), schema, depth);
  }

 private:
  static std::string short_name(const std::string& name) {
    return name.substr(name.rfind('.') + 1);
  }

  // An optional part is filled in, because it may be the one that identifies the record.
  JsonValue of_union(const JsonValue& branches, int depth) {
    const auto is_wanted = [&](const JsonValue& one) {
      return (one == "null") == (depth > sample_depth_max / 2);
    };
    const auto found = std::ranges::find_if(branches, is_wanted);
    const auto branch = found == branches.end() ? branches.begin() : found;
    has_failed = has_failed || branches.empty();
    add_long(branch - branches.begin());
    return has_failed ? nullptr : value_of(*branch, depth + 1);
  }

  JsonValue of_simple_type(const std::string& type, const JsonValue& schema, int depth) {
    const std::string logical = plain_text_of(member_or_null(schema, "logicalType"));
    if (type == "null") return nullptr;
    if (type == "boolean") return add_bytes(std::string(1, '\0'), false);
    if (type == "float") return add_bytes(std::string("\0\0\x80\x3f", 4), 1.0);
    if (type == "double") return add_bytes(std::string("\0\0\0\0\0\0\xf0\x3f", 8), 1.0);
    if (type == "bytes") return add_bytes("\x02\x01", "AQ==");
    if (type == "array") return add_bytes(std::string(1, '\0'), JsonValue::array());
    if (type == "map") return add_bytes(std::string(1, '\0'), JsonValue::object());
    if (type == "enum" && !member_or_null(schema, "symbols").empty())
      return add_bytes(std::string(1, '\0'), schema["symbols"].front());
    if (type == "fixed") {
      const auto size = integer_value<std::uint8_t>(plain_text_of(member_or_null(schema, "size")));
      return add_bytes(std::string(size.value_or(0), '\0'), "");
    }
    if (type == "int" || type == "long") {
      std::int64_t number = logical.ends_with("timestamp-millis") ? sample_time_ms : 1;
      if (logical.ends_with("timestamp-micros")) number = sample_time_ms * 1000;
      add_long(number);
      return number;
    }
    if (type == "string") {
      // The length is that of the text which replaces the placeholder.
      const char* placeholder = logical == "uuid" ? "{{uuid}}" : "{{id}}";
      add_long(logical == "uuid" ? 36 : 6);
      return add_bytes(placeholder, placeholder);
    }

    has_failed = !named_.contains(short_name(type));
    return has_failed ? nullptr : value_of(*named_.at(short_name(type)), depth + 1);
  }

  JsonValue add_bytes(const std::string& more, JsonValue value) {
    bytes += more;
    return value;
  }

  /// Requires: the number is not negative.
  void add_long(std::int64_t number) {
    auto rest = static_cast<std::uint64_t>(number) << 1;
    for (; rest >= 0x80; rest >>= 7) bytes += static_cast<char>(rest | 0x80);
    bytes += static_cast<char>(rest);
  }

  std::map<std::string, const JsonValue*> named_;
  std::size_t values_ = 0;
};

std::string binary_template(const std::string& bytes) {
  return R"({"value_base64": ")" + sasl::to_base64(bytes) + R"("})";
}

}  // namespace

const JsonValue& member_or_null(const JsonValue& object, const std::string& name) {
  static const JsonValue null;
  return object.contains(name) ? object[name] : null;
}

std::string json_template(const JsonValue& record) {
  std::string text = plain_text_of(record);
  RE2::GlobalReplace(&text, R"re("\{\{number\}\}")re", number_mark);
  // A record with such a member would be taken for the description of one. With headers it is one.
  const bool is_ambiguous = record.contains("value") && !record.contains("headers");
  return is_ambiguous ? R"({"value": )" + text + "}" : text;
}

const JsonValue& resolved(const JsonValue& root, const JsonValue& value) {
  const JsonValue* target = &value;
  for (int depth = 0; depth < sample_depth_max && target->contains("$ref"); ++depth) {
    const std::string reference = plain_text_of((*target)["$ref"]);
    target = &root;
    for (const std::string_view part : list_items(reference, "/")) {
      std::string name(part);
      RE2::GlobalReplace(&name, "~1", "/");
      if (name != "#") target = &member_or_null(*target, name);
    }
  }
  return *target;
}

JsonValue value_for_schema(const JsonValue& root, const JsonValue& schema) {
  return JsonSchemaSampler(root).value_of(schema, "", 0);
}

JsonValue parse_template(std::string text) {
  RE2::GlobalReplace(&text, R"(([:,\[]\s*)(\{\{number\}\}))", R"(\1"\2")");
  return parse_json(text);
}

bool names_an_id(const std::string& member) {
  static const RE2 names("(?i:id|key|uuid|guid|.*[_.-](id|key|u?uid))|.*[a-z](Id|U?ID|Key|Uu?id)");
  return RE2::FullMatch(member, names);
}

std::string with_other_value(const std::string& input_template, const std::string& value) {
  const JsonValue whole = parse_template(input_template);
  if (!whole.contains("value") || !whole.contains("headers")) return value;
  return json_template({{"value", value}, {"headers", whole["headers"]}});
}

std::optional<std::string> with_reply_address(const std::string& input_template) {
  const JsonValue record = parse_template(input_template);
  if (!record.is_object() || record.contains("headers") || record.contains("value_base64"))
    return std::nullopt;
  return json_template({{"value", record.size() == 1 ? record.value("value", record) : record},
                        {"headers", {{"reply-to", "replies"}, {"correlation-id", "{{id}}"}}}});
}

bool add_placeholder(JsonValue& record) {
  return RE2::PartialMatch(plain_text_of(record), R"(\{\{(id|uuid|number)\}\})") ||
         mark_id(record, false) || mark_id(record, true) || mark_number(record);
}

std::vector<Sample> samples_in(const std::filesystem::path& file, std::string_view text) {
  JsonValue json = parse_template(std::string(text));
  if (json.is_discarded()) json = parse_json(text.substr(0, text.find('\n')));  // JSON lines.

  if (member_or_null(json, "type") == "record" || file.extension() == ".avsc") {
    AvroSampler avro;
    const JsonValue record = avro.value_of(json, 0);
    if (avro.has_failed || avro.bytes.find("{{") == std::string::npos) return {};
    return {{file, binary_template(std::string("\0\0\0\0\1", 5) + avro.bytes), true},
            {file, binary_template(avro.bytes)},
            {file, json_template(record)}};
  }

  const bool is_schema = json.contains("$schema") ||
                         (json.contains("properties") && member_or_null(json, "type") == "object");
  if (json.is_array() && !json.empty()) json = JsonValue(json.front());
  if (is_schema) json = value_for_schema(json, json);
  if (!json.is_object()) return {};
  const std::string original = json_template(json);
  if (!add_placeholder(json)) return {};
  return {{file, json_template(json), false, original}};
}

}  // namespace faultline::harness
