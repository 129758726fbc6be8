// The examples of one state machine: it makes a driven run for each, and describes the last one
// that has failed. A framework shrinks by trying smaller examples, so that one is the smallest.
// state_machine.h connects this to RapidCheck.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/property/check.h"
#include "harness/steps/driver.h"

namespace faultline::property {

struct MachineOptions {
  int examples = 100;
  /// The seed of the generators. By default RapidCheck chooses it, or takes it from RC_PARAMS.
  std::optional<std::uint64_t> seed{};
  std::vector<std::string> bugs{};
  /// The folder for the report.html of the smallest example. If it is empty, none is written.
  std::string out{};
};

class MachineExamples {
 public:
  /// Requires: `system` outlives this object and its result.
  MachineExamples(const harness::System& system, std::string_view scenario, MachineOptions options);

  /// Says what is wrong with the scenario. No example can run unless this is empty.
  const std::string& problems() const { return problems_; }
  /// Returns whether the example passes. Once one has failed, another fails only if it breaks the
  /// same rule, so that one bug is not shrunk into another. Exceptions of `machine` pass through.
  bool passes(std::uint64_t seed, const std::function<void(harness::Driver&)>& machine);
  /// Counts the last example as failed by an exception. Returns: like passes().
  bool passes_with_exception(const std::string& what);
  /// Writes the report. `gave_up` is what the framework says, if it has not succeeded.
  CheckResult result(std::uint64_t generator_seed, const std::string& gave_up) const;

 private:
  struct Failed {
    std::string rule;  // It is empty for an exception.
    std::string text;
    std::uint64_t seed = 0;
    std::vector<harness::PerformedStep> steps;
  };

  const MachineOptions options_;
  harness::Scenario scenario_;
  std::string problems_;
  std::uint64_t last_seed_ = 0;
  std::vector<harness::PerformedStep> last_steps_;  // They are set only after an exception.
  std::optional<Failed> failed_;
  std::uint64_t valid_ = 0;
  std::map<std::string, std::uint64_t> without_verdict_;  // The examples for each reason.
  std::uint64_t steps_ = 0;
};

}  // namespace faultline::property
