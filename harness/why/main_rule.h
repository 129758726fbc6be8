// Chooses the one rule that stands for a run that has broken several. The terminal, a campaign's
// index, the shrinker and the report all name this rule.
#pragma once

#include <span>
#include <string>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// Returns the first unexpected data loss, or else the first other unexpected rule, or else the
/// finding of `expect`, or else one of its companions. A rule that only says that there is no
/// verdict comes after the other unexpected ones. Requires: `broken` is not empty, and has causes
/// before their consequences.
std::string main_rule(std::span<const std::string> broken, const Expect& expect);

}  // namespace faultline::harness
