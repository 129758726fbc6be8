// The verdict on a whole search. Pure.
#pragma once

#include "app/explain/rules.h"
#include "app/search/summary.h"
#include "reports/exit_code.h"

namespace faultline::harness {

struct SearchVerdict {
  ExitCode code = ExitCode::ok;
  std::string words;  // "at-least-once held"
};

/// `finding` is the first one of `search.worst`, if there is one.
SearchVerdict verdict_on(const AppSearch& search, const AppFinding& finding,
                         std::span<const Program> applications, bool is_shard);

ExitCode exit_code_of(const AppRunResult& run);
std::string_view name_of(StopReason reason);
std::uint64_t sum_of(const AppSearch& search, std::uint64_t KindResult::* count);
std::vector<std::string> untried_kinds(const AppSearch& search);

/// Returns the warning that `rule` reports, or nullptr if there is none.
const WarningInfo* warning_of_rule(std::string_view rule);

}  // namespace faultline::harness
