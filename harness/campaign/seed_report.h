// The result of one seed, small enough to be sent from a worker to its parent (encoding.h).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/run/run.h"
#include "reports/statistics.h"

namespace faultline::harness {

struct SeedReport {
  using Outcome = harness::RunResult::Outcome;

  /// The first finding of a broken rule.
  struct Example {
    std::string rule;
    std::string text;
    std::string symptom{};  // See symptom_of().
  };

  std::uint64_t seed = 0;
  Outcome outcome = Outcome::unknown;          // It is RunResult::verdict().
  std::optional<Exemption> unchecked_clients;  // See RunResult.
  std::vector<checkers::AnomalyCount> counts;
  std::vector<std::string> mask;
  std::vector<harness::FaultCount> ordered;
  std::vector<harness::FaultCount> faults;
  std::uint64_t effective_faults = 0;
  bool has_chaos = false;  // See SampledScenario.
  checkers::Vacuity vacuity;
  checkers::Impact impact;
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  bool is_log = false;  // If false, `vacuity` is empty.
  std::vector<Metric> metrics;
  std::vector<Exemption> exemptions;
  std::vector<Omission> omissions;
  std::vector<checkers::Examined> examined;
  std::optional<checkers::Service> service;
  std::vector<Example> examples;
  /// The same findings for public_json(), as a JSON array of objects from reports/finding.h.
  std::string findings;
  /// The findings in prose and the faults of the run. Set only if the run had findings or an
  /// impact.
  std::string details;
  std::string divergence;  // How the second run of --twice diverged. Empty if it did not.
  std::string crash;     // How the seed's worker died. If this is set, everything else is unknown.
  int crash_signal = 0;  // The signal that has killed the worker, if there was one.

  /// Returns whether the run violated a rule of safety or liveness.
  bool has_violation() const { return outcome == Outcome::safety || outcome == Outcome::liveness; }
  /// Returns whether the faults of this seed went beyond the fault model, and so left no verdict.
  /// Random faults do that now and then, and the other seeds are checked all the same.
  bool has_left_fault_model() const {
    return unchecked_clients && unchecked_clients->kind == Exemption::Kind::beyond_fault_model;
  }
  bool failed(std::string_view anomaly) const;
};

SeedReport report_of(const harness::RunResult& result);
/// Returns the report for a seed whose worker has died.
SeedReport report_of_crash(std::uint64_t seed, std::string how);

/// Returns what tells the finding's cause from others: its rule, and for a general rule its
/// variant.
std::string symptom_of(const checkers::Finding& finding, const Scenario& scenario);

/// Returns a text such as "valid, with loss" or "crashed".
std::string verdict_word(const SeedReport& report);
/// Returns the run's contribution to the statistics of many runs. Pass no `seed` if the seed alone
/// does not repeat the run.
reports::Statistics statistics_of(const SeedReport& report, std::optional<std::uint64_t> seed);

/// Returns the JSON for users and their scripts, which omits the prose.
nlohmann::ordered_json public_json(const SeedReport& report);

/// Returns a human-readable line that says which bug is enabled, and what the correct behaviour
/// would be.
std::string bug_text(const System& system, std::string_view name);

/// Describes in prose a run's findings, their witnesses, and the injected faults.
std::string details_of(const harness::RunResult& result);

}  // namespace faultline::harness
