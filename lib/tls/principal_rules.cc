#include "tls/principal_rules.h"

#include <fmt/format.h>

#include "base/text.h"

namespace faultline::tls {
namespace {

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

/// Consumes the text up to and including the first unescaped slash.
std::optional<std::string_view> take_field(std::string_view& text) {
  for (std::size_t i = 0; i < text.size(); i += text[i] == '\\' ? 2u : 1u) {
    if (text[i] != '/') continue;
    const std::string_view field = text.substr(0, i);
    text.remove_prefix(i + 1);
    return field;
  }
  return std::nullopt;
}

std::string expanded(std::string_view replacement, const std::vector<std::string_view>& groups) {
  std::string name;
  for (std::size_t i = 0; i < replacement.size(); ++i) {
    const std::optional<std::size_t> group =
        integer_value<std::size_t>(replacement.substr(i + 1, 1));
    if (replacement[i] == '$' && group && *group < groups.size()) {
      name += groups[*group];
      ++i;
      continue;
    }
    if (replacement[i] == '\\' && i + 1 < replacement.size()) ++i;
    name += replacement[i];
  }
  return name;
}

}  // namespace

Result<PrincipalRules> PrincipalRules::parse(std::string_view text) {
  PrincipalRules parsed;
  do {
    const std::string_view start = text = without_blanks(text);
    const auto wrong = [&](std::string_view why) {
      return Error(Errc::invalid_argument,
                   fmt::format("ssl.principal.mapping.rules: {} at '{}'", why, start));
    };

    std::optional<std::string_view> pattern = "(?s).*";
    std::optional<std::string_view> replacement = "$0";
    char letter_case = 0;
    if (!take_prefix(text, "DEFAULT")) {
      pattern = take_prefix(text, "RULE:") ? take_field(text) : std::nullopt;
      replacement = take_field(text);
      if (!pattern || !replacement) return wrong("expected DEFAULT or RULE:pattern/replacement/");
      if (take_prefix(text, "L")) {
        letter_case = 'L';
      } else if (take_prefix(text, "U")) {
        letter_case = 'U';
      }
    }

    Result<Regex> compiled = Regex::compile(*pattern, Regex::Groups::captured);
    if (!compiled) return wrong(compiled.error().detail);
    parsed.rules_.push_back({*std::move(compiled), std::string(*replacement), letter_case});

    text = without_blanks(text);
    if (!text.empty() && !take_prefix(text, ",")) return wrong("expected a comma after the rule");
  } while (!text.empty());
  return parsed;
}

std::optional<std::string> PrincipalRules::name_of(std::string_view subject) const {
  for (const Rule& rule : rules_) {
    const std::vector<std::string_view> groups = rule.pattern.groups(subject);
    if (groups.empty()) continue;
    const std::string name = expanded(rule.replacement, groups);
    if (rule.letter_case == 'L') return in_lower_case(name);
    return rule.letter_case == 'U' ? in_capitals(name) : name;
  }
  return std::nullopt;
}

}  // namespace faultline::tls
