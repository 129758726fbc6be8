// What the rules for a library share: its findings, each of which names the library, the client and
// its settings, and the times of a history.
#pragma once

#include <set>

#include "checkers/library/history.h"
#include "checkers/verdict.h"

namespace faultline::checkers::library {

/// Keeps the first finding of each rule and variant. One mistake shows in many calls.
class LibraryFindings {
 public:
  explicit LibraryFindings(const History& history) : history_(history) {}

  /// `variant` has no number or name that differs between runs. `calls` become the witness.
  void add(std::string_view rule, const std::string& variant, std::size_t client,
           const Sentence& what, Sighting seen, const std::vector<std::size_t>& calls = {});
  std::vector<Finding> take() && { return std::move(findings_); }

 private:
  const History& history_;
  std::set<std::pair<std::string_view, std::string>> known_;
  std::vector<Finding> findings_;
};

/// Returns "commitSync, which began at 1.5 s".
Sentence call_in_words(const Call& call);
/// Returns "1.5 s".
std::string length_in_words(Duration length);

/// Returns when the client's process ended, or else the end of the history.
Time end_of_process(const History& history, const Client& client);
/// Returns when `allowed` has passed since `from` for the client, whose stalls do not count.
Time deadline_for(const History& history, const Client& client, Time from, Duration allowed);

// These two rules have files of their own.
void check_callbacks(const History& history, LibraryFindings& findings);
/// Returns the number of requests whose client is known and promises a back-off.
std::uint64_t check_floods(const History& history, LibraryFindings& findings);

}  // namespace faultline::checkers::library
