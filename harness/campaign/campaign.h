// Campaign: collects the reports from many seeds of one scenario, and compares them with the
// scenario's expectation.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/campaign/omissions.h"
#include "harness/campaign/seed_report.h"
#include "harness/scenario/scenario.h"
#include "reports/conclusion.h"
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
  /// Returns a part for each seed, and one for each demand on all seeds together. `command` returns
  /// the command that repeats a seed of `file`.
  reports::Conclusion conclusion(const std::string& file,
                                 const std::function<std::string(std::uint64_t)>& command) const;
  /// Returns the seed to show: the first seed with the worst unexpected result, or else the first
  /// with the expected finding, or else the first that lost records. Returns nullptr if there is
  /// none.
  const SeedReport* seed_to_show() const;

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
  /// Here and in overview(), `concluded` is conclusion() with all that the caller has added.
  nlohmann::ordered_json json(const reports::Conclusion& concluded, double wall_seconds) const;
  /// Returns the content of the campaign's page, without the folders of its reports. `command`
  /// returns the command that repeats a seed, which may be the placeholder SEED.
  reports::Overview overview(const reports::Conclusion& concluded, double wall_seconds,
                             const std::function<std::string(const std::string&)>& command) const;
  /// Requires: a report for `seed` was added.
  const SeedReport& report(std::uint64_t seed) const { return reports_.at(seed); }

 private:
  /// The first line of the output, in two parts. `metrics` includes the impact, if there is any.
  struct Verdict {
    std::string word;     // "safety violated, as expected"
    std::string metrics;  // "no-progress in 2 of 20 seeds"
  };

  bool as_expected(const SeedReport& report) const;
  std::optional<reports::Outcome> failure_of(const SeedReport& report) const;
  std::uint64_t found() const;
  std::uint64_t must_be_found() const;
  bool found_enough() const;
  bool lacks_chaos() const;
  std::string missing_chaos_text() const;
  bool is_untested() const;
  std::string untested_text() const;
  const SeedReport* worst_seed() const;
  std::string headline() const;
  std::string interruption_text() const;
  std::string expectation_text(reports::Outcome outcome) const;
  std::vector<reports::Row> service_rows() const;
  std::string time_text(double wall_seconds) const;
  // campaign_causes.cc
  const SeedReport::Example* main_example(const SeedReport& report) const;
  std::optional<SeedReport::Example> cause_of(const SeedReport& report) const;
  std::vector<reports::FailureGroup> causes(
      const std::function<std::string(const std::string&)>& command) const;
  // campaign_conclusion.cc
  reports::Part part_of(const SeedReport& report,
                        const std::function<std::string(std::uint64_t)>& command) const;
  std::vector<reports::Part> demands_on_all_seeds() const;
  Verdict verdict(reports::Outcome outcome) const;
  Verdict verdict_on_findings(reports::Outcome outcome) const;
  std::string remarks() const;
  const SeedReport* unchecked_seed() const;
  std::pair<std::string, std::string> complaint_about(const SeedReport& report) const;
  static std::string seeds_text(std::uint64_t count);

  const harness::Scenario& scenario_;
  std::map<std::uint64_t, SeedReport> reports_;  // The report of each seed.
  reports::Statistics statistics_;
  Omissions omissions_;
  std::size_t violations_ = 0;
  std::uint64_t effective_faults_ = 0;
  bool has_chaos_ = false;  // Whether a family of [chaos] was on in any seed.
  std::uint64_t seeds_left_ = 0;
};

}  // namespace faultline::harness
