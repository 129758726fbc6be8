// investigate() turns a failing seed into a report. It has three stages, each of which can be
// skipped.
//
//   shrink    find the smallest scenario that fails in the same way (harness/shrink/shrink.h)
//   explain   record the events of that run, make experiments with it, and choose the causal chain
//             (experiments.h)
//   report    write the artifact of that run (harness/report/artifact.h)
//
// `run`, `shrink`, `why`, `report`, the hunt and property tests all call it. All runs are made in
// processes of their own.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/shrink.h"
#include "reports/explanation.h"
#include "reports/fault_matrix.h"
#include "reports/html/summary.h"

namespace faultline::harness {

/// One run, and what is known about it so far.
struct Failure {
  Scenario scenario{};
  std::uint64_t seed = 1;
  /// The rule to investigate. If empty, it is the worst unexpected rule that is violated, or else
  /// the expected rule.
  std::string rule{};
  std::string program = "faultline";  // The name by which the program was invoked.
  /// What the report says in place of `run report.html`, if that cannot reproduce the failure.
  std::string command{};
  /// The command-line settings, which are already applied to `scenario`.
  std::vector<std::string> settings{};
  std::string origin{};  // A sentence that says where the failure came from.
  std::vector<std::string> needs{};
  reports::Explanation explanation{};
  std::optional<checkers::Impact> impact_as_found{};  // The impact in the run before shrinking.
  reports::FaultMatrix matrix{};                      // Of the search that has found it.
  // Only investigate() sets the following fields.
  std::optional<Shrunk> shrunk{};  // The result of shrinking, if shrinking was done.
  std::string written_to{};        // The folder of the artifact, if an artifact was written.
  /// The hash of the run that was made for the explanation and the artifact.
  std::optional<std::uint64_t> recorded_hash{};
  // Only a failure that was read from a page has the following.
  std::string folder{};  // The artifact's folder, or an empty string for a standalone page.
  std::string build{};
  std::string hash{};
  reports::ReadFiles read_files{};

  /// Only the failure of a real run has this: its faults as they happened (shrink/real_failure.h).
  std::optional<Scenario> as_run{};
  Reason real_reason{};
};

struct RunRecord;

struct InvestigateOptions {
  enum class Shrinking : std::uint8_t {
    none,
    within_budget,  // Shrinking may use up to two thirds of the budget.
    // Shrinking runs until it finishes or `stop` ends it. The budget starts afterwards.
    to_the_end,
  };

  Shrinking shrinking = Shrinking::none;
  /// The budget in wall time. If it is zero, the failure keeps its existing explanation, or else
  /// gets a causal chain from one run.
  Duration budget{};
  /// The folder for the artifact. If empty, a complete explanation of the run is added to the
  /// artifact that the failure was read from.
  std::string out{};
  /// If this flag is false, a run with nothing to explain is reported as it is.
  bool must_fail = true;
  /// If the caller has recorded the failure's run, that run is not made again for its events.
  const RunRecord* record = nullptr;
  bool takes_stack_trace = true;
  unsigned jobs = 1;
  /// The number of runs per instant of the curve, and the minimum number of runs per part.
  std::uint32_t branches = 16;
  std::uint64_t max_tries = 64;  // See ShrinkOptions. A value of 1 keeps the original seed.
  /// With episodes, this many runs take the place of the budget of Shrinking::within_budget.
  std::uint64_t episode_runs_max = 12;
  /// This function is called several times a second. `doing` is a text such as "leaving out parts".
  std::function<void(std::string_view doing, std::uint64_t runs)> on_progress =
      [](std::string_view, std::uint64_t) {};
  /// These two are called as soon as that part of the explanation is known, or known to be absent.
  std::function<void(const Failure& so_far)> on_chain = [](const Failure&) {};
  std::function<void(const Failure& so_far)> on_stack_trace = [](const Failure&) {};
  /// Returns whether to stop now and report the results so far.
  std::function<bool()> stop = [] { return false; };
  std::function<bool()> is_out_of_time = [] { return false; };  // See ShrinkOptions.
  /// Ends the replays for stack traces, which `stop` does not.
  std::function<bool()> is_interrupted = [] { return false; };
};

/// Returns the shrunk failure with its explanation. If the run breaks no rule, investigates the
/// loss that the scenario tolerates.
/// Requires: problems_of(failure.scenario) is empty.
/// Errors: not_found (the run does not fail, or breaks a different rule), cancelled (with
/// Shrinking::to_the_end, `stop` came before the first run had finished), resource_exhausted (no
/// process could be started), io_error.
Result<Failure> investigate(Failure failure, const InvestigateOptions& options);

}  // namespace faultline::harness
