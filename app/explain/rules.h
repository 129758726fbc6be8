// The rules that a run of an application can break, and the warnings that can count as rules.
#pragma once

#include <span>
#include <string_view>

#include "checkers/examined.h"
#include "checkers/rules.h"
#include "harness/programs/program.h"

namespace faultline::harness {

namespace program_rules {
inline constexpr std::string_view not_run = "program-not-run";
inline constexpr std::string_view stalled = "program-stalled";
inline constexpr std::string_view lost = "output-lost";
inline constexpr std::string_view wrong_value = "output-wrong-value";
inline constexpr std::string_view duplicated = "output-duplicated";
inline constexpr std::string_view unexpected = "output-unexpected";
inline constexpr std::string_view reordered = "output-reordered";
inline constexpr std::string_view assertion_failed = "assertion-failed";
inline constexpr std::string_view check_failed = "check-failed";
// These are the rules of the warnings.
inline constexpr std::string_view crashed = "program-crashed";
inline constexpr std::string_view rewound = "offset-rewound";
inline constexpr std::string_view standstill = "program-standstill";
inline constexpr std::string_view hung = "program-hung";
inline constexpr std::string_view commits_stopped = "commits-stopped";
inline constexpr std::string_view send_failed = "send-failed";
inline constexpr std::string_view from_aborted = "output-from-aborted";
inline constexpr std::string_view blocked = "input-blocked";
inline constexpr std::string_view duplicated_at_stop = "duplicated-at-stop";

inline constexpr checkers::RuleSet runs{"runs of a program",
                                        {not_run, stalled, assertion_failed, check_failed}};
inline constexpr checkers::RuleSet output{"records expected from a program",
                                          {lost, wrong_value, duplicated, unexpected, reordered}};

std::span<const checkers::Rule> all();
}  // namespace program_rules

struct WarningInfo {
  Warning warning;
  std::string_view rule;     // The rule of the finding, if the warning counts as a failure.
  std::string_view meaning;  // A sentence that explains the warning to the user.
};
/// Returns the descriptions in the order of the Warning enum.
std::span<const WarningInfo> warning_infos();

}  // namespace faultline::harness
