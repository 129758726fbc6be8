// What a scenario can be taken apart into, for shrinking: faults, settings, branches, and what its system adds.
#pragma once

#include <string>
#include <vector>

#include "harness/system.h"

namespace faultline::harness {

/// Faults first, then in the order in which they are worth trying. They are for scenarios that were drawn.
std::vector<Division> divisions_of(const System& system);

/// nullptr if there is none of that name.
const Division* find_division(const std::vector<Division>& divisions, std::string_view name);

/// A key of a scenario that says something else than it would if it were not there; of a list, one item.
struct Setting {
  std::string owner;  // "cluster.config", "network", or the name of a topic or client; empty at the top of the file
  std::string key;
  std::string value;  // without quotes
};

/// All values that are not Limits::fixed, in the order of the division "settings".
std::vector<Setting> settings_of(const Scenario& scenario);

}  // namespace faultline::harness
