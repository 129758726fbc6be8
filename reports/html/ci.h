// Verdicts for continuous integration: JUnit's XML, which most CI systems display, and GitHub's
// annotations. Guide: docs/guides/testing/ci.md.
//
// Sources: the JUnit XML that Ant and Maven Surefire write; GitHub, "Workflow commands for GitHub
// Actions".
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/conclusion.h"
#include "reports/html/summary.h"

namespace faultline::reports {

struct TestCase {
  /// With `error`, there is no trustworthy verdict. With `affected`, the test passes, but `message`
  /// says which records were lost.
  enum class Status : std::uint8_t { error, passed, failure, affected, skipped };

  std::string name{};
  std::string file{};  // The file that an annotation points to.
  Status status = Status::error;
  std::string type{};     // The violated rule.
  std::string message{};  // A one-line message.
  std::string details{};
};

TestCase test_case_of(const Summary& summary);
/// Returns a case for each of Conclusion::parts().
std::vector<TestCase> test_cases_of(const Conclusion& conclusion);

/// `seconds` is the wall time of all cases together.
std::string junit_xml(std::string_view suite, std::span<const TestCase> cases, double seconds = 0);

/// Returns one annotation line for each of the first ten errors and the first ten warnings, which
/// is GitHub's limit for one step.
std::string github_annotations(std::string_view suite, std::span<const TestCase> cases);

}  // namespace faultline::reports
