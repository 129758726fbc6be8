#include "harness/systems/broker/assess/input/unread_lines.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "base/text.h"

namespace faultline::harness::assess {
namespace {

struct RiskyValue {
  Scope scope;
  std::string_view name;
  // This field and `values` are regular expressions for lower-case text.
  std::string_view spellings;
  std::string_view values;
};
constexpr auto risky_values = std::to_array<RiskyValue>({
    {Scope::producer, "acks", "(?:^|[^a-z]|required)acks", "0|1|none|leader"},
    {Scope::producer, "enable.idempotence", "enable.?idempotence", "false"},
    {Scope::consumer, "enable.auto.commit", "enable.?auto.?commit", "true"},
    {Scope::topic, "replication.factor", "replication.?factor", "1|2"},
    {Scope::topic, "min.insync.replicas", "min.?in.?sync.?replicas", "1"},
    {Scope::topic, "unclean.leader.election.enable", "unclean.?leader.?election(?:.?enabled?)?",
     "true"},
});

// Matches lines about other products, or about the internal topics of Kafka and its tools.
bool is_about_something_else(const std::string& line) {
  static const RE2 others(
      R"(^[#!]|^//|(?:connect|confluent|control.center|ksql|schema.registry|kafkastore|storage|dfs|)"
      R"(state.topic|metadata.topic|metrics|offsets.?topic|state.?log)[\w.-]*(?:factor|acks|replicas|commit))");
  return RE2::PartialMatch(line, others);
}

bool is_for(const RiskyValue& risky, std::optional<Scope> role) {
  return !role || role == risky.scope || (role == Scope::broker && risky.scope == Scope::topic);
}

// Returns whether the parser has already accounted for this value. Line numbers need not match,
// because a YAML alias moves a value to another line, and a later assignment overrides an earlier
// one.
bool is_read(const SettingsFile& file, const RiskyValue& risky, const std::string& value,
             std::size_t line) {
  const bool last_counts = is_among(file.format, "properties variables");
  return std::ranges::any_of(file.statements, [&](const Statement& one) {
    const Setting* setting = find_setting(risky.scope, one.name);
    if (setting == nullptr) setting = find_near_miss(risky.scope, one.name);
    if (setting == nullptr || setting->name != risky.name) return false;
    return one.line == line || in_lower_case(one.value) == value ||
           (last_counts && one.line > line);
  });
}

}  // namespace

void add_unread_risks(SettingsFile& file, std::string_view text, std::optional<Scope> role) {
  constexpr int above_all = 100;
  for (const RiskyValue& risky : risky_values) {
    // A chart's values contain a default for topics even if they create no topics.
    if (!is_for(risky, role) || (file.format == "Helm" && risky.name == "replication.factor"))
      continue;
    const RE2 pattern(std::string(risky.spellings) + R"([\]\\"'\s:=]+()" +
                      std::string(risky.values) + R"()\b)");

    std::size_t number = 0;
    for (const std::string_view whole : list_items(text, "\n")) {
      ++number;
      const std::string line =
          in_lower_case(whole.substr(0, std::min(whole.find(" #"), whole.find(" synonyms={"))));
      std::string value;
      if (!RE2::PartialMatch(line, pattern, &value) || is_about_something_else(line) ||
          is_read(file, risky, value, number))
        continue;

      file.statements.push_back({risky.scope, std::string(risky.name), value, number, "", above_all,
                                 "has a risky value in a location that is not understood"});
      break;
    }
  }
}

}  // namespace faultline::harness::assess
