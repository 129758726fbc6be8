// What one seed came to, small enough to be sent from a worker to its parent; as JSON, which is also what `run --json` prints.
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

  std::uint64_t seed = 0;
  Outcome outcome = Outcome::valid;
  std::vector<checkers::AnomalyCount> counts;
  std::vector<std::string> mask;
  std::vector<harness::FaultCount> ordered;
  std::vector<harness::FaultCount> faults;
  checkers::Vacuity vacuity;
  checkers::Harm harm;
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  bool is_log = false;  // else `vacuity` is empty
  std::vector<Figure> figures;
  std::vector<Exemption> exemptions;
  std::vector<checkers::Examined> examined;
  std::optional<checkers::Service> service;
  std::string findings;    // an example of each broken rule: a JSON array of what reports/finding.h makes
  std::string details;     // findings in prose and the faults of the run, if there were findings or harm
  std::string divergence;  // of a second run, with --twice; empty if there was none
  std::string crash;       // how its worker died; everything else is unknown then

  bool failed(std::string_view anomaly) const;
};

SeedReport report_of(const harness::RunResult& result);
/// Of a seed whose worker has died.
SeedReport report_of_crash(std::uint64_t seed, std::string how);

/// "valid, with loss", "crashed".
std::string verdict_word(const SeedReport& report);
/// What the run adds to the statistics of many. `seed`: nothing if the seed alone does not repeat the run.
reports::Statistics statistics_of(const SeedReport& report, std::optional<std::uint64_t> seed);

std::string to_json(const SeedReport& report);
/// Requires: made by to_json.
SeedReport seed_report_from_json(const std::string& text);
/// For people and their scripts: without the prose.
nlohmann::ordered_json public_json(const SeedReport& report);

/// A line for people: which mistake is on, and what would be right.
std::string bug_text(const System& system, std::string_view name);

/// The findings of a run in prose, with their witnesses, and what was done to the system.
std::string details_of(const harness::RunResult& result);

}  // namespace faultline::harness
