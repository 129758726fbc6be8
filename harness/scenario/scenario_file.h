// Reads, checks and writes scenario files. The format is described in
// docs/guides/testing/scenarios.md.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/scenario/document.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// The result of reading a scenario file. The problems are in file order.
struct ReadScenario {
  Scenario scenario;  // The scenario is valid only if there are no problems.
  std::vector<Problem> problems;
  std::vector<Problem> notes{};  // See Problems::note().
};

/// Whether reading refuses the names of rules that have no effect (rule_names.h), and faults that
/// share an id. A stored scenario may have both.
enum class IdleRuleNames : std::uint8_t { refused, accepted };

/// Reads `text`. `name` is the scenario's name if the file states none. `settings` are KEY=VALUE
/// pairs that override the file.
/// For `cluster`, see Hosting::borrow_programs().
ReadScenario read_scenario(const System& system, std::string_view text, std::string_view name,
                           std::span<const std::string> settings = {},
                           const Scenario* cluster = nullptr,
                           IdleRuleNames idle = IdleRuleNames::refused);

/// Returns the system that the `system` key in `text` selects, or the first of `systems` if the key
/// is absent. Errors: invalid_argument.
Result<const System*> system_of(std::span<const System* const> systems, std::string_view text);
/// Errors: invalid_argument. The message suggests a name.
Result<const System*> system_named(std::span<const System* const> systems, std::string_view name);

/// Checks the scenario as a whole. Reports unknown names, faults without a target, and anything
/// that the system rejects.
void check_scenario(const Scenario& scenario, Problems& problems);
/// Checks the keys and the target of one fault, which stands at `path`.
void check_fault(const Scenario& scenario, const FaultSpec& fault, const std::string& path,
                 Problems& problems);
/// Reports faults that share an id. A stored scenario is not checked for that, because a family of
/// [chaos] may give one of its faults the id of a stated one, and that run must replay.
void check_fault_ids(const Scenario& scenario, Problems& problems);
/// Makes both checks, for a scenario without a file.
std::vector<Problem> problems_of(const Scenario& scenario);

/// Returns the scenario as a document, without the values that equal their defaults.
Node document_of(const Scenario& scenario);
/// Like document_of(), but returns text, without the names of rules that have no effect.
/// read_scenario() reads it back.
std::string write_scenario(const Scenario& scenario);

}  // namespace faultline::harness
