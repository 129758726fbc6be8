#include "reports/html/ci.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/html/markup.h"

namespace faultline::reports {
namespace {

using Status = TestCase::Status;

constexpr std::size_t max_annotations = 10;
constexpr std::size_t max_annotation_bytes = 4000;

std::string percent_escaped(std::string_view text, std::string_view special) {
  std::string result;
  for (const char c : text)
    result += special.find(c) == std::string_view::npos
                  ? std::string(1, c)
                  : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return result;
}

std::string case_xml(std::string_view suite, const TestCase& test) {
  const std::string open =
      fmt::format(R"(    <testcase classname="{}" name="{}")", markup(suite), markup(test.name)) +
      (test.file.empty() ? "" : fmt::format(R"( file="{}")", markup(test.file)));
  if (test.status == Status::passed) return open + "/>\n";
  if (test.status == Status::skipped)
    return fmt::format("{}>\n      <skipped message=\"{}\"/>\n    </testcase>\n", open,
                       markup(test.message));
  if (test.status == Status::affected)
    return fmt::format("{}>\n      <system-out>{}</system-out>\n    </testcase>\n", open,
                       markup(test.message));
  return fmt::format("{0}>\n      <{1} type=\"{2}\" message=\"{3}\">{4}</{1}>\n    </testcase>\n",
                     open, test.status == Status::failure ? "failure" : "error", markup(test.type),
                     markup(test.message), markup(test.details));
}

Status status_in_junit(Outcome outcome, bool warns) {
  switch (outcome) {
    case Outcome::passed: return warns ? Status::affected : Status::passed;
    case Outcome::interrupted: return Status::skipped;
    case Outcome::failed:
    case Outcome::liveness_violated:
    case Outcome::tested_nothing: return Status::failure;
    case Outcome::error:
    case Outcome::bad_input:
    case Outcome::not_deterministic:
    case Outcome::no_verdict: break;
  }
  return Status::error;
}

}  // namespace

std::vector<TestCase> test_cases_of(const Conclusion& conclusion) {
  std::vector<TestCase> cases;
  for (Part& part : conclusion.parts()) {
    cases.push_back({.name = std::move(part.name),
                     .file = std::move(part.file),
                     .status = part.is_skipped()
                                   ? Status::skipped
                                   : status_in_junit(part.outcome(), !part.reason.empty()),
                     .type = part.rule.empty() ? std::string(id_of(part.outcome())) : part.rule,
                     .message = std::move(part.reason),
                     .details = std::move(part.details)});
  }
  return cases;
}

TestCase test_case_of(const Summary& summary) {
  return {
      .name = summary.seed ? fmt::format("{}, seed {}", summary.name, *summary.seed) : summary.name,
      .status = status_in_junit(outcome_of_verdict(summary.verdict), summary.impact.any()),
      .type = summary.anomaly,
      .message = summary.headline,
      .details = summary_text(summary)};
}

std::string junit_xml(std::string_view suite, std::span<const TestCase> cases, double seconds) {
  const std::string sums =
      fmt::format(R"(name="{}" tests="{}" failures="{}" errors="{}" time="{:.3f}")", markup(suite),
                  cases.size(), std::ranges::count(cases, Status::failure, &TestCase::status),
                  std::ranges::count(cases, Status::error, &TestCase::status), seconds);
  std::string xml = fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite {0} "
      "skipped=\"{1}\">\n",
      sums, std::ranges::count(cases, Status::skipped, &TestCase::status));
  for (const TestCase& test : cases) xml += case_xml(suite, test);
  return xml + "  </testsuite>\n</testsuites>\n";
}

std::string github_annotations(std::string_view suite, std::span<const TestCase> cases) {
  constexpr std::string_view in_property = "%\r\n:,";
  std::string lines;
  std::size_t errors = 0;
  std::size_t warnings = 0;
  for (const TestCase& test : cases) {
    const bool warns = test.status == Status::affected;
    if (test.status == Status::passed || test.status == Status::skipped ||
        ++(warns ? warnings : errors) > max_annotations)
      continue;
    lines += fmt::format(
        "::{} {}title={}::{}\n", warns ? "warning" : "error",
        test.file.empty() ? "" : "file=" + percent_escaped(test.file, in_property) + ",",
        percent_escaped(fmt::format("{}, {}", suite, test.name), in_property),
        percent_escaped(shortened(test.message + "\n" + test.details, max_annotation_bytes),
                        "%\r\n"));
  }
  return lines;
}

}  // namespace faultline::reports
