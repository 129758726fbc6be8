// A family of [chaos] with the node "each server" is a roll. Sampling turns it into one [[fault]]
// for each server, and their ids keep them recognisable in a hunt's runs and in saved scenarios.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

std::string id_of_roll_step(const std::string& family, std::int64_t turn);
/// Returns the name of the family, if the fault is a step of a roll.
std::optional<std::string> roll_of(const FaultSpec& fault);

/// Returns how many servers each roll has hit, by its family, unless it has hit all of them.
std::map<std::string, std::size_t> unfinished_rolls(
    const Scenario& sampled, const std::vector<std::string>& effective_faults);

}  // namespace faultline::harness
