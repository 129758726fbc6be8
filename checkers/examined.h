// Counts how often each check was made in a run.
//
// A rule that was never broken proves little if it was rarely applied. So a checker counts how
// often it applies its rules. The page of a campaign adds up the counts, and lists the rules whose
// count is zero as never exercised.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::checkers {

/// Rules that are applied together, to one kind of thing.
struct RuleSet {
  /// What is counted, in the plural: "acknowledged records". Unique within a system.
  std::string_view noun;
  std::array<std::string_view, 6> rules{};  // The rule names. Unused elements at the end are empty.
};

/// An owning copy of a RuleSet, with the number of items that its rules were applied to. An
/// entry without rules counts items that a monitor has skipped (harness::Run::skips()).
struct Examined {
  std::string noun{};
  std::uint64_t count = 0;
  std::vector<std::string> rules{};
};

Examined examined(const RuleSet& set, std::uint64_t count);

}  // namespace faultline::checkers
