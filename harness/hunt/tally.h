// A Tally summarises a hunt: its runs, its coverage and its failures. It is saved as hunt.json. The
// tallies of several shards can be merged.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/impact.h"
#include "harness/scenario/scenario.h"
#include "reports/conclusion.h"
#include "reports/html/overview.h"
#include "reports/statistics.h"

namespace faultline::harness {

/// The pseudo-rule for a run that has stopped advancing. Its scenario is saved, but it gets no
/// report, because a report needs a finished run.
inline constexpr std::string_view endless_run = "endless-run";

/// Returns false if a cause with this rule gets only its scenario: an endless run, and a finding
/// that says itself how to repeat it.
bool gets_report(std::string_view rule);

/// Whether a library's finding also appears beside a real cluster (repetition.h).
struct Repetition {
  std::string outcome;  // "repeated", "only-simulated" or "not-tried"
  std::string sentence;

  /// `faults` are those of the run, and may have forged what the brokers said.
  static Repetition seen_on(const std::string& cluster, std::span<const FaultSpec> faults);
  static Repetition absent_on(const std::string& cluster, const std::string& runs);
  static Repetition not_tried(const std::string& why);
};

/// A group of failures that have the same cause, as far as their findings show.
struct Cause {
  /// The rules that the first failure broke, with causes before their consequences. For a crash,
  /// the entry includes how the process died. For an unexpected error or a broken property, it
  /// includes the variant.
  std::vector<std::string> symptoms;
  std::string rule;      // The name of the first of those rules.
  std::string sentence;  // The finding for `rule`.
  std::string profile;
  std::string strategy;
  std::uint64_t first_run = 0;  // The number of runs until the first failure.
  double first_seconds = 0;
  std::map<std::string, std::uint64_t> failures;  // The number of failures, by their first symptom.
  std::string folder;  // The report's folder inside the hunt's folder. Empty if there is no report.
  checkers::Impact impact{};                      // The impact of the first failure.
  std::set<std::string> all_symptoms{};           // The symptoms of all failures with this cause.
  bool is_loss_tolerated = false;                 // Whether the profile allows `impact`.
  std::vector<reports::FailedRun> failed_runs{};  // See Tally::lists_more_of().
  std::string variant{};                          // That of the finding for `rule`.
  std::optional<Repetition> repetition{};         // Only a library's finding has this.

  /// Returns `text` after the impact, if there is one that the profile does not allow.
  std::string with_impact(const std::string& text) const;
  /// Returns whether the two causes count as one. They do if the first symptom of either is among
  /// the symptoms of the other, because one bug may break a different rule first in each run.
  bool explains(const Cause& other) const;
};

/// The value of --shard.
struct HuntShard {
  std::uint64_t index = 1;
  std::uint64_t count = 1;

  bool operator==(const HuntShard&) const = default;
};

struct Tally {
  /// A hash of the hunt's profiles, including their settings and planted bugs.
  std::string profiles;
  /// The number of earlier hunts with these profiles in the same folder.
  std::uint64_t earlier_hunts = 0;
  std::uint64_t runs = 0;
  std::uint64_t forked = 0;   // The runs that were branches of a running world.
  std::uint64_t vacuous = 0;  // The runs that tested nothing.
  /// The runs that are evidence: they were valid, and a fault had an effect if the profile has any.
  std::uint64_t passed = 0;
  std::uint64_t undecided =
      0;  // The runs without a verdict, such as those that are too hard to check.
  std::uint64_t excused = 0;   // The runs in which damage has excused the exit of a server.
  std::uint64_t affected = 0;  // The runs that lost records, with or without a finding.
  checkers::Impact impact;     // The total impact of all runs.
  double seconds = 0;
  double simulated_seconds = 0;
  std::uint64_t events = 0;  // Simulated events.
  std::set<std::uint64_t> states;
  /// The number of runs that reached each probe of the catalog.
  std::map<std::string, std::uint64_t> probes;
  std::vector<Cause> causes;
  reports::Statistics statistics;
  /// The profiles' Reporting::conditions(), keyed by label.
  std::map<std::string, std::string> conditions;
  std::set<std::string> own_rules;  // The rules that the system itself defines.
  std::string undecided_reason;     // That of the first such run.
  /// A sentence for each profile or [[fault]] that the user has named, and that no run has tested.
  std::set<std::string> untested;
  /// Whether the hunt has reached its budget or another limit. For a merge, whether all have.
  bool is_finished = false;
  bool was_interrupted = false;  // It is not saved: to a merge, such a hunt is only unfinished.
  std::vector<HuntShard> shards;
  std::uint64_t missing_shards = 0;  // Only a merge sets this.

  /// Returns: whether the cause is new. A new cause is appended to `causes`. If `cause` links
  /// several known causes, they are merged.
  bool add(const Cause& cause);
  /// Returns whether a further failure with this cause gets a row and a file. After 10,000 it is
  /// only counted, because a long hunt of a broken build would otherwise fill the disk.
  bool lists_more_of(const Cause& cause) const;
  void add_condition(const std::string& label, const std::string& text);
  /// Adds everything from `other` except the causes.
  void add_metrics(const Tally& other);
  std::vector<std::string> never_reached() const;
  /// Describes the impact in one line. The text is empty if there is no impact.
  std::string headline() const;
  /// Returns a text such as "2 findings in 90 runs: lost-write, no-progress".
  std::string findings_text() const;
  /// Returns whether a finding would be mistaken for the impact, which the profiles allow.
  bool has_finding_beside_loss() const;
  /// Describes `excused` in one line.
  std::string excused_text() const;
};

/// Returns a part for each cause, or else one for the whole hunt. `folder` holds the reports.
reports::Conclusion conclusion_of(const Tally& tally, const std::string& folder);

std::string tally_json(const Tally& tally, const reports::Conclusion& concluded);
/// Errors: malformed.
Result<Tally> tally_from_json(std::string_view text);

}  // namespace faultline::harness
