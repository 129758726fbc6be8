// Checks, and how often each was made in a run.
//
// A rule that was never broken has held only as often as it was applied. So a checker counts where it applies its rules. The page
// of a campaign adds the counts up, and lists the rules whose count is zero as never exercised.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::checkers {

/// Rules that are applied together, to one kind of thing.
struct RuleSet {
  std::string_view noun;                    // the things, as they follow a number: "acknowledged records". Unique in a system
  std::array<std::string_view, 6> rules{};  // by name; the places behind the last are empty
};

/// A RuleSet as a value, with the number of things that it was applied to.
struct Examined {
  std::string noun{};
  std::uint64_t count = 0;
  std::vector<std::string> rules{};
};

Examined examined(const RuleSet& set, std::uint64_t count);

}  // namespace faultline::checkers
