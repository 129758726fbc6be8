// A [[property]] of a scenario, for any system (docs/guides/testing/properties.md).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/measure.h"
#include "harness/scenario/fields.h"

namespace faultline::checkers {
struct MeasureBound;
}

namespace faultline::harness {

using checkers::Measure;
struct Scenario;

/// A program with its arguments. In a file it may also be a text, which the shell runs.
struct CommandWords {
  std::vector<std::string> words;

  bool operator==(const CommandWords&) const = default;
};

/// What the scenario's author demands of a run: a bound on a measure, or a command that finds no
/// violation in the history.
struct Property {
  std::string name;  // If this is empty, the measure's name or the command is used.
  Measure measure = Measure::none;
  std::optional<ConfigText> at_most;  // A duration or a number, depending on the measure.
  std::optional<ConfigText> at_least;
  Ratio share{1, 1};                // The share of samples that must be within the bounds.
  std::vector<std::string> topics;  // An empty list means all topics.
  Duration from{};
  std::optional<Duration> until;  // The default is the end of the workload.
  CommandWords command{};
  std::string directory{};  // Where the command runs. Default: the folder of the scenario's file.
  Duration timeout = 1min;  // In real time, for each run of the command.

  bool operator==(const Property&) const = default;
};

void describe(Fields& fields, Property& property);
void check_properties(const Scenario& scenario, Problems& problems);

/// Returns the bound without its partitions and observers, for a workload of this duration.
/// Requires: the property has a measure, and no problems.
checkers::MeasureBound measure_bound_of(const Property& property, Duration duration);

}  // namespace faultline::harness
