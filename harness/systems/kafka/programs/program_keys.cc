// The keys of [[program]], and what is wrong with it beyond the form of each value.
#include <algorithm>
#include <array>

#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/wire/error_codes.h"
#include "harness/systems/kafka/programs/wire/identity.h"
#include "harness/systems/kafka/programs/wire/request_probes.h"

faultline::harness::EnumNames<faultline::checkers::Guarantee> faultline::checkers::names_of(Guarantee) {
  using enum Guarantee;
  static constexpr auto names = std::to_array<std::pair<Guarantee, std::string_view>>(
      {{at_least_once, "at-least-once"}, {exactly_once, "exactly-once"}, {last_value, "last-value"}});
  return names;
}

namespace faultline::harness {
namespace {

void check_error_code(const std::string& path, const FaultParameters& fault, Problems& problems) {
  const RequestProbes* aim = probes_named(fault.when);
  std::vector<std::string_view> known;
  for (const InjectedError& error : injected_errors()) {
    const bool is_of_request = aim == nullptr || aim->api == error.api;
    if (is_of_request && std::ranges::count(known, to_string(error.code)) == 0) known.push_back(to_string(error.code));
  }

  if (!fault.error.empty() && std::ranges::count(known, fault.error) == 0)
    problems.add(path + ".error", unknown_word(aim == nullptr ? "error code" : "error code of this request", fault.error, known));
}

void check_topic(const std::string& path, const FaultParameters& fault, const Scenario& scenario, Problems& problems) {
  std::vector<std::string_view> known;
  for (const Topic& topic : spec_of(scenario).topics) known.push_back(topic.name);
  if (!fault.topic.empty() && std::ranges::count(known, fault.topic) == 0)
    problems.add(path + ".topic", unknown_word("topic", fault.topic, known));
}

void check_faults_of_program(const Scenario& scenario, Problems& problems) {
  const auto check = [&](const std::string& path, const FaultParameters& fault, std::optional<FaultKind> kind) {
    if (kind == FaultKind::error_response) check_error_code(path, fault, problems);
    if (kind == FaultKind::no_leader) check_topic(path, fault, scenario, problems);
    if (kind == FaultKind::unresolved_names && program_of(scenario)->real_time)
      problems.add(path + ".kind", "in real time the program has the machine's own resolver");
  };
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    check(item_path("fault", i), scenario.faults[i], scenario.faults[i].kind);
  for (const auto& [name, family] : scenario.chaos.families) check(path_below("chaos", name), family, family_kind(name, family));
}

}  // namespace

EnumNames<Suspect> names_of(Suspect) {
  static constexpr auto names =
      std::to_array<std::pair<Suspect, std::string_view>>({{Suspect::program, "program"}, {Suspect::broker, "broker"}});
  return names;
}

EnumNames<Warning> names_of(Warning) {
  using enum Warning;
  static constexpr auto names = std::to_array<std::pair<Warning, std::string_view>>({{crash, "crash"},
                                                                                     {rewind, "rewind"},
                                                                                     {standstill, "standstill"},
                                                                                     {hang, "hang"},
                                                                                     {stopped_commits, "stopped-commits"},
                                                                                     {failed_sends, "failed-sends"},
                                                                                     {aborted_input, "aborted-input"}});
  return names;
}

void describe(Fields& fields, Program& program) {
  fields.add("name", program.name, fixed);
  fields.add("count", program.count, {.min = 1, .max = 16, .fixed = true});
  fields.add("command", program.command, required);
  fields.add("directory", program.directory, fixed);
  fields.add("environment", program.environment, fixed);
  fields.add("pass_environment", program.pass_environment, fixed);
  fields.add("reads", program.reads, fixed);
  fields.add("writes", program.writes, required);
  fields.add("guarantee", program.guarantee, fixed);
  fields.add("ordered", program.ordered, fixed);
  fields.add("fail_on", program.fail_on, fixed);
  fields.add("id", program.id, fixed);
  fields.add("confirms", program.confirms, fixed);
  fields.add("input", program.input, fixed);
  fields.add("records", program.records, {.min = 1, .max = 100'000, .fixed = true});
  fields.add("input_time", program.input_time, fixed);
  fields.add("input_transactions", program.input_transactions, fixed);
  fields.add("input_gaps", program.input_gaps, fixed);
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
  require(program.confirms.empty() || !(is_last_value || prints), "confirms",
          "it goes with at-least-once or exactly-once of topics");
  require(program.id != "key" || !(is_last_value || prints || program.ordered), "id",
          "'key' cannot tell the records of one key apart, and a printed line has none; name a part of the value");
  require(!program.real_time || program.count == 1, "count", "in real time the connections of instances cannot be told apart");
  require(!program.input_transactions || !program.reads.empty(), "input_transactions", "the program reads no topic");
  require(!program.input_gaps || !program.reads.empty(), "input_gaps", "the program reads no topic");
  check_faults_of_program(scenario, problems);

  Program without_confirmations = program;
  without_confirmations.confirms.clear();
  if (const Result<Identity> identity = Identity::of(program); !identity)
    require(false, Identity::of(without_confirmations) ? "confirms" : "id", identity.error().detail);
}

}  // namespace faultline::harness
