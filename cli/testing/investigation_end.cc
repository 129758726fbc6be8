#include "cli/testing/investigation_end.h"

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "base/names/printable.h"
#include "cli/common/conclude.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

// A signal also reaches the workers, so after one the error says nothing about the failure.
reports::Outcome outcome_of_investigation(const Error& error, bool is_interrupted) {
  if (error == Errc::io_error) return reports::Outcome::error;
  if (is_interrupted) return reports::Outcome::interrupted;
  if (error == Errc::not_found) return reports::Outcome::failed;
  if (error == Errc::already_exists) return reports::Outcome::bad_input;
  return error == Errc::cancelled ? reports::Outcome::no_verdict : reports::Outcome::error;
}

}  // namespace

ExitCode InvestigationEnd::without_result(const Error& error) const {
  const std::string name = fmt::format("seed {}", seed);
  const reports::Outcome outcome = outcome_of_investigation(error, is_interrupted);
  reports::Conclusion conclusion(1, "failures");
  conclusion.add(reports::Part::not_passed(name, outcome, name + ": " + error.detail));
  if (outcome == reports::Outcome::failed) conclusion.set_headline(printable(conclusion.reason()));

  return conclude(std::move(conclusion), ci, command, 0, [&](const reports::Conclusion& concluded) {
    fmt::print(stderr, "{}\n", concluded.headline());
    if (prints_json)
      fmt::print("{}\n", reports::json_text({{"conclusion", conclusion_json(concluded)}}, 2));
  });
}

ExitCode InvestigationEnd::with_result(std::uint64_t evidence, const std::string& text,
                                       nlohmann::ordered_json json) const {
  const std::string name = fmt::format("seed {}", seed);
  reports::Conclusion conclusion(1, "failures");
  conclusion.add(is_interrupted ? reports::Part::not_passed(name, reports::Outcome::interrupted,
                                                            "these are the results so far")
                                : reports::Part::done(name, evidence));
  if (conclusion.verdict() == reports::Outcome::passed)
    conclusion.set_headline(text.substr(0, text.find('\n')));

  return conclude(std::move(conclusion), ci, command, 0, [&](const reports::Conclusion& concluded) {
    if (prints_json) {
      json["conclusion"] = conclusion_json(concluded);
      return fmt::print("{}\n", reports::json_text(json, 2));
    }
    if (concluded.outcome() != reports::Outcome::passed)
      fmt::print("{}\n", headline_for(stdout, concluded));
    fmt::print("{}", text);
  });
}

}  // namespace faultline::cli
