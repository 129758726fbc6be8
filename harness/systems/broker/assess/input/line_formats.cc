#include "harness/systems/broker/assess/input/line_formats.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/properties.h"
#include "base/text.h"
#include "harness/systems/broker/assess/input/spring.h"

namespace faultline::harness::assess {
namespace {

// Kafka 2.2 and earlier print no blank after the colons, and have all settings of an entity in one
// line.
const RE2& topic_line() {
  static const RE2 pattern(
      R"(^Topic: ?(\S+)\s.*PartitionCount: ?(\d+)\s+ReplicationFactor: ?(\d+)\s+Configs: ?(.*)$)");
  return pattern;
}
const RE2& partition_line() {
  static const RE2 pattern(R"(^Topic: ?(\S+)\s+Partition: ?\d+\s.*?\sReplicas: ?([\d,]+))");
  return pattern;
}
const RE2& entity_line() {
  static const RE2 pattern(
      R"(^(?:All c|Dynamic c|Default c|C)onfigs for (topic|broker)s? '?([^\s']+)'?.*? are:?(.*)$)");
  return pattern;
}

bool matches(std::string_view line, const RE2& pattern) {
  return RE2::PartialMatch(std::string(line), pattern);
}

void keep_last_of_each_name(std::vector<Statement>& statements) {
  std::set<std::string> later;
  std::ranges::reverse(statements);
  std::erase_if(statements,
                [&](const Statement& statement) { return !later.insert(statement.name).second; });
  std::ranges::reverse(statements);
}

class ToolOutputReader {
 public:
  SettingsFile read(std::string_view text) && {
    for (const std::string_view line : list_items(text, "\n")) {
      ++line_;
      read_line(std::string(line));
    }

    // The replication factor is taken from the partition with the fewest replicas. The topic's own
    // line shows only the replica count of the first partition.
    for (const auto& [topic, replicas] : fewest_replicas_) file_.statements.push_back(replicas);
    return std::move(file_);
  }

 private:
  void read_line(const std::string& line) {
    std::string first;
    std::string second;
    std::string rest;

    if (RE2::PartialMatch(line, topic_line(), &topic_, &first, &second, &rest)) {
      file_.format = "kafka-topics";
      scope_ = Scope::topic;
      add("partitions", first);
      add("replication.factor", second);
      add_list(rest);
    } else if (RE2::PartialMatch(line, partition_line(), &topic_, &first)) {
      add_replicas(list_items(first).size());
    } else if (RE2::PartialMatch(line, entity_line(), &first, &second, &rest)) {
      scope_ = first == "topic" ? Scope::topic : Scope::broker;
      topic_ = first == "topic" ? second : "";
      precedence_ = line.starts_with("Default") ? -1 : 0;
      add_list(rest);
    } else if (const std::size_t end = line.find(" sensitive="); end != std::string::npos) {
      add_list(line.substr(0, end));
    }
  }

  void add(const std::string& name, const std::string& value) {
    if (value != "null")
      file_.statements.push_back({scope_, name, value, line_, topic_, precedence_});
  }

  // A value can have commas itself, as in cleanup.policy=compact,delete.
  void add_list(const std::string& list) {
    const std::size_t before = file_.statements.size();
    for (const std::string_view item : list_items(list)) {
      const std::size_t equals = item.find('=');
      if (equals != std::string_view::npos) {
        add(std::string(item.substr(0, equals)), std::string(item.substr(equals + 1)));
      } else if (file_.statements.size() > before) {
        file_.statements.back().value += "," + std::string(item);
      }
    }
  }

  void add_replicas(std::size_t count) {
    const Statement statement{
        Scope::topic, "replication.factor", std::to_string(count), line_, topic_, 1};
    const auto [known, is_new] = fewest_replicas_.try_emplace(topic_, statement);
    if (count < std::stoul(known->second.value)) known->second = statement;
  }

  SettingsFile file_{"kafka-configs"};
  std::map<std::string, Statement> fewest_replicas_;
  std::size_t line_ = 0;
  std::optional<Scope> scope_;
  std::string topic_;
  int precedence_ = 0;
};

}  // namespace

Result<SettingsFile> read_properties(std::string_view name, std::string_view text) {
  // Spring divides a file into documents, each of which may have a profile. This map is keyed by
  // the number of the line that ends each document.
  std::map<std::size_t, std::vector<Statement>> documents{{SIZE_MAX, {}}};
  static const RE2 line_end("\r\n?", RE2::Latin1);
  std::string with_line_feeds(text);
  RE2::GlobalReplace(&with_line_feeds, line_end, "\n");
  const std::vector<std::string_view> lines = list_items(with_line_feeds, "\n");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i] == "#---" || lines[i] == "!---") documents.try_emplace(i + 1);
  }
  TRY(parse_numbered_properties(
      name, text, [&](std::string_view key, std::string_view value, std::size_t line) {
        documents.lower_bound(line)->second.push_back(
            {{}, std::string(key), std::string(value), line});
        return Result<>();
      }));

  SettingsFile file{"properties"};
  for (auto& [end, statements] : documents) {
    mark_spring_profile(statements);
    std::ranges::move(statements, std::back_inserter(file.statements));
  }
  keep_last_of_each_name(file.statements);
  return file;
}

bool is_list_of_variables(std::string_view text) {
  static const RE2 variable(R"(^[^#=]*\b[A-Z_]*KAFKA_[A-Z0-9_]+=)");
  static const RE2 property(R"(^(?:acks|retries|[a-z]+\.[a-z.]+)\s*[=:])");
  const std::vector<std::string_view> lines = list_items(text, "\n");
  const auto has = [&](const RE2& pattern) {
    return std::ranges::any_of(lines,
                               [&](std::string_view line) { return matches(line, pattern); });
  };
  return has(variable) && !has(property);
}

std::vector<Statement> assignments_in(std::string_view text, std::size_t first_line) {
  static const RE2 spaced(R"(^([\w.-]+)\s*=\s+)");
  static const RE2 assignment(
      R"re((?:^|[\s"'])([A-Za-z][\w.-]*) *=(?:"([^"]*)"|'([^']*)'|([^\s"';\\]*)))re");
  std::vector<Statement> statements;
  std::size_t number = first_line;
  for (const std::string_view whole : list_items(text, "\n")) {
    std::string line(whole.starts_with('#') ? "" : whole.substr(0, whole.find(" #")));
    RE2::Replace(&line, spaced, R"(\1=)");

    re2::StringPiece rest(line);
    std::string name;
    std::array<std::string, 3> forms;  // Only one of them matches.
    while (RE2::FindAndConsume(&rest, assignment, &name, &forms[0], &forms[1], &forms[2]))
      statements.push_back({{}, name, forms[0] + forms[1] + forms[2], number});
    ++number;
  }
  keep_last_of_each_name(statements);
  return statements;
}

bool is_tool_output(std::string_view text) {
  return std::ranges::any_of(list_items(text, "\n"), [](std::string_view line) {
    const bool is_entry = line.find(" sensitive=") != std::string_view::npos &&
                          line.find(" synonyms={") != std::string_view::npos;
    return is_entry || matches(line, topic_line()) || matches(line, partition_line()) ||
           matches(line, entity_line());
  });
}

SettingsFile read_tool_output(std::string_view text) { return ToolOutputReader().read(text); }

}  // namespace faultline::harness::assess
