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

/// Returns a text such as "at-least-once is broken".
std::string words_for_failure(const AppRunResult& run, const AppFinding& finding,
                              std::span<const Program> applications);

inline constexpr const char* accepted_exception = " except for ";
/// Returns what follows "held" if so many accepted failures have occurred.
std::string exception_for(std::size_t accepted);
/// Says what has become of an accepted failure.
std::string accepted_text(const std::string& name, const std::string& reason,
                          const std::string& place, std::uint64_t runs, bool is_search_complete);

ExitCode exit_code_of(const AppRunResult& run);
std::string_view name_of(StopReason reason);
std::uint64_t sum_of(const AppSearch& search, std::uint64_t KindResult::* count);
std::uint64_t storms_in(const AppSearch& search);
std::vector<std::string> untried_kinds(const AppSearch& search);

/// Returns the warning that `rule` reports, or nullptr if there is none.
const WarningInfo* warning_of_rule(std::string_view rule);

}  // namespace faultline::harness
