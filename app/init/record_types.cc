#include "app/init/record_types.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "app/init/complaints.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

constexpr std::size_t types_max = 1'000;
constexpr std::size_t typed_members_max = 300;  // Of one record, with those of its parts.
constexpr int type_depth_max = 4;
constexpr std::size_t use_bytes = 300;
constexpr std::size_t uses_bytes_max = 20 * use_bytes;

struct TypeSyntax {
  std::string_view ending;
  RE2 declaration;  // Its groups are the name and the body.
  RE2 member;
  bool has_type_first;
};

struct DeclaredType {
  const ProjectText* file = nullptr;
  std::vector<std::pair<std::string, std::string>> members{};  // Their names and their types.
};

using DeclaredTypes = std::map<std::string, DeclaredType>;

void add_types_in(const ProjectText& file, DeclaredTypes& types) {
  static const TypeSyntax syntaxes[] = {
      {".go", R"((?s)type (\w+) struct \{(.*?)\n\})", R"((\S+)\s+`[^`\n]*json:"(\w+))", true},
      {".java", R"((?s)\brecord (\w+)\s*\((.*?\)))", R"(([\w<>\[\]]+) (\w+)\s*[,)])", true},
      {".java", R"((?s)\bclass (\w+)(.*))", R"((?:private|public) (?:final )?([\w<>\[\]]+) (\w+);)",
       true},
      {".py", R"((?m)^class (\w+).*:\n((?: .*\n|\r?\n)*))",
       R"((?m)^    (\w+): ([\w.\[\], |]+)\r?$)", false},
      {".ts", R"((?s)\b(?:interface|class|type) (\w+)[^{;]*\{(.*?)\n\})",
       R"((\w+)!?: ([\w\[\]]+);)", false}};
  std::string text = file.text;
  if (file.path.ends_with(".java"))
    RE2::GlobalReplace(&text, R"re(@\w+\(("[^"]*"|[^)"])*\))re", "");
  for (const TypeSyntax& syntax : syntaxes) {
    re2::StringPiece rest(text);
    re2::StringPiece body;
    for (std::string name; file.path.ends_with(syntax.ending) && types.size() < types_max &&
                           RE2::FindAndConsume(&rest, syntax.declaration, &name, &body);) {
      DeclaredType declared{&file};
      for (std::string first, second; RE2::FindAndConsume(&body, syntax.member, &first, &second);)
        declared.members.push_back(syntax.has_type_first ? std::pair(second, first)
                                                         : std::pair(first, second));
      if (!declared.members.empty()) types.emplace(name, std::move(declared));
    }
  }
}

JsonValue value_of_type(const std::string& type, const std::string& member,
                        const DeclaredTypes& types, int depth, std::size_t& members_left) {
  std::string name;
  RE2::PartialMatch(type, R"((\w+)\W*(?:None)?$)", &name);
  JsonValue value = value_wanted_by(name == "Time" || name == "Instant" ? "date" : name, member);
  if (value.is_null()) value = "{{id}}-" + member;
  if (types.contains(name)) {
    value = JsonValue::object();
    for (const auto& [inner, its_type] : types.at(name).members) {
      if (depth == type_depth_max || members_left == 0) break;
      value[inner] = value_of_type(its_type, inner, types, depth + 1, --members_left);
    }
  }
  return RE2::PartialMatch(type, R"(\[\]|([Ll]ist|Set)[<\[])") ? JsonValue::array({value}) : value;
}

std::map<std::string, std::string> uses_of(const DeclaredTypes& types,
                                           std::span<const ProjectText> files) {
  static const RE2 decoding(
      R"((Unmarshal\(|\.Decode\(|BindJSON\(|Listener\(|@RequestBody|@Payload|@Body|readValue\(|JSON\.parse\(|\(\*\*|model_validate|parse_(?:obj|raw)))",
      RE2::Latin1);
  static const RE2 word(R"((\w+))", RE2::Latin1);
  std::map<std::string, std::string> uses;
  for (const ProjectText& file : files) {
    if (!is_source_file(file.path) || is_test_file(file.path) || !file.is_used) continue;
    re2::StringPiece rest(file.text);
    for (re2::StringPiece found; RE2::FindAndConsume(&rest, decoding, &found);) {
      const auto at = static_cast<std::size_t>(found.data() - file.text.data());
      const std::string around = file.text.substr(at - std::min(at, use_bytes / 3), use_bytes);
      re2::StringPiece words(around);
      for (std::string name; RE2::FindAndConsume(&words, word, &name);) {
        if (types.contains(name) && uses[name].size() < uses_bytes_max) uses[name] += around;
      }
    }
  }
  return uses;
}

}  // namespace

std::vector<TypedRecord> typed_records(std::span<const ProjectText> files) {
  DeclaredTypes types;
  for (const ProjectText& file : files) {
    if (is_source_file(file.path) && !is_test_file(file.path)) add_types_in(file, types);
  }

  std::vector<TypedRecord> records;
  std::map<std::string, std::string> all_uses = uses_of(types, files);
  for (const auto& [name, type] : types) {
    const ProjectText& file = *type.file;
    const std::string& uses = all_uses[name];
    std::size_t members_left = typed_members_max;
    JsonValue record = value_of_type(name, "", types, 0, members_left);
    // The converters of Spring take the class of a message from this header.
    if (std::string package; uses.find("Listener(") != std::string::npos &&
                             RE2::PartialMatch(file.text, R"(package ([\w.]+);)", &package))
      record = JsonValue{{"value", record}, {"headers", {{"__TypeId__", package + "." + name}}}};
    records.push_back({file.path, name, std::move(record), uses});
  }
  std::ranges::sort(records, {},
                    [](const TypedRecord& one) { return std::pair(one.uses.empty(), one.name); });
  return records;
}

}  // namespace faultline::harness
