#include "harness/scenario/scenario_file.h"

#include <algorithm>
#include <tuple>

#include "harness/scenario/field_reader.h"
#include "harness/scenario/field_writer.h"
#include "harness/scenario/setting.h"
#include "harness/scenario/toml_parser.h"

namespace faultline::harness {
namespace {

// The place of the value at `path`, or of the nearest one that holds it.
Position position_of(const Reading& reading, std::string path) {
  while (true) {
    const auto found = reading.positions.find(path);
    if (found != reading.positions.end()) return found->second;
    const std::size_t cut = path.find_last_of(".[");
    if (cut == std::string::npos) return {};
    path.resize(cut);
  }
}

// Older files count controllers from 0.
void call_controllers_by_id(const Scenario& scenario, FaultParameters& fault) {
  if (!scenario.cluster.dedicated_controllers.high) return;
  const std::vector<std::string> controllers = voter_names(scenario);
  for (std::size_t i = 0; i < controllers.size(); ++i) {
    for (std::string* name : {&fault.node, &fault.peer}) {
      if (*name == "controller-" + std::to_string(i)) *name = controllers[i];
    }
  }
}

// Users keep the explicit scenarios of failures. Those of older programs name a node for every drawn fault, needed or not.
void accept_older_files(Scenario& scenario) {
  for (FaultSpec& fault : scenario.faults) {
    call_controllers_by_id(scenario, fault);
    if (!fault.id.empty() && !info_of(fault.kind).takes_node) fault.node.clear();
  }
  for (auto& [key, family] : scenario.chaos.families) call_controllers_by_id(scenario, family);
}

}  // namespace

ReadScenario read_scenario(std::string_view text, std::string_view name, std::span<const std::string> settings) {
  ReadScenario result;
  ParsedToml parsed = parse_toml(text);
  Reading reading;
  reading.problems = std::move(parsed.problems);
  reading.is_partial = !reading.problems.empty();
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const auto number = static_cast<std::uint32_t>(i + 1);
    const Result<> applied = apply_setting(parsed.root, settings[i], number);
    if (!applied && !reading.is_partial) {
      reading.problems.push_back({{0, number}, {}, applied.error().detail});
    }
  }
  result.scenario.name = name;
  read_value(reading, parsed.root, "", result.scenario, Limits{});
  if (!reading.is_partial) {
    accept_older_files(result.scenario);
    for (Problem& problem : problems_of(result.scenario, reading.unread)) {
      problem.at = position_of(reading, problem.path);
      reading.problems.push_back(std::move(problem));
    }
  }
  std::sort(reading.problems.begin(), reading.problems.end(), [](const Problem& a, const Problem& b) {
    return std::tie(a.at, a.path, a.message) < std::tie(b.at, b.path, b.message);
  });
  for (Problem& problem : reading.problems) {
    if (problem.at.line == 0 && problem.at.column != 0) problem.setting = settings[problem.at.column - 1];
  }
  result.problems = std::move(reading.problems);
  return result;
}

std::string write_scenario(const Scenario& scenario) {
  FieldWriter<Scenario> writer("", scenario);
  describe(writer, std::type_identity<Scenario>{});
  return writer.lines() + writer.tables();
}

}  // namespace faultline::harness
