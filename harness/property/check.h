// check_property(): runs a scenario under many seeds, finds one for which a predicate is false, and shrinks it.
//
//   REQUIRE(check_property(scenario, {1, 100}, [](const harness::RunResult& run) { return run.log.count("duplicate") == 0; }));
//
// The result converts to bool and prints itself, which is all that a test framework asks for. docs/testing/your-own-system.md is
// the guide.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/property/faults.h"
#include "harness/run/run.h"
#include "harness/shrink/shrink.h"
#include "reports/capture/capture.h"

namespace faultline::property {

/// What a predicate returns: true or false; or a text that says what is wrong, and is empty if nothing is.
struct Judgement {
  Judgement(bool holds) : complaint(holds ? "" : "the predicate is false") {}
  Judgement(std::string what_is_wrong) : complaint(std::move(what_is_wrong)) {}
  Judgement(const char* what_is_wrong) : complaint(what_is_wrong) {}
  /// For a predicate that can be false in several ways. Shrinking keeps the id, and never looks at the text.
  Judgement(std::string id, std::string what_is_wrong) : complaint(std::move(what_is_wrong)), variant(std::move(id)) {}

  std::string complaint;
  std::string variant;
};

/// A scenario, or the text of one (docs/testing/scenarios.md).
struct Given {
  Given(harness::Scenario stated);
  Given(std::string_view text);
  Given(const std::string& text) : Given(std::string_view(text)) {}
  Given(const char* text) : Given(std::string_view(text)) {}

  harness::Scenario scenario;
  std::string problems;  // one a line; empty if the scenario can be run
};

struct CheckOptions {
  /// 0: the seeds run in this process, under the eyes of a debugger. Else in so many forks, and a crash is a failure that is
  /// shrunk like any other. Shrinking always runs in forks.
  unsigned jobs = 0;
  Duration shrink_for = 30s;  // of wall time, at most; 0s: not at all
  std::string out{};          // folder for the report.html of a failure (docs/testing/reports.md); empty: none
  reports::Decoder decoder = reports::decode_as_bytes;  // of the messages of a [system], for that page
};

struct [[nodiscard]] CheckResult {
  bool holds = false;
  std::string text{};  // for people: how many seeds passed, or what is wrong and the scenario as a file
  std::optional<harness::Shrunk> counterexample{};  // none if the property holds, or could not be checked
  std::string complaint{};                          // of the predicate, about the counterexample

  explicit operator bool() const { return holds; }
};
std::ostream& operator<<(std::ostream& out, const CheckResult& result);

/// Judges a run of a cluster of brokers.
using ClusterPredicate = std::function<Judgement(const harness::RunResult& run)>;
/// Makes a world with `options`, adds the nodes of the scenario's [system], calls faults.run(world), and judges what came of it.
using WorldPredicate = std::function<Judgement(const sim::Options& options, Faults& faults)>;

/// An exception that leaves a predicate is its complaint.
CheckResult check_property(const Given& given, harness::SeedRange seeds, const ClusterPredicate& predicate,
                           const CheckOptions& options = {});
CheckResult check_property(const Given& given, harness::SeedRange seeds, const WorldPredicate& predicate,
                           const CheckOptions& options = {});

/// The predicate that `faultline run` has: no rule is broken, and no [[property]].
Judgement keeps_all_rules(const harness::RunResult& run);

}  // namespace faultline::property
