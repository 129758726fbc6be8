#include "app/init/sample_search.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "app/init/record_types.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

constexpr std::size_t records_per_file_max = 20;
constexpr std::size_t records_found_max = 2'000;
constexpr std::size_t literal_bytes_max = 32 << 10;
constexpr std::size_t lead_in_bytes = 300;

/// A library may map orderId in the code to order_id in a record.
std::string plain_word(std::string word) {
  std::erase_if(word, [](char letter) { return letter == '_' || letter == '-'; });
  return in_lower_case(word);
}

void add_member_names(const JsonValue& value, std::set<std::string>& names) {
  if (!value.is_structured()) return;
  for (const auto& [name, inner] : value.items()) {
    if (value.is_object()) names.insert(plain_word(name));
    add_member_names(inner, names);
  }
}

/// Returns the object with which the text begins, up to its closing brace.
std::string_view object_at(std::string_view text) {
  int depth = 0;
  for (std::size_t index = 0; index < std::min(text.size(), literal_bytes_max); ++index) {
    depth += int{text[index] == '{'} - int{text[index] == '}'};
    if (depth == 0) return text.substr(0, index + 1);
  }
  return {};
}

/// Turns a literal of Python or JavaScript, or JSON within a string, into JSON. A value that is
/// computed becomes a text with an id, which the program's complaints can correct.
std::string as_json(std::string literal) {
  // A vertical tab keeps a keyword from being taken for a computed value.
  static const std::pair<RE2, const char*> repairs[] = {
      {R"(\\")", "\""},
      {R"(\s(#|//) .*)", ""},
      {R"('([^'"\n]*)')", R"("\1")"},
      {R"(([{,]\s*)([A-Za-z_]\w*)\s*:)", R"(\1"\2":)"},
      {R"(,(\s*[}\]]))", R"(\1)"},
      {R"((:\s*)[Tt]rue\b)", "\\1\vtrue"},
      {R"((:\s*)[Ff]alse\b)", "\\1\vfalse"},
      {R"((:\s*)(None|null)\b)", "\\1\vnull"},
      {R"re("(\w+)":\s*[A-Za-z_`](?:\((?:[^()]|\([^()]*\))*\)|\{[^{}]*\}|[^,}\n])*)re",
       R"("\1": "{{id}}-\1")"},
      {"\v", ""}};
  for (const auto& [pattern, replacement] : repairs) {
    if (!parse_json(literal).is_discarded()) break;
    RE2::GlobalReplace(&literal, pattern, replacement);
  }
  return literal;
}

}  // namespace

// The files of build tools have names and versions, as many records do.
bool may_describe_input(const std::filesystem::path& file) {
  static const RE2 kinds(R"(.*\.(avsc|json|jsonl|ndjson|md|ya?ml|http|rest|sh))");
  static const RE2 of_tools(
      R"(\..*|(package|composer|.*[.-]lock|npm-shrinkwrap|[jt]sconfig.*|nest-cli)\.(json|yaml))");
  const std::string name = file.filename();
  return is_source_file(file) || (RE2::FullMatch(name, kinds) && !RE2::FullMatch(name, of_tools));
}

