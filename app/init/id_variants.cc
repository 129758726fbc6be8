#include "app/init/id_variants.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

namespace faultline::harness {
namespace {

constexpr std::size_t varied_members_max = 10;
constexpr int unlikely_rank = 2;
// The lengths of what replaces {{id}} and {{number}}.
constexpr std::size_t filled_id_bytes = 6;
constexpr std::size_t filled_number_bytes = 7;

using RankedMembers = std::multimap<int, JsonValue::json_pointer>;

/// Of an array only the first item counts. A date cannot take a placeholder.
void rank_members(const JsonValue& value, const JsonValue::json_pointer& path,
                  RankedMembers& found) {
  if (value.is_structured()) {
    for (const auto& [name, inner] : value.items()) {
      rank_members(inner, path / name, found);
      if (value.is_array()) break;
    }
    return;
  }

  static const RE2 is_fixed(R"(\{\{|^\d{4}-\d\d-\d\d($|[T ]))");
  const std::string text = plain_text_of(value);
  if (!(value.is_string() || value.is_number_integer()) || RE2::PartialMatch(text, is_fixed))
    return;
  const bool has_digit = value.is_string() && text.find_first_of("0123456789") != text.npos;
  const int by_value = has_digit ? 1 : unlikely_rank;
  found.emplace(names_an_id(path.back()) ? 0 : by_value, path);
}

/// {{digits}} stands for a {{number}} that keeps its quotes.
std::string placeholder_like(const JsonValue& value) {
  const std::string text = plain_text_of(value);
  if (!value.is_string()) return "{{number}}";
  if (RE2::FullMatch(text, R"(\w{8}(-\w{4}){3}-\w{12})")) return "{{uuid}}";
  if (RE2::FullMatch(text, R"(\d+)")) return "{{digits}}";
  if (text.find('@') != text.npos) return "{{id}}" + text.substr(text.find('@'));
  if (std::string prefix; RE2::FullMatch(text, R"((.*[-_:/])\d{1,7})", &prefix))
    return prefix + "{{number}}";
  if (!RE2::FullMatch(text, "[ -~]*")) return "{{id}}";
  return text.substr(0, text.size() - std::min(text.size(), filled_id_bytes)) + "{{id}}";
}

}  // namespace

std::vector<std::string> id_variants(const Sample& sample, bool only_likely) {
  const JsonValue marked = parse_template(sample.input_template);
  const JsonValue plain = sample.original.empty() ? marked : parse_template(sample.original);
  if (!plain.is_object() || plain.contains("value_base64")) return {};
  RankedMembers members;
  rank_members(plain, JsonValue::json_pointer(), members);
  while (members.size() > varied_members_max) members.erase(std::prev(members.end()));

  std::vector<std::string> variants;
  const auto add = [&](const JsonValue& record) {
    std::string text = plain_text_of(record);
    RE2::GlobalReplace(&text, R"re("\{\{number\}\}")re", "{{number}}");
    RE2::GlobalReplace(&text, R"(\{\{digits\}\})", "{{number}}");
    if (record != marked && record != plain && std::ranges::count(variants, text) == 0)
      variants.push_back(text);
  };
  JsonValue all_likely = plain;
  for (const auto& [rank, path] : members) {
    if (rank == unlikely_rank) add(all_likely);
    if (rank == unlikely_rank && only_likely) break;
    JsonValue one = plain;
    one[path] = placeholder_like(plain[path]);
    if (rank < unlikely_rank) all_likely[path] = one[path];
    add(one);

    // Only digits keep a text hexadecimal. They are no id there, so another member needs one.
    const std::string text = plain_text_of(plain[path]);
    if (!plain[path].is_string() || marked[path] != plain[path] ||
        !RE2::FullMatch(text, "[0-9a-fA-F]{8,}"))
      continue;
    one = marked;
    one[path] = text.substr(0, text.size() - filled_number_bytes) + "{{number}}";
    add(one);
  }
  add(all_likely);
  return variants;
}

}  // namespace faultline::harness
