// What a scenario can be taken apart into, for shrinking: faults, settings, clients, partitions, servers.
//
// Nodes and partitions are named by their number, so those that stay are numbered from 0 on again, and faults follow them to
// their new names. A fault that strikes a node which has left makes the scenario invalid: problems_of() tells.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// One way to take a scenario apart. Requires of all scenarios: they were drawn (harness/scenario/draw.h).
struct Division {
  std::string_view name;  // of the parts: "faults"
  std::size_t (*count)(const harness::Scenario& scenario);
  /// The scenario without the parts whose place in `out` is true. Requires: out.size() == count(scenario).
  harness::Scenario (*without)(harness::Scenario scenario, const std::vector<bool>& out);
};

/// Faults first, then in the order in which they are worth trying.
std::span<const Division> divisions();
/// Requires: there is one of this name.
const Division& division_of(std::string_view name);

/// A key of a scenario that says something else than it would if it were not there; of a list, one item.
struct Setting {
  std::string owner;  // "cluster.config", "network", or the name of a topic or client; empty at the top of the file
  std::string key;
  std::string value;  // without quotes
};

/// All but names, numbers of nodes and partitions, faults, times, the pace of clients, and what the judges tolerate.
std::vector<Setting> settings_of(const harness::Scenario& scenario);

/// Whether `smaller` promises to keep records on as many disks as `scenario`, as long as its faults take records from disks. What
/// is lost with its only copy is another failure than what was lost although there were two.
bool promises_as_much(const harness::Scenario& smaller, const harness::Scenario& scenario);

}  // namespace faultline::harness
