#include "app/init/complaints.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "app/init/samples.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::size_t complaints_max = 200;
constexpr std::size_t member_depth_max = 8;

// The first group of a pattern has a member, its path with dots, or a list of them in quotes.
constexpr const char* missing_members[] = {
    R"(KeyError(?:: |\()('[\w-]+'))",
    R"((?im)(?:error|fail|exception|missing).*: ('[A-Za-z_]+')$)",  // A KeyError that was caught.
    R"(missing \d+ required [\w -]*arguments?: (.*))",
    R"((?m)^([\w.]+)\n\s*[Ff]ield required)",
    R"re(([\w.]+)['"`]? (?:is (?:a )?required|is missing|(?:must|should) not be (?:null|empty|blank)|can(?:no|')t be (?:null|empty|blank)))re",
    R"re((?i)(?:missing|have required) (?:required |creator )*(?:field|key|member|property|parameter)s?:? \[?((?:['"`]?[\w.]+['"`]?(?:, )?)+))re",
    R"re(null value in column "(\w+)")re",
    R"(Field validation for '(\w+)' failed on the 'required')",
    R"(known propert\w+: ([^\]]*))"};
constexpr const char* unwanted_members[] = {
    R"re((?:unexpected keyword argument|[Uu]nrecognized field|unknown field) ['"](\w+))re",
    R"re(['"](\w+)['"] (?:was unexpected|is not allowed|is an invalid keyword))re",
    R"((?m)^([\w.]+)\n\s*[Ee]xtra \w+ (?:are )?not permitted)",
    R"(property (\w+) should not exist)"};
// The second group says what it has to be.
constexpr const char* mistyped_members[] = {
    R"((?m)^([\w.]+)\n\s*(?:Input should be|value is not) ([^,\[\n]*))",
    R"(Go struct field \w*\.([\w.]+) of type (\S+))",
    R"re(([\w.]+)['"]? must be ((?:an?|one of) [^"\n]*))re"};

std::vector<std::string> names_in(const std::string& list) {
  std::vector<std::string> names;
  re2::StringPiece rest(list);
  for (std::string name; RE2::FindAndConsume(&rest, R"(([A-Za-z_][\w.-]*\w|[A-Za-z]))", &name);) {
    if (name != "and") names.push_back(name);
  }
  return names;
}

/// Returns the member at a path with dots, which is null if it is new.
JsonValue& member_at(JsonValue& record, const std::string& path) {
  std::vector<std::string_view> names = list_items(path, ".");
  names.resize(std::min(names.size(), member_depth_max));
  JsonValue* member = &record;
  for (const std::string_view name : names) {
    if (member->is_array()) member = &(*member)[0];
    if (integer_value<int>(name)) continue;
    if (!member->is_object()) *member = JsonValue::object();
    member = &(*member)[std::string(name)];
  }
  return *member;
}

/// A KeyError does not say at which depth the member is missing. So if the record has it already,
/// each of its objects gets it.
void add_member(JsonValue& record, const std::string& path) {
  const bool was_there = record.contains(path);
  JsonValue& member = member_at(record, path);
  if (member.is_null()) member = "{{id}}-" + path.substr(path.rfind('.') + 1);
  if (path.find('.') != std::string::npos) return;
  for (JsonValue& inner : record) {
    if (inner.is_object() && (was_there || inner.size() <= 1)) add_member(inner, path);
  }
}

void correct_quoted_values(JsonValue& record, std::span<const std::string> lines) {
  static const RE2 is_about_value(
      "(?i)invalid|convert|pars(e|ing)|deserializ|not (a valid|match|of type|one of)|incorrect",
      RE2::Latin1);
  for (const auto& [name, value] : record.items()) {
    if (value.is_structured()) correct_quoted_values(value, lines);
    const std::string text = plain_text_of(value);
    if (!text.starts_with("{{id}}")) continue;
    const RE2 quoted(
        R"(['"]id\d{4})" + RE2::QuoteMeta(text.substr(text.find("}}") + 2)) + R"(\\?['"])",
        RE2::Latin1);
    for (std::string line : lines) {
      // A line with the whole record has each value.
      if (RE2::PartialMatch(line, RE2::QuoteMeta(name) + R"(\\?['"]: ?\\?['"]id\d)") ||
          !RE2::Replace(&line, quoted, "") || !RE2::PartialMatch(line, is_about_value))
        continue;
      if (const JsonValue wanted = value_wanted_by(line, name); !wanted.is_null()) value = wanted;
    }
  }
}

