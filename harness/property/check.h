// check_property(): runs a scenario under many seeds, finds one for which a predicate is false, and shrinks it.
//
//   REQUIRE(check_property(scenario, {1, 100}, [](const sim::Options& options, Faults& faults) { ... }));
//
// It is an adapter for a test framework: the predicate becomes a System (harness/system.h), and the harness does the rest. The
// result converts to bool and prints itself. docs/testing/properties.md is the guide. Properties of a Kafka cluster are in
// harness/systems/kafka/property/check.h.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "harness/campaign/worker_pool.h"
#include "harness/property/faults.h"
#include "harness/shrink/shrink.h"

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
using Given = std::variant<std::string_view, harness::Scenario>;

struct CheckOptions {
  /// 0: the seeds run in this process, under the eyes of a debugger. Else in so many forks, and a crash is a failure that is
  /// shrunk like any other. Shrinking always runs in forks.
  unsigned jobs = 0;
  Duration shrink_for = 30s;                            // of wall time, at most; 0s: not at all
  std::string out{};                                    // folder for the report.html of a failure; empty: none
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

/// Makes a world with `options`, adds the nodes of the scenario's [system], calls faults.run(world), and judges what came of it.
using WorldPredicate = std::function<Judgement(const sim::Options& options, Faults& faults)>;

/// An exception that leaves the predicate is its complaint.
CheckResult check_property(const Given& given, harness::SeedRange seeds, const WorldPredicate& predicate,
                           const CheckOptions& options = {});

// --- for adapters of other systems ---

/// Calls a predicate. Returns: its complaint as a finding; nothing if it holds.
std::optional<checkers::Finding> finding_of(const std::function<Judgement()>& predicate);

/// Checks that no run of `judged` has a finding. The counterexample is a scenario of `plain`, which is the same system without
/// the predicate, and must outlive it.
CheckResult check_runs(const harness::System& judged, const harness::System& plain, const Given& given, harness::SeedRange seeds,
                       const CheckOptions& options);

}  // namespace faultline::property
