// The tally of a hunt: what it ran, reached and found. It is saved as hunt.json, and the tallies of shards add up.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "checkers/harm.h"
#include "reports/statistics.h"

namespace faultline::harness {

/// In place of a rule: the run has stopped to advance. It gets a scenario and no page, which would take the whole run.
inline constexpr std::string_view endless_run = "endless-run";

/// Failures with one cause, as far as their findings tell.
struct Cause {
  /// Of the first failure: the rules that it broke, causes before their consequences. A crash comes with how the
  /// process died, and a surprise or a broken property with its variant.
  std::vector<std::string> symptoms;
  std::string rule;      // the first of them, by name alone
  std::string sentence;  // its finding
  std::string profile;
  std::string strategy;
  std::uint64_t first_run = 0;  // how many runs it took
  double first_seconds = 0;
  std::map<std::string, std::uint64_t> failures;  // how many, by their first symptom
  std::string folder;                             // of its report, in that of the hunt; empty: there is none
  checkers::Harm harm{};                          // of the first failure
  std::set<std::string> all_symptoms{};           // of all its failures

  /// One mistake breaks now this rule first and now that. Two causes are taken for one if a failure of either shows the symptom
  /// with which the other was found.
  bool explains(const Cause& other) const;
};

struct Tally {
  std::string profiles;  // a hash of what was hunted in, with its settings and planted mistakes
  std::uint64_t runs = 0;
  std::uint64_t forked = 0;   // of them: branches of a running world
  std::uint64_t vacuous = 0;  // of them: those that tested nothing
  std::uint64_t harmed = 0;   // of them: those that lost records, with a finding or without
  checkers::Harm harm;        // of all runs
  double seconds = 0;
  double simulated_seconds = 0;
  std::set<std::uint64_t> states;
  std::map<std::string, std::uint64_t> probes;  // of the catalog, and how many runs reached each
  std::vector<Cause> causes;
  reports::Statistics statistics;
  std::map<std::string, std::string> conditions;  // System::conditions() of the profiles, by label
  std::set<std::string> own_rules;                // of the system

  /// Returns: whether the cause is new; it is the last of `causes` then. Known causes that it links become one.
  bool add(const Cause& cause);
  void add_condition(const std::string& label, const std::string& text);
  /// Everything but the causes.
  void add_figures(const Tally& other);
  std::vector<std::string> never_reached() const;
  /// The harm in a line; empty if there is none.
  std::string headline() const;
};

std::string tally_json(const Tally& tally);
/// Errors: malformed.
Result<Tally> tally_from_json(std::string_view text);

}  // namespace faultline::harness
