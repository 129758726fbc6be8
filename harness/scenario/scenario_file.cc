#include "harness/scenario/scenario_file.h"

#include <utility>

#include "harness/scenario/setting.h"
#include "harness/scenario/toml_parser.h"

namespace faultline::harness {

ReadScenario read_scenario(const System& system, std::string_view text, std::string_view name,
                           std::span<const std::string> settings) {
  ParsedToml parsed = parse_toml(text);
  Problems problems;
  for (Problem& problem : parsed.problems) problems.unparsed(std::move(problem));
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const auto number = static_cast<std::uint32_t>(i + 1);
    const Result<> applied = apply_setting(parsed.root, settings[i], number);
    if (!applied && problems.all_was_parsed()) problems.unreadable({}, {0, number}, applied.error().detail);
  }
  ReadScenario read{Scenario(system), {}};
  read.scenario.name = name;
  fields_of(read.scenario).read({problems, parsed.root, ""});
  if (problems.all_was_parsed()) check_scenario(read.scenario, problems);
  read.problems = std::move(problems).take();
  for (Problem& problem : read.problems) {
    if (problem.at.line == 0 && problem.at.column != 0) problem.setting = settings[problem.at.column - 1];
  }
  return read;
}

std::vector<Problem> problems_of(const Scenario& scenario) {
  Problems problems;
  check_scenario(scenario, problems);
  return std::move(problems).take();
}

Node document_of(const Scenario& scenario) {
  Scenario defaults(*scenario.system);
  return fields_of(const_cast<Scenario&>(scenario)).write(fields_of(defaults));  // writing changes nothing
}

std::string write_scenario(const Scenario& scenario) { return toml_text(document_of(scenario)); }

}  // namespace faultline::harness
