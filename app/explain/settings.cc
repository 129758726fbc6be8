#include "app/explain/settings.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/model/server_kind.h"
#include "app/records/text.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

std::string in_any_spelling(std::string pattern) {
  RE2::GlobalReplace(&pattern, " ", "[._-]?");
  return "(?i)(" + pattern + ")";
}

struct Mention {
  reports::StackFrame place;
  std::string from_setting;  // To the end of its value, without a comment.
};

std::vector<Mention> mentions_in(const ProjectText& file, const RE2& spellings) {
  constexpr std::size_t mentions_max = 20;
  constexpr std::size_t source_bytes_max = 200;
  static const RE2 in_comment(R"(^\s*(\*|/\*|import )|(^|\s)(#|//))", RE2::Latin1);
  static const RE2 comment(R"(\s(#|//).*)", RE2::Latin1);
  // A formatter may have moved the value to the next line, or several settings to one.
  static const RE2 following_value(R"(^((?:_CONFIG)?["']?\]?\s*[,:=(]?\s*(?:[^,(\n]|\([^)\n]*)*))",
                                   RE2::Latin1);
  std::vector<Mention> found;
  const std::string& text = file.text;
  re2::StringPiece rest(text);
  for (re2::StringPiece match;
       found.size() < mentions_max && RE2::FindAndConsume(&rest, spellings, &match);) {
    const auto first = static_cast<std::size_t>(match.data() - text.data());
    const std::size_t last = first + match.size() - 1;
    const std::size_t begin = text.rfind('\n', last) + 1;
    const std::size_t end = std::min(text.find('\n', last), text.size());
    if (RE2::PartialMatch(text.substr(begin, last - begin), in_comment)) continue;

    const auto line = std::ranges::count(std::string_view(text).substr(0, begin), '\n') + 1;
    std::string value;
    if (!match.ends_with("true") && !match.ends_with("false"))
      RE2::PartialMatch(rest, following_value, &value);
    found.push_back({{file.path, static_cast<std::uint32_t>(line), "",
                      one_line(text.substr(begin, end - begin), source_bytes_max), true},
                     std::string(match) + value});
    RE2::GlobalReplace(&found.back().from_setting, comment, "");
  }
  return found;
}

}  // namespace

bool is_script(const std::string& path) {
  static const RE2 script(R"(\.(py|[cm]?js|ts|rb|php)$)", RE2::Latin1);
  return RE2::PartialMatch(path, script);
}

bool has_opened(const std::set<std::string>& opened, const std::string& path) {
  if (opened.contains(path) || !path.ends_with(".ts")) return opened.contains(path);
  const std::string compiled = path.substr(0, path.size() - 2).substr(path.rfind('/')) + "js";
  return std::ranges::any_of(opened,
                             [&](const std::string& one) { return one.ends_with(compiled); });
}

const ClientSetting* setting_behind(std::string_view fix) {
  for (const ServerKind* kind : server_kinds()) {
    for (const ClientSetting& setting : kind->settings) {
      if (std::ranges::count(list_items(setting.fixes, " "), fix) > 0) return &setting;
    }
  }
  return nullptr;
}

std::optional<reports::StackTrace> find_setting(const ClientSetting& setting,
                                                const CodeLeads& leads,
                                                std::span<const ProjectText> files) {
  const RE2 spellings(in_any_spelling(setting.spellings), RE2::Latin1);
  const RE2 harmful(in_any_spelling(setting.harmful), RE2::Latin1);
  std::vector<reports::StackFrame> blamed;
  bool is_mentioned = false;
  for (const ProjectText& file : files) {
    for (const auto& [place, from_setting] : mentions_in(file, spellings)) {
      is_mentioned = true;
      if (!file.is_used) continue;
      const bool is_harmful = RE2::PartialMatch(from_setting, harmful);
      // No request shows such a setting, so the line that turns it off may be the one in force.
      if (!is_harmful && setting.acts_in_background) return std::nullopt;
      const bool is_new =
          blamed.empty() || blamed.back().file != place.file || blamed.back().line != place.line;
      if (is_harmful && is_new) blamed.push_back(place);
    }
  }

  if (!blamed.empty())
    return {{fmt::format(
                 "The project sets {} here.{}", setting.name,
                 blamed.size() > 1 ? " The run does not show which of these lines applies." : ""),
             blamed}};
  const auto has_library = [&](std::string_view name) {
    return name == "any" || leads.libraries.contains(std::string(name));
  };
  const bool has_sources = std::ranges::any_of(files, [](const ProjectText& file) {
    return file.is_used && (is_script(file.path) ||
                            RE2::PartialMatch(file.path, R"(\.(go|java|kt|scala|cs|rs|cc?|cpp)$)"));
  });
  if (is_mentioned || !has_sources ||
      std::ranges::none_of(list_items(setting.default_of, " "), has_library))
    return std::nullopt;
  return {
      {fmt::format("No file or variable of the program sets {}, so the default applies, unless a "
                   "dependency changes it.",
                   setting.name)}};
}

}  // namespace faultline::harness
