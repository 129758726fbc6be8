// Overview: what index.html says about one campaign or hunt, above the reports of its failures. Guide: docs/testing/reports.md.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "reports/page/summary.h"
#include "reports/statistics.h"

namespace faultline::reports {

/// The failures of a hunt that are taken to have one cause.
struct FailureGroup {
  std::string folder{};                             // of the report that stands for them
  std::set<std::string> symptoms{};                 // the rules that any of them broke
  std::map<std::string, std::uint64_t> failures{};  // how many, by the first rule that each broke
};

struct Overview {
  std::string name{};      // of the scenario, or "hunt"
  std::string verdict{};   // "valid", "safety violated, as expected"
  std::string headline{};  // "20 of 20 seeds"
  bool failed = false;
  bool warns = false;  // it has not failed, but it has lost records, shown an expected failure, or was interrupted
  Facts conditions{};  // whose behaviour the runs show
  Facts facts{};       // what else they covered
  /// This command repeats a run, and has the word SEED for its seed. It is empty for a hunt, whose runs need more than a seed.
  std::string command{};
  std::vector<std::string> own_rules{};  // of the system. Those that no RuleSet has are listed as not counted
  std::vector<FailureGroup> causes{};
  Statistics statistics{};
};

std::string overview_json(const Overview& overview);
/// Errors: malformed.
Result<Overview> read_overview(std::string_view json);

/// The sections about its runs: outcomes, distributions, faults, rules.
std::string overview_html(const Overview& overview);

}  // namespace faultline::reports
