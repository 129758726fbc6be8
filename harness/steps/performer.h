// What a system provides so that a scenario can list its operations as steps: the kinds of steps
// with their arguments (System::step_kinds()), and a StepPerformer for each run
// (Deployment::step_performer()). Faults, healing and waits belong to the harness.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "harness/scenario/document.h"
#include "harness/scenario/fields.h"
#include "harness/scenario/problems.h"

namespace faultline::harness {

struct Scenario;

/// How a step has ended, in the terms of a history.
struct StepOutcome {
  enum class Kind : std::uint8_t {
    done,     // It has taken effect.
    failed,   // It has certainly had no effect.
    unknown,  // It may have taken effect, or may do so later.
  };

  Kind kind = Kind::done;
  Node value{};         // What a step that is done has returned, as a table.
  std::string error{};  // Why it has failed or is unknown, such as "NOT_ENOUGH_REPLICAS".

  bool operator==(const StepOutcome&) const = default;
};

struct StepKind {
  std::string_view name;     // The value of the key `do`.
  std::string_view meaning;  // One sentence for the reference, with what the step returns.
  /// Returns the default arguments, as a struct that has a describe() overload.
  Spec (*arguments)();
  /// Reports what is wrong with the arguments of the step at `path`, such as an unknown topic. May
  /// be null.
  void (*check)(const Scenario& scenario, const Spec& arguments, const std::string& path,
                Problems& problems) = nullptr;
  /// Is called before the step begins, with the run's own copy of the scenario. It adds what the
  /// checks must know from then on. Returns: a function that takes it back, which is called if the
  /// step fails. May be null.
  std::function<void()> (*add_to_run)(Scenario& scenario, const Spec& arguments) = nullptr;
};

class StepPerformer {
 public:
  using End = std::function<void(StepOutcome outcome)>;

  virtual ~StepPerformer() = default;
  /// Begins a step, without running the world. Calls `end` exactly once, at the latest when the
  /// step's own timeout has passed or its client has died. Steps of one client take turns, and
  /// those of different clients overlap.
  /// Requires: `kind` is one of System::step_kinds(), and its check has accepted `arguments`.
  virtual void begin(const StepKind& kind, const Spec& arguments, End end) = 0;
};

}  // namespace faultline::harness
