#include "app/project/draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "app/records/text.h"
#include "base/text.h"
#include "harness/scenario/document.h"

namespace faultline::harness {
namespace {

constexpr std::size_t draft_columns = 100;

/// A program's own words may be part of the text, so no byte of it can end the comment.
std::string comment_lines(const std::string& text, const std::string& indent) {
  const std::string printable = one_line(text, SIZE_MAX);
  std::string lines;
  std::string line;
  for (const std::string_view word : list_items(printable, " ")) {
    if (word.empty()) continue;
    if (!line.empty() && indent.size() + line.size() + word.size() + 2 > draft_columns)
      lines += indent + "#" + std::exchange(line, {}) + "\n";
    line += " " + std::string(word);
  }
  return line.empty() ? lines : lines + indent + "#" + line + "\n";
}

/// JSON is easier to edit without escapes.
std::string draft_value(const std::string& text) {
  const auto needs_escape = [](char letter) {
    return letter == '\'' || letter < ' ' || letter > '~';
  };
  const bool is_literal =
      text.find_first_of("\"\\") != text.npos && std::ranges::none_of(text, needs_escape);
  return is_literal ? "'" + text + "'" : quote_text(text);
}

std::string draft_line(const DraftLine& line, const std::string& indent, const std::string& text) {
  return comment_lines(line.comment, indent) + indent + (line.is_active ? "" : "# ") + text + "\n";
}

std::string draft_list(const std::string& key, const std::vector<DraftLine>& lines) {
  if (lines.empty()) return {};
  if (lines.size() == 1)
    return draft_line(lines.front(), "",
                      fmt::format("{} = [{}]", key, draft_value(lines.front().value)));

  std::string text = key + " = [\n";
  for (const DraftLine& line : lines)
    text += draft_line(line, "    ", draft_value(line.value) + ",");
  return text + "]\n";
}

std::string draft_array(const std::vector<std::string>& values) {
  std::vector<std::string> words;
  for (const std::string& value : values) words.push_back(draft_value(value));
  return fmt::format("[{}]", fmt::join(words, ", "));
}

std::string draft_table(const std::string& name, const DraftVariables& entries) {
  std::string text = entries.empty() ? "" : "\n[" + name + "]\n";
  for (const auto& [key, line] : entries)
    text += draft_line(line, "", quote_key(key) + " = " + draft_value(line.value));
  return text;
}

std::string service_table(const std::string& prefix, const DraftService& service) {
  std::string text =
      "\n" + draft_line(service.name, "",
                        fmt::format("[{}service.{}]", prefix, quote_key(service.name.value)));
  const auto add = [&](const std::string& key, const std::string& value, bool is_active = true) {
    text += draft_line({"", "", is_active && service.name.is_active}, "", key + " = " + value);
  };
  add("command", draft_array(service.command));
  if (!service.directory.empty()) add("directory", draft_value(service.directory));
  if (service.count != 1) add("count", std::to_string(service.count));
  if (!service.addresses.empty()) add("addresses", draft_array(service.addresses));
  if (!service.hosts.empty()) add("hosts", draft_array(service.hosts));
  if (!service.env_files.empty()) add("env_file", draft_array(service.env_files));
  for (const auto& [name, line] : service.environment)
    add("environment." + quote_key(name), draft_value(line.value), line.is_active);
  return text;
}

}  // namespace

bool Draft::add(const std::string& key, DraftLine line) {
  std::vector<DraftLine>& lines = lists[key];
  if (std::ranges::count(lines, line.value, &DraftLine::value) > 0) return false;
  lines.push_back(std::move(line));
  return true;
}

std::vector<std::string> Draft::active(const std::string& key) const {
  std::vector<std::string> values;
  if (!lists.contains(key)) return values;
  for (const DraftLine& line : lists.at(key)) {
    if (line.is_active) values.push_back(line.value);
  }
  return values;
}

std::string draft_text(const Draft& draft) {
  std::string text =
      "# The tests of `faultline app`. Each key is one of its options, and the command line "
      "wins.\n";
  for (const std::string& note : draft.notes) text += "#\n" + comment_lines(note, "");

  const std::string test = "test." + quote_key(draft.name);
  const std::string prefix = draft.has_table ? test + "." : "";
  text += draft.has_table ? "\n[" + test + "]\n" : "\n";
  if (!draft.command.empty()) text += "command = " + draft_array(draft.command) + "\n";
  if (draft.count != 1) text += fmt::format("count = {}\n", draft.count);

  const std::vector<std::vector<std::string>> paragraphs{
      {"reads", "input_template", "enqueue", "writes", "dead_letter", "guarantee", "settle"},
      {"with", "setup", "responses", "topics", "partitions", "broker_addresses", "like", "login"},
      {"dotenv", "env_file"}};
  for (const std::vector<std::string>& keys : paragraphs) {
    std::string paragraph;
    for (const std::string& key : keys) {
      if (draft.lists.contains(key)) paragraph += draft_list(key, draft.lists.at(key));
      if (const auto line = draft.texts.find(key); line != draft.texts.end())
        paragraph += draft_line(
            line->second, "",
            key + " = " +
                (key == "partitions" ? line->second.value : draft_value(line->second.value)));
    }
    if (!paragraph.empty()) text += "\n" + paragraph;
  }

  text += draft_table(prefix + "environment", draft.environment);
  for (const DraftService& service : draft.services) text += service_table(prefix, service);
  return text + draft_table(prefix + "check", draft.checks);
}

}  // namespace faultline::harness
