#include "harness/programs/template.h"

#include <fmt/format.h>

#include "base/text.h"
#include "harness/programs/url.h"
#include "sim/process/machine.h"

namespace faultline::harness {
namespace {

constexpr std::string_view url_filter = "|url";

using TemplateTexts = std::map<std::string, std::string, std::less<>>;

TemplateTexts texts_of_node(const std::string& node) {
  const int number = std::stoi(node.substr(node.rfind('-') + 1));
  return {
      {"name", node}, {"number", std::to_string(number)}, {"number+1", std::to_string(number + 1)}};
}

/// Expands `text` once per node. The results are joined by newlines if `text` ends with "\n", and
/// otherwise by commas.
std::string for_each_node(std::string_view text, const NodeNames& nodes) {
  // In a TOML text with double quotes, \n has become a line break already.
  std::size_t line_end = text.ends_with('\n') ? 1 : 0;
  if (text.ends_with("\\n")) line_end = 2;
  const bool is_line = line_end > 0;
  std::string all;
  for (const std::string& node : nodes) {
    std::string one(text.substr(0, text.size() - line_end));
    for (const auto& [word, value] : texts_of_node(node)) {
      const std::string placeholder = "{" + word + "}";
      for (std::size_t at = one.find(placeholder); at != std::string::npos;
           at = one.find(placeholder, at))
        one.replace(at, placeholder.size(), value);
    }
    if (!all.empty()) all += is_line ? "\n" : ",";
    all += one;
  }
  return all;
}

}  // namespace

Result<std::string> fill_template(std::string_view text, const ProgramSpec& program,
                                  const std::string& node, const TemplateNames& names) {
  TemplateTexts texts = texts_of_node(node);
  texts.insert({{"data", sim::process::data_directory}, {"files", sim::process::files_directory}});
  texts.insert(names.texts.begin(), names.texts.end());
  for (const auto& [name, value] : program.parameters) texts.emplace(name, value.text);

  std::string filled;
  for (std::size_t begin = text.find("{{"); begin != std::string_view::npos;
       begin = text.find("{{")) {
    while (text.substr(begin).starts_with("{{{")) ++begin;
    const std::size_t colon = text.find_first_of(":}", begin);
    const bool is_list = colon != std::string_view::npos && text[colon] == ':';
    std::size_t end = text.find("}}", begin);
    if (end == std::string_view::npos)
      return Error(Errc::invalid_argument, "'{{' is not closed by '}}'");
    if (is_list && text.substr(end).starts_with("}}}")) ++end;  // The list's text ends with {name}.

    std::string_view word = text.substr(begin + 2, colon - begin - 2);
    const bool is_for_url = !is_list && word.ends_with(url_filter);
    if (is_for_url) word.remove_suffix(url_filter.size());
    if (is_list ? !names.lists.contains(word) : !texts.contains(word)) {
      std::string known;
      for (const auto& [name, value] : texts) known += fmt::format("{{{{{}}}}}, ", name);
      for (const auto& [name, nodes] : names.lists) known += fmt::format("{{{{{}:TEXT}}}}, ", name);
      known.resize(known.size() - 2);
      return Error(Errc::invalid_argument, fmt::format("there is no {}; there are {}",
                                                       text.substr(begin, end + 2 - begin), known));
    }

    filled += text.substr(0, begin);
    const std::string value = is_list ? for_each_node(text.substr(colon + 1, end - colon - 1),
                                                      names.lists.find(word)->second)
                                      : texts.find(word)->second;
    filled += is_for_url ? percent_encoded(value) : value;
    text.remove_prefix(end + 2);
  }
  return filled + std::string(text);
}

std::vector<std::string> parameter_variables(const ProgramSpec& program,
                                             const TemplateNames& names) {
  std::vector<std::string> variables;
  for (const auto& [name, value] : program.parameters) {
    const auto passed = names.texts.find(name);
    variables.push_back(fmt::format("PARAM_{}={}", in_capitals(name),
                                    passed != names.texts.end() ? passed->second : value.text));
  }
  return variables;
}

}  // namespace faultline::harness
