// The keys of [[program]], and what is wrong with it beyond the form of each value.
#include <algorithm>
#include <array>

#include "harness/systems/kafka/programs/identity.h"
#include "harness/systems/kafka/programs/programs.h"

faultline::harness::EnumNames<faultline::checkers::Guarantee> faultline::checkers::names_of(Guarantee) {
  using enum Guarantee;
  static constexpr auto names = std::to_array<std::pair<Guarantee, std::string_view>>(
      {{at_least_once, "at-least-once"}, {exactly_once, "exactly-once"}, {last_value, "last-value"}});
  return names;
}

namespace faultline::harness {

EnumNames<Suspect> names_of(Suspect) {
  static constexpr auto names =
      std::to_array<std::pair<Suspect, std::string_view>>({{Suspect::program, "program"}, {Suspect::broker, "broker"}});
  return names;
}

void describe(Fields& fields, Program& program) {
  fields.add("name", program.name, fixed);
  fields.add("count", program.count, {.min = 1, .max = 16, .fixed = true});
  fields.add("command", program.command, required);
  fields.add("directory", program.directory, fixed);
  fields.add("environment", program.environment, fixed);
  fields.add("reads", program.reads, fixed);
  fields.add("writes", program.writes, required);
  fields.add("guarantee", program.guarantee, fixed);
  fields.add("ordered", program.ordered, fixed);
  fields.add("id", program.id, fixed);
  fields.add("confirms", program.confirms, fixed);
  fields.add("input", program.input, fixed);
  fields.add("records", program.records, {.min = 1, .max = 100'000, .fixed = true});
  fields.add("input_time", program.input_time, fixed);
  fields.add("real_time", program.real_time, fixed);
  fields.add("suspect", program.suspect, fixed);
}

void check_programs(const Scenario& scenario, Problems& problems) {
  const KafkaSpec& spec = spec_of(scenario);
  if (spec.programs.empty() || !problems.all_was_read()) return;
  const Program& program = spec.programs.front();
  const auto require = [&](bool holds, std::string_view key, const std::string& complaint) {
    if (!holds) problems.add(item_path("program", 0) + "." + std::string(key), complaint);
  };
  if (std::ssize(client_names(scenario)) > program.count || !spec.properties.empty())
    problems.add("program", "a program is the only client of its scenario, and has no [[property]]");
  require(!program.command.empty() && !program.command.front().empty(), "command", "expected a program and its arguments");
  require(!program.writes.empty(), "writes", "expected a topic, or \"-\" for the lines that the program prints");
  std::vector<std::string_view> topics;
  for (const Topic& topic : spec.topics) topics.push_back(topic.name);
  for (const std::string& topic : program.reads) {
    require(std::ranges::count(topics, topic) > 0, "reads", unknown_word("topic", topic, topics));
    require(std::ranges::count(program.writes, topic) == 0, "writes",
            "'" + topic + "' is also read, so its records prove nothing");
  }
  for (const std::string& topic : program.writes)
    require(topic == standard_output || std::ranges::count(topics, topic) > 0, "writes", unknown_word("topic", topic, topics));
  require(program.input.empty() || !program.reads.empty(), "input", "the program reads no topic that could get it");
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const bool prints = std::ranges::count(program.writes, standard_output) > 0;
  require(!program.ordered || !is_last_value, "ordered", "last-value judges only the last record of each key");
  require(!is_last_value || !prints || !program.id.empty(), "id",
          "last-value of printed lines needs a pattern that finds the key");
  require(program.confirms.empty() || !(is_last_value || prints || program.ordered), "confirms",
          "it goes with at-least-once or exactly-once of topics, without an order");
  require(program.id != "key" || !(is_last_value || prints || program.ordered), "id",
          "'key' cannot tell the records of one key apart, and a printed line has none; name a part of the value");
  require(!program.real_time || program.count == 1, "count", "in real time the connections of instances cannot be told apart");
  Program without_confirmations = program;
  without_confirmations.confirms.clear();
  if (const Result<Identity> identity = Identity::of(program); !identity)
    require(false, Identity::of(without_confirmations) ? "confirms" : "id", identity.error().detail);
}

}  // namespace faultline::harness
