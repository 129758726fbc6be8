// PlannedRun is one run of the search: its faults, its seed, and how its input differs from the
// baseline's.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "app/model/applications.h"
#include "app/plan/occurrences.h"

namespace faultline::harness {

/// The seed of the baseline. With this seed, a run with faults is identical to the baseline until
/// the first fault is injected.
inline constexpr std::uint64_t baseline_seed = 1;

/// A long fault is costly, and shows nothing new if the program has caught up or given up
/// meanwhile. So it is first tried for a shorter time.
struct Extension {
  /// If the fault has held some record up for this long (check/holds.h), the run is repeated.
  Duration after_hold;
  Duration length;  // How long the run's first fault lasts then.
  /// If set, the run is repeated only if no process has ended during the fault, and no record was
  /// a dead letter.
  bool needs_retries = false;
  /// If the program still retries in the repeated run, a third one has a fault of this length.
  std::optional<Duration> further_length{};

  bool operator==(const Extension&) const = default;
};

/// A fault that is added at a behaviour, whose time is not known yet.
struct LearnedFault {
  std::string behaviour;  // Its name.
  FaultCategory category;

  bool operator==(const LearnedFault&) const = default;
};

/// One request and one fault of the matrix (matrix.h).
struct Cell {
  std::string row;
  FaultCategory category;
  std::string variant{};  // The side of a kill, or the name of an error.

  auto operator<=>(const Cell&) const = default;
};

struct PlannedRun {
  /// If unset, the run has no fault and reports a baseline's finding.
  std::optional<FaultCategory> category;
  std::vector<FaultSpec> faults{};
  Duration wait{};  // The longest time for which a fault may have to wait for its probe.
  std::uint64_t seed = baseline_seed;
  bool has_irregular_input = false;  // The input has transactions and gaps.
  bool settles = false;  // Even if no output is missing, the program gets the settle time.
  std::optional<Duration> input_until{};  // See ApplicationKeys for this member and the next three.
  std::optional<bool> input_waits{};
  bool input_flows = false;
  bool keeps_refused = false;
  std::optional<Spec> tables{};  // These replace the scenario's, and have its programs.

  std::optional<Extension> extension{};
  /// If the program commits prematurely in this run, it is repeated with a kill after that commit.
  bool follows_up = false;
  /// If the program restores its state in this run, it is repeated with changes during the restore.
  bool disturbs_restore = false;
  /// If the program shows that behaviour in this run, it is repeated with that fault.
  std::optional<LearnedFault> then{};

  /// With this, the faults can also be injected in a turn of a batch (batches.h).
  std::optional<RequestPath> target{};
  /// The run can hit no other cell. Without this, its result says which request it has hit.
  std::optional<Cell> cell{};
  /// The run takes no shortcut (search/worker.h), because its times matter to another run.
  bool is_exact = false;
  bool checks_repetition = false;  // The run is made twice, and the hashes are compared.
  /// What is not tested if a fault does not apply, and why. Empty if that needs only its request.
  std::string if_missed{};

  /// Returns the time in which faults may begin and last.
  Duration duration() const;
  /// Returns the run with the long fault. Requires: there is an extension.
  PlannedRun prolonged() const;
  /// Lets the first fault last for `length` if the program is still retrying when it ends.
  void outlast_retries(Duration length);
  /// Lets the first fault end after `length`, and last as long as now only in the extension.
  void shorten_to(Duration length);
  /// Returns the run under another seed, where requests come at other times.
  PlannedRun with_seed(std::uint64_t other) const;

  bool operator==(const PlannedRun&) const = default;
};

PlannedRun run_at(FaultCategory category, FaultForm form, const InjectionTime& time);

Scenario scenario_of(const PlannedRun& run, const Scenario& fault_free);
/// Returns the scenario with transactions and gaps added to its input.
Scenario with_irregular_input(Scenario scenario);

}  // namespace faultline::harness
