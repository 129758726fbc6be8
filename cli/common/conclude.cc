#include "cli/common/conclude.h"

#include <algorithm>
#include <csignal>
#include <system_error>

#include "base/result.h"
#include "cli/common/colour.h"
#include "harness/campaign/files.h"
#include "reports/html/ci.h"

namespace faultline::cli {
namespace {

Result<> print_completely(const std::function<void()>& print) {
  try {
    print();
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return {};
  } catch (const std::system_error& error) {  // fmt throws this error when it cannot write.
    return Error(Errc::io_error, error.what());
  }
  return Error(Errc::io_error, "not all output could be written");
}

}  // namespace

bool prepare_conclusion(const CiOptions& options) {
  // Unlike SIG_IGN, a handler is not inherited by the programs that the command starts.
  struct sigaction action{};
  action.sa_handler = [](int /*signal*/) {};
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGPIPE, &action, nullptr);
  return prepare_ci(options);
}

std::string headline_for(std::FILE* to, const reports::Conclusion& conclusion, bool warns) {
  const reports::Outcome outcome = conclusion.outcome();
  Colour colour = Colour::red;
  if (outcome == reports::Outcome::interrupted) colour = Colour::yellow;
  if (outcome == reports::Outcome::passed) colour = warns ? Colour::yellow : Colour::green;

  const std::string text = conclusion.headline();
  const std::size_t colon = std::min(text.find(':'), text.size());
  return coloured(to, colour, text.substr(0, colon)) + text.substr(colon);
}

ExitCode conclude(reports::Conclusion conclusion, const CiOptions& options,
                  const std::string& suite, double seconds,
                  const std::function<void(const reports::Conclusion&)>& print) {
  const auto write_junit = [&] {
    if (options.junit.empty()) return;
    const Result<> saved = harness::save_text(
        options.junit, reports::junit_xml(suite, reports::test_cases_of(conclusion), seconds));
    conclusion.record_output("--junit", saved);
    if (!saved) std::fprintf(stderr, "--junit %s\n", saved.error().detail.c_str());
  };

  // The JUnit file comes first, so that the headline and the JSON can say that it is missing. If
  // stdout then fails, the file is replaced.
  write_junit();
  const Result<> printed = print_completely([&] { print(conclusion); });
  conclusion.record_output("stdout", printed);
  if (!printed && !harness::is_stream(options.junit)) write_junit();

  if (options.github)
    std::fputs(reports::github_annotations(suite, reports::test_cases_of(conclusion)).c_str(),
               stderr);
  return conclusion.exit_code();
}

}  // namespace faultline::cli
