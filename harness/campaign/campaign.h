// Campaign: collects the reports from many seeds of one scenario, and compares them with the
// scenario's expectation.
#pragma once

#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/campaign/omissions.h"
#include "harness/campaign/seed_report.h"
#include "harness/scenario/scenario.h"
#include "reports/exit_code.h"
#include "reports/html/ci.h"
#include "reports/html/overview.h"
#include "reports/text.h"

namespace faultline::harness {

class Campaign {
 public:
  explicit Campaign(const harness::Scenario& scenario) : scenario_(scenario) {}

  void add(SeedReport report);

  /// Records that the campaign was stopped with `seeds_left` seeds not run.
  void interrupt(std::uint64_t seeds_left) { seeds_left_ = seeds_left; }

  std::size_t size() const { return reports_.size(); }
  /// Returns the number of seeds whose result is not as expected.
  std::size_t violations() const { return violations_; }
  ExitCode exit_code() const;
  /// Returns the seed to show: the first seed with the worst unexpected result, or else the first
  /// with the expected finding, or else the first that lost records. Returns nullptr if there is
  /// none.
  const SeedReport* seed_to_show() const;

  /// The first line of the output, in two parts. `metrics` includes the impact, if there is any.
  struct Verdict {
    std::string word;     // "safety violated, as expected"
    std::string metrics;  // "no-progress in 2 of 20 seeds"
  };
  Verdict verdict() const;
  checkers::Impact impact() const;
  bool has_unexpected_violation() const;
  /// Returns a sentence for each thing that did not happen.
  std::vector<std::string> warnings() const;
  /// Describes a seed's unexpected result in one sentence. The text is empty if the result is as
  /// expected.
  std::string complaint(const SeedReport& report) const;
  /// Says how to change a scenario that did not do what it states. The text is otherwise empty.
  std::string fix() const;
  /// Lists what was found, tested and injected. `wall_seconds` is the duration of the whole
  /// campaign.
  std::vector<reports::Row> rows(double wall_seconds) const;
  nlohmann::ordered_json json(double wall_seconds) const;
  /// Returns the content of the campaign's page. For `command`, see Overview::command.
  reports::Overview overview(double wall_seconds, std::string command) const;
  /// Returns a test case for each seed, and one for the finding that the scenario expects.
  /// `command` returns the command that repeats a seed of `file`.
  std::vector<reports::TestCase> test_cases(
      const std::string& file, const std::function<std::string(std::uint64_t)>& command) const;
  /// Requires: a report for `seed` was added.
  const SeedReport& report(std::uint64_t seed) const { return reports_.at(seed); }

 private:
  bool as_expected(const SeedReport& report) const;
  ExitCode exit_code_of(const SeedReport& report) const;
  std::uint64_t found() const;
  std::uint64_t must_be_found() const;
  bool found_enough() const;
  bool is_untested() const;
  std::string untested_text() const;
  const SeedReport* worst_seed() const;
  std::string headline() const;
  std::string interruption_text() const;
  std::string expectation_text() const;
  std::vector<reports::Row> service_rows() const;
  std::string time_text(double wall_seconds) const;

  const harness::Scenario& scenario_;
  std::map<std::uint64_t, SeedReport> reports_;  // The report of each seed.
  reports::Statistics statistics_;
  Omissions omissions_;
  std::size_t violations_ = 0;
  std::uint64_t seeds_left_ = 0;
};

/// Returns the worse exit status. The order, worst first, is: internal error, not deterministic,
/// safety, liveness, no verdict, interrupted.
ExitCode worse_of(ExitCode a, ExitCode b);

}  // namespace faultline::harness
