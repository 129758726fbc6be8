// A node's settings file as text, and the other values that an operator could write into it.
//
// The keys and their ranges come from the table with which each server reads its file. So a new
// setting is tested from the day on which it is added, unless it is listed as an exemption.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/operations/site.h"
#include "harness/systems/operations/spec.h"

namespace faultline::harness::operations {

/// One key of a server's table, for a node with a correct file.
struct SettingValues {
  std::string correct;              // The value in that file, or else the default.
  std::vector<std::string> others;  // The key accepts each of these values.
};

/// Values that the operator never writes, because they weaken a guarantee by design.
struct Exemption {
  enum class Values : std::uint8_t { lower, higher, all };

  std::string_view key;
  Values values = Values::all;  // Which values, compared with the correct one.
  std::string_view reason;
};

/// The settings of one kind of server. The functions are pure.
struct SettingsTable {
  /// Returns the file that the guide prescribes, with the member's list of nodes.
  Settings (*file_of)(const Cluster& cluster, const Site& site, const Member& member);
  /// Returns each key that has an effect, for a node with this file.
  std::map<std::string, SettingValues> (*values_for)(const Settings& file, const Member& member);
  std::span<const Exemption> exemptions;

  /// Returns the file with the member's edits.
  Settings edited_file_of(const Cluster& cluster, const Site& site, const Member& member) const;
  bool is_exempt(std::string_view key, const std::string& correct, const std::string& value) const;
};

const SettingsTable& broker_settings();
const SettingsTable& zookeeper_settings();
const SettingsTable& settings_of(ServiceKind service);

/// Returns the values of all keys for the first node of a new cluster.
std::map<std::string, SettingValues> values_of_new_node(ServiceKind service);

/// Returns numbers from `min` to `max` that differ from `correct`: the lowest, and those that have
/// one or two zeros more or fewer.
std::vector<std::string> other_numbers(std::int64_t correct, std::int64_t min, std::int64_t max);

/// Returns lists that differ from `list` by one slip: a node is missing, is unknown or has the
/// other role, two addresses are swapped, or only node `self` is left.
std::vector<NodeList> other_lists(const NodeList& list, std::int32_t self);

}  // namespace faultline::harness::operations
