#include "harness/scenario/scenario_file.h"

#include <algorithm>
#include <utility>

#include "harness/scenario/rule_names.h"
#include "harness/scenario/setting.h"
#include "harness/scenario/toml_parser.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

/// The servers for which a scenario is checked. One with episodes always needs those of --cluster.
enum class CheckedFor : std::uint8_t { own_servers, cluster };

ReadScenario read_for(CheckedFor servers, const System& system, std::string_view text,
                      std::string_view name, std::span<const std::string> settings,
                      const Scenario* cluster, IdleRuleNames idle) {
  ParsedToml parsed = parse_toml(text);
  Problems problems;
  for (Problem& problem : parsed.problems) problems.unparsed(std::move(problem));

  for (std::size_t i = 0; i < settings.size(); ++i) {
    const auto number = static_cast<std::uint32_t>(i + 1);
    const Result<> applied = apply_setting(parsed.root, settings[i], number);
    if (!applied && problems.all_was_parsed())
      problems.unreadable({}, {0, number}, applied.error().detail);
  }

  ReadScenario read{Scenario(system), {}};
  read.scenario.name = name;
  fields_of(read.scenario).read({problems, parsed.root, ""});
  if (servers == CheckedFor::cluster) system.hosting().borrow_programs(read.scenario, *cluster);
  if (idle == IdleRuleNames::refused && problems.all_was_parsed() && problems.all_was_read() &&
      problems.count() == 0)
    check_rule_names(read.scenario, problems);
  if (cluster != nullptr && has_episodes(read.scenario))
    system.hosting().borrow_programs(read.scenario, *cluster);
  if (problems.all_was_parsed()) check_scenario(read.scenario, problems);
  if (problems.all_was_parsed() && idle == IdleRuleNames::refused)
    check_fault_ids(read.scenario, problems);

  read.notes = problems.notes();
  read.problems = std::move(problems).take();
  for (std::vector<Problem>* list : {&read.problems, &read.notes}) {
    for (Problem& problem : *list) {
      if (problem.at.line == 0 && problem.at.column != 0)
        problem.setting = settings[problem.at.column - 1];
    }
  }
  return read;
}

std::string_view table_of_problem(const Problem& problem) {
  return std::string_view(problem.path).substr(0, problem.path.rfind('.'));
}

}  // namespace

// Each table may be meant for our servers, and is then fitted to the cluster, or for the cluster's.
// So it is wrong only if it suits neither.
ReadScenario read_scenario(const System& system, std::string_view text, std::string_view name,
                           std::span<const std::string> settings, const Scenario* cluster,
                           IdleRuleNames idle) {
  ReadScenario own = read_for(CheckedFor::own_servers, system, text, name, settings, cluster, idle);
  if (cluster == nullptr || own.problems.empty()) return own;

  ReadScenario read = read_for(CheckedFor::cluster, system, text, name, settings, cluster, idle);
  std::erase_if(read.problems, [&](const Problem& problem) {
    return std::ranges::count(own.problems, table_of_problem(problem), table_of_problem) == 0;
  });
  read.notes = std::move(own.notes);
  return read;
}

Result<const System*> system_of(std::span<const System* const> systems, std::string_view text) {
  const ParsedToml parsed = parse_toml(text);
  const Node* const name = parsed.root.find("system");
  return name == nullptr || name->kind != Node::Kind::text ? systems.front()
                                                           : system_named(systems, name->text);
}

Result<const System*> system_named(std::span<const System* const> systems, std::string_view name) {
  std::vector<std::string_view> known;
  for (const System* system : systems) {
    if (system->catalog().name == name) return system;
    known.push_back(system->catalog().name);
  }
  return Error(Errc::invalid_argument, unknown_word("system", name, known));
}

std::vector<Problem> problems_of(const Scenario& scenario) {
  Problems problems;
  check_scenario(scenario, problems);
  check_fault_ids(scenario, problems);
  return std::move(problems).take();
}

Node document_of(const Scenario& scenario) {
  Scenario defaults(*scenario.system);
  // The cast is safe, because write() does not modify the scenario.
  return fields_of(const_cast<Scenario&>(scenario)).write(fields_of(defaults));
}

std::string write_scenario(const Scenario& scenario) {
  const Node document = document_of(without_idle_rule_names(scenario));
  return scenario.steps.empty() ? toml_text(document) : toml_text(document, "step");
}

}  // namespace faultline::harness
