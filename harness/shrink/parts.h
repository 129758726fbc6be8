// The parts into which the shrinker divides a scenario: faults, settings, branches, and any parts
// that its system adds.
#pragma once

#include <string>
#include <vector>

#include "harness/system.h"

namespace faultline::harness {

/// Returns the kinds of parts (divisions) of a sampled scenario, in the order in which the shrinker
/// tries them. Faults come first.
std::vector<Division> divisions_of(const System& system);

/// Returns the division called `name`, or nullptr.
const Division* find_division(const std::vector<Division>& divisions, std::string_view name);

/// A key of a scenario whose value differs from the default. In a list, each item is a separate
/// setting.
struct Setting {
  /// The owner is a table such as "cluster.config" or "network", or the name of a topic or client.
  /// It is empty for a top-level setting.
  std::string owner;
  std::string key;
  std::string value;  // The value without quotes.
};

/// Returns all settings except those marked Limits::fixed, in the order that the "settings"
/// division uses.
std::vector<Setting> settings_of(const Scenario& scenario);

}  // namespace faultline::harness
