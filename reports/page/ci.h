// Verdicts for continuous integration: JUnit's XML, which most CI systems display, and GitHub's annotations. Guide:
// docs/testing/ci.md.
//
// Sources: the JUnit XML that Ant and Maven Surefire write; GitHub, "Workflow commands for GitHub Actions".
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "reports/page/summary.h"

namespace faultline::reports {

struct TestCase {
  /// error: there is no verdict, or it cannot be trusted. harmed: it passes, and `message` says which records are gone.
  enum class Status : std::uint8_t { passed, failure, error, harmed, skipped };

  std::string name{};
  std::string file{};  // the file that an annotation points at
  Status status = Status::passed;
  std::string type{};     // the broken rule
  std::string message{};  // one line
  std::string details{};
};

TestCase test_case_of(const Summary& summary);

/// `seconds` is the wall time of all cases together.
std::string junit_xml(std::string_view suite, std::span<const TestCase> cases, double seconds = 0);

/// Returns one line for each of the first ten errors and the first ten warnings about a loss.
/// GitHub shows no more for one step.
std::string github_annotations(std::string_view suite, std::span<const TestCase> cases);

}  // namespace faultline::reports