template <class OnMatch>
void for_each_complaint(std::span<const char* const> patterns, const std::string& text,
                        const OnMatch& on_match) {
  std::set<std::string> done;
  for (const char* pattern : patterns) {
    const RE2 complaint(std::string(pattern) + "()", RE2::Latin1);
    re2::StringPiece rest(text);
    std::string names;
    std::string wanted;
    while (done.size() < complaints_max && RE2::FindAndConsume(&rest, complaint, &names, &wanted)) {
      for (const std::string& name : names_in(names)) {
        if (done.insert(name).second) on_match(name, wanted);
      }
    }
  }
}

}  // namespace

JsonValue value_wanted_by(const std::string& words, const std::string& member) {
  if (std::string first;
      RE2::PartialMatch(words, R"((?:^|one of[\w ]*:? |Enum class: )[\['"]+([\w.-]+))", &first))
    return first;
  const std::pair<const char*, JsonValue> types[] = {
      {R"(^\[\]|\b(array|list)\b)", JsonValue::array()},
      {"uuid|guid", "{{uuid}}"},
      {R"(isoformat|date|timestamp|time (data|value)|parsing time|time\.)", sample_time},
      {"e-?mail", "{{id}}@example.com"},
      {R"(\bur[il]\b)", "http://example.com/{{id}}"},
      {"bool", true},
      {R"(\b(u?int\d*|integer|bigint|long|number|numeric|float\d*|double|real|(big)?decimal)\b)",
       in_lower_case(member).ends_with("id") ? JsonValue("{{number}}") : JsonValue(1)},
      {R"(\b(object|dict\w*|map)\b)", JsonValue::object()},
      {R"(^(a |valid )*string)", "{{id}}-" + member}};
  for (const auto& [pattern, value] : types) {
    if (RE2::PartialMatch(in_lower_case(words), pattern)) return value;
  }
  return nullptr;
}

std::optional<std::string> corrected_template(const std::string& input_template,
                                              std::span<const std::string> lines) {
  JsonValue whole = parse_template(input_template);
  if (!whole.is_object() || whole.contains("value_base64")) return std::nullopt;
  if (whole.size() == 1 && whole.contains("value")) whole = JsonValue(whole["value"]);
  const JsonValue before = whole;
  JsonValue& record = whole.contains("value") && whole.contains("headers") ? whole["value"] : whole;
  if (!record.is_object()) return std::nullopt;

  // FastAPI responds with what Pydantic would print.
  std::string text = fmt::format("{}", fmt::join(lines, "\n"));
  for (const std::string& line : lines) {
    const JsonValue response = parse_json(line);
    for (const JsonValue& one : member_or_null(response, "detail")) {
      std::string path;
      for (const JsonValue& part : member_or_null(one, "loc")) path += "." + plain_text_of(part);
      if (RE2::Replace(&path, R"(^\.body\.)", ""))
        text += "\n" + path + "\n" + plain_text_of(member_or_null(one, "msg"));
    }
  }
  RE2::GlobalReplace(&text, R"(\\")", "\"");
  RE2::GlobalReplace(&text, R"(\\n)", "\n");

  correct_quoted_values(record, lines);
  for_each_complaint(missing_members, text, [&](const std::string& path, const std::string&) {
    add_member(record, path);
  });
  for_each_complaint(mistyped_members, text,
                     [&](const std::string& path, const std::string& words) {
                       if (const JsonValue wanted = value_wanted_by(words, path); !wanted.is_null())
                         member_at(record, path) = wanted;
                     });
  for_each_complaint(unwanted_members, text,
                     [&](const std::string& name, const std::string&) { record.erase(name); });
  // Python does not say which text it took for an object, but that is the member that it missed
  // last.
  if (RE2::PartialMatch(
          text, "string indices must be integers|'str' object has no attribute '(get|items)'") &&
      !record.empty() && record.back().is_string())
    record.back() = JsonValue{{"id", "{{id}}"}};

  if (whole == before || !add_placeholder(whole)) return std::nullopt;
  return json_template(whole);
}

}  // namespace faultline::harness
