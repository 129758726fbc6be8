#include "cli/common/ci_output.h"

#include <cstdio>

#include "harness/campaign/files.h"

namespace faultline::cli {
namespace {

bool save_junit(const CiOptions& options, const std::string& xml) {
  const Result<> saved = harness::save_text(options.junit, xml);
  if (!saved) std::fprintf(stderr, "--junit %s\n", saved.error().detail.c_str());
  return static_cast<bool>(saved);
}

}  // namespace

bool prepare_ci(const CiOptions& options) {
  return options.junit.empty() || save_junit(options, "");
}

void save_verdict_early(const CiOptions& options, const std::string& suite,
                        std::span<const reports::TestCase> cases, double seconds) {
  if (!options.junit.empty()) save_junit(options, reports::junit_xml(suite, cases, seconds));
}

ExitCode tell_ci(const CiOptions& options, const std::string& suite,
                 std::span<const reports::TestCase> cases, double seconds, ExitCode verdict) {
  // An annotation must start on a new line, even if stdout and stderr go to the same file.
  std::fflush(stdout);
  if (options.github) std::fputs(reports::github_annotations(suite, cases).c_str(), stderr);
  return options.junit.empty() || save_junit(options, reports::junit_xml(suite, cases, seconds))
             ? verdict
             : ExitCode::internal;
}

}  // namespace faultline::cli