SampleSearch::SampleSearch(std::span<const ProjectText> files) {
  static const RE2 word(R"((\w+))", RE2::Latin1);
  static const RE2 beginning(R"((\{)\s*\\?["']?[\w$@-]+\\?["']?\s*:)", RE2::Latin1);
  for (const ProjectText& file : files) {
    re2::StringPiece rest(file.text);
    const bool is_code = is_source_file(file.path) && !is_test_file(file.path);
    for (std::string one; is_code && RE2::FindAndConsume(&rest, word, &one);)
      words_of_code_.insert(plain_word(one));
    if (RE2::PartialMatch(file.path, R"(\.(avsc|json|jsonl|ndjson)$)")) {
      add(file.path, file.text, "");
      continue;
    }

    // The literals of the program itself are mostly its settings and its output.
    if (is_code && file.is_used) continue;
    rest = file.text;
    re2::StringPiece brace;
    for (std::size_t count = 0;
         count < records_per_file_max && RE2::FindAndConsume(&rest, beginning, &brace); ++count) {
      const auto at = static_cast<std::size_t>(brace.data() - file.text.data());
      const std::string_view literal = object_at(std::string_view(file.text).substr(at));
      // In JavaScript, the left side of an assignment looks like an object too.
      if (file.text.compare(at + literal.size(), 3, " = ") == 0) continue;
      add(file.path, as_json(std::string(literal)),
          file.text.substr(at - std::min(at, lead_in_bytes), std::min(at, lead_in_bytes)));
      if (!literal.empty()) rest = re2::StringPiece(file.text).substr(at + literal.size());
    }
  }
  // A real record has values that pass a validation, so a type only adds its evidence to it.
  for (const auto& [file, name, record, uses] : typed_records(files)) {
    std::set<std::string> members;
    add_member_names(record, members);
    const auto real = std::ranges::find(found_, members, &Found::members);
    if (real == found_.end()) {
      add(file, json_template(record), uses, uses.empty() ? plain_word(name) : "");
    } else {
      real->before += uses;
    }
  }
}

void SampleSearch::add(const std::string& file, std::string record, std::string before,
                       std::string type) {
  if (found_.size() == records_found_max) return;
  // The file may be one with credentials, and faultline.toml gets committed.
  static const RE2 secret(
      R"re((?i)("[\w-]*(?:secret|pass(?:w|\b)|pwd|authorization|token|credential|(?:private|api|access|signing).?key)[\w-]*"\s*:\s*)"(?:\\.|[^"\\])*")re",
      RE2::Latin1);
  RE2::GlobalReplace(&record, secret, R"(\1"Example-0123456789")");
  RE2::GlobalReplace(&record, R"(://[^/"@]*@)", "://");
  Found found{samples_in(file, record), std::move(before), {}, std::move(type)};
  if (found.forms.empty()) return;
  const JsonValue whole = parse_template(found.forms.back().input_template);
  add_member_names(whole.contains("headers") ? member_or_null(whole, "value") : whole,
                   found.members);
  found_.push_back(std::move(found));
}

std::vector<Sample> SampleSearch::samples_for(const std::string& input) const {
  constexpr std::size_t members_counted_max = 8;
  constexpr std::size_t weight_of_name = 6;
  std::string name = input;
  RE2::Replace(&name, R"(^(.*://[^/]*|[\w-]+:))", "");

  std::multimap<std::size_t, const Found*, std::greater<>> by_score;
  for (const Found& one : found_) {
    const std::string stem =
        !one.type.empty() ? one.type : in_lower_case(one.forms.front().file.stem().string());
    const auto is_in_stem = [&](std::string_view word) {
      if (word.ends_with('s')) word.remove_suffix(1);
      return word.size() > 2 && stem.find(in_lower_case(word)) != std::string::npos;
    };
    const bool is_named =
        (one.before.empty() && std::ranges::any_of(list_items(name, "._-/:"), is_in_stem)) ||
        (name.size() > 2 && one.before.find(name) != std::string::npos);
    if (!one.type.empty() && !is_named) continue;
    const auto known = static_cast<std::size_t>(std::ranges::count_if(
        one.members,
        [this](const std::string& member) { return words_of_code_.contains(member); }));
    const bool is_known = 3 * known >= 2 * one.members.size();
    if (is_named || is_known || one.forms.front().needs_registry)
      by_score.emplace((is_named && one.type.empty() ? weight_of_name : 0) +
                           (is_known ? std::min(known, members_counted_max) : 0),
                       &one);
  }

  std::vector<Sample> samples;
  std::set<std::set<std::string>> shapes;
  for (const auto& [score, one] : by_score) {
    if (shapes.insert(one->members).second || one->forms.front().needs_registry)
      samples.insert(samples.end(), one->forms.begin(), one->forms.end());
  }
  return samples;
}

}  // namespace faultline::harness
