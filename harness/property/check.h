// check_property(): runs a scenario under many seeds, finds one for which a predicate is false, and
// shrinks it.
//
//   REQUIRE(check_property(scenario, {1, 100},
//                          [](const sim::Options& options, Faults& faults) { ... }));
//
// It is an adapter for a test framework: the predicate becomes a System (harness/system.h), and the
// harness does the rest. The result converts to bool and prints itself.
// docs/guides/testing/your-own-system.md is the guide. Properties of a Kafka cluster are in
// harness/systems/broker/property/check.h.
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

/// The result of a predicate: either a bool or a failure message. An empty message means that the
/// predicate holds.
struct PredicateResult {
  PredicateResult(bool holds) : complaint(holds ? "" : "the predicate is false") {}
  PredicateResult(std::string what_is_wrong) : complaint(std::move(what_is_wrong)) {}
  PredicateResult(const char* what_is_wrong) : complaint(what_is_wrong) {}
  /// Use this constructor for a predicate that can fail in several ways. Shrinking preserves the id
  /// and ignores the text.
  PredicateResult(std::string id, std::string what_is_wrong)
      : complaint(std::move(what_is_wrong)), variant(std::move(id)) {}

  std::string complaint;
  std::string variant;
};

/// A scenario, either parsed or as text (docs/guides/testing/scenarios.md).
using Given = std::variant<std::string_view, harness::Scenario>;

struct CheckOptions {
  /// With 0, the seeds run in this process, where a debugger can follow them. Otherwise they run in
  /// this many forks, and a crash is a failure that is shrunk like any other. Shrinking always runs
  /// in forks.
  unsigned jobs = 0;
  Duration shrink_for = 30s;  // The maximum wall time for shrinking. 0s disables shrinking.
  /// The folder for the report.html of a failure. If it is empty, no report is written.
  std::string out{};
  /// Decodes the messages of a [system] for the report.
  reports::Decoder decoder = reports::decode_as_bytes;
};

struct [[nodiscard]] CheckResult {
  bool holds = false;
  /// Human-readable text: how many seeds passed, or what is wrong followed by the scenario as a
  /// file.
  std::string text{};
  /// There is no counterexample if the property holds or could not be checked.
  std::optional<harness::Shrunk> counterexample{};
  std::string complaint{};  // The predicate's message about the counterexample.

  explicit operator bool() const { return holds; }
};
std::ostream& operator<<(std::ostream& out, const CheckResult& result);

/// Makes a world with `options`, adds the nodes of the scenario's [system], calls
/// faults.run(world), and checks the outcome.
using WorldPredicate = std::function<PredicateResult(const sim::Options& options, Faults& faults)>;

/// If the predicate throws, the exception becomes its failure message.
CheckResult check_property(const Given& given, harness::SeedRange seeds,
                           const WorldPredicate& predicate, const CheckOptions& options = {});

// --- for adapters of other systems ---

/// Calls a predicate. Returns: its failure message as a finding; nothing if the predicate holds.
std::optional<checkers::Finding> finding_of(const std::function<PredicateResult()>& predicate);

/// Checks that no run of `checked` has a finding. The counterexample is a scenario of `plain`,
/// which is the same system without the predicate. `plain` must outlive the counterexample.
CheckResult check_runs(const harness::System& checked, const harness::System& plain,
                       const Given& given, harness::SeedRange seeds, const CheckOptions& options);

}  // namespace faultline::property
