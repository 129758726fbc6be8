// What was found in a history, as text and as JSON; the same shape for all checkers.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/messaging/check.h"
#include "checkers/verdict.h"
#include "cli/histories/check_file.h"

namespace faultline::cli {

/// The result of checking a history, before it is formatted.
struct Judgement {
  std::string format;
  std::string checker;  // "log", "register, linearizable", "elle-list-append, strict-serializable"
  std::string guessed;  // why this checker was chosen, if the user did not name one; else empty
  checkers::Verdict verdict;
  std::optional<checkers::LogHistory> history;  // set for a log; it has the names of the clients
  std::string details;                          // findings in prose, with their witnesses
  std::vector<std::string> said;                // more lines for the head: the algorithm, what is ruled out
  std::vector<std::string> unmet;
  nlohmann::ordered_json extra = nlohmann::ordered_json::object();
  std::string dot;
};

/// Puts the verdict, the counts and the latencies of `report` into `judgement`.
void add_messaging_report(messaging::Report report, Judgement& judgement);

/// The report of `judgement` about the file `path`; `seconds`: how long it took.
FileReport report_of(const std::string& path, const Judgement& judgement, double seconds);

/// Returns the report of a file that could not be checked at all.
FileReport bad_input(const std::string& path, const std::string& problem);
/// Returns the report of a file that could not be checked within its limits.
FileReport out_of_reach(const std::string& path, const std::string& reason);

}  // namespace faultline::cli
