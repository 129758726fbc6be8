// The procedure `change_setting`: one key gets a wrong value, on one node or on each in turn.
//
// The operator goes on for as long as `health` succeeds. If it succeeds to the end, the cluster has
// to survive the crash of each node. The operator then undoes the change, which must repair the
// cluster. Until `health` has succeeded after a restart, that node may fail its own
// clients, but the others must keep serving theirs.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {

Result<> Operator::change_setting() {
  const std::vector<std::int32_t> ids = ids_in_turn();
  const std::set<std::int32_t> voters = TRY(current_voters());

  std::vector<std::int32_t> changed;
  std::string key = step_.setting;
  bool is_healthy = true;
  for (const std::int32_t id : ids) {
    const std::optional<Setting> wrong = choose_setting(member(id), key);
    if (!wrong) continue;
    if (changed.empty()) ++mistakes_made_[step_.mistake];
    changed.push_back(id);
    key = wrong->first;
    has_had_intruders_ = has_had_intruders_ || !member(id).serves_clients;

    note("operator.setting", fmt::format("got {}={} in its settings", key, wrong->second),
         member(id).machine);
    is_healthy = TRY(restart_with(id, {*wrong}));
    if (!is_healthy || !step_.each_node) break;
  }
  if (changed.empty()) return {};

  // The files of several ZooKeeper servers are meant to change the voters.
  const bool keeps_voters = changed.size() == 1;
  if (keeps_voters) check_voters(voters, changed.front());
  std::int32_t last_started = changed.back();
  for (const std::int32_t id : ids) {
    if (!is_healthy) break;
    last_started = id;
    is_healthy = TRY(survives_crash(id));
    if (keeps_voters) check_voters(voters, changed.front());
  }

  for (; !changed.empty(); changed.pop_back()) {
    const std::int32_t id = changed.back();
    note("operator.setting_undone", "got its correct settings again", member(id).machine);
    // `health` does not allow the stop of a second node, but there is no other way out.
    const bool is_forced = !is_healthy && id != std::exchange(last_started, id);
    is_healthy = TRY(restart_with(id, {}, is_forced));
  }
  return {};
}

/// Returns the values of the step's mistake for this node. Some may be correct, or exempt.
std::vector<Setting> Operator::wrong_settings(const Member& node) const {
  const SettingsTable& table = settings_of(spec_.service);
  std::vector<Setting> wrong;
  const auto add_all = [&](const Settings& file) {
    wrong.insert(wrong.end(), file.begin(), file.end());
  };

  if (makes(Mistake::previous_value)) {
    for (const Settings& file : files_of_node_.at(node.id)) add_all(file);
  } else if (makes(Mistake::neighbours_value)) {
    for (const Member& other : site_.members) add_all(table.file_of(spec_.cluster, site_, other));
  } else {
    for (const auto& [key, values] :
         table.values_for(table.file_of(spec_.cluster, site_, node), node)) {
      for (const std::string& value : values.others) wrong.emplace_back(key, value);
    }
    Member slipped = node;
    for (const NodeList& list : other_lists(node.listed, node.id)) {
      slipped.listed = list;
      add_all(table.file_of(spec_.cluster, site_, slipped));
    }
  }
  return wrong;
}

/// Chooses a value of `key`, or of any key if that is empty. The variant gives each value a rank,
/// so the choice seldom changes when the shrinker removes an earlier step.
std::optional<Setting> Operator::choose_setting(const Member& node, const std::string& key) const {
  const SettingsTable& table = settings_of(spec_.service);
  const auto keys = table.values_for(table.file_of(spec_.cluster, site_, node), node);
  std::vector<Setting> wrong = wrong_settings(node);
  std::erase_if(wrong, [&](const Setting& setting) {
    const std::string& correct = keys.at(setting.first).correct;
    return (!key.empty() && setting.first != key) || setting.second == correct ||
           table.is_exempt(setting.first, correct, setting.second);
  });
  if (wrong.empty()) return std::nullopt;

  return *std::ranges::max_element(wrong, {}, [this](const Setting& setting) {
    return hash_text(setting.first + "=" + setting.second,
                     static_cast<std::uint64_t>(step_.variant));
  });
}

/// Restarts the node with these changes to its file. Returns whether `health` succeeds afterwards.
Result<bool> Operator::restart_with(std::int32_t id, Settings edits, bool allows_outage) {
  allows_outage ? ledger_.allow_outage() : ledger_.expect_some_service(service_.targets());
  member(id).edits = std::move(edits);
  TRY(stop({member(id)}));
  start(site_, member(id));

  const bool is_healthy = TRY(becomes_healthy());
  if (is_healthy) expect_service();
  return is_healthy;
}

/// Returns whether `health` succeeds again after the node's restart.
Result<bool> Operator::survives_crash(std::int32_t id) {
  TRY(crash(member(id)));
  TRY(pause(step_.down_for));
  start(site_, member(id));
  return becomes_healthy();
}

Result<std::set<std::int32_t>> Operator::current_voters() {
  std::set<std::int32_t> voters;
  TRY(repeat("list the voters", [&]() -> Result<> {
    voters = TRY(service_.voters(*env_, site_));
    return {};
  }));
  return voters;
}

/// A cluster that does not respond is left to the other checks.
void Operator::check_voters(const std::set<std::int32_t>& expected, std::int32_t changed) {
  const Result<std::set<std::int32_t>> voters = service_.voters(*env_, site_);
  if (!voters) return;
  run_.count(voters_compared);
  if (*voters == expected) return;
  run_.report({.anomaly = std::string(voters_changed_by_one_file),
               .sentence = fmt::format(
                   "the voters changed from {} to {}, although only node {} got other settings",
                   fmt::join(expected, ", "), fmt::join(*voters, ", "), changed)});
}

}  // namespace faultline::harness::operations
