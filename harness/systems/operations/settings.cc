#include "harness/systems/operations/settings.h"

#include <algorithm>
#include <set>

#include "base/text.h"

namespace faultline::harness::operations {

Settings SettingsTable::edited_file_of(const Cluster& cluster, const Site& site,
                                       const Member& member) const {
  Settings file = member.edits;
  file.merge(file_of(cluster, site, member));
  return file;
}

bool SettingsTable::is_exempt(std::string_view key, const std::string& correct,
                              const std::string& value) const {
  return std::ranges::any_of(exemptions, [&](const Exemption& exemption) {
    if (exemption.key != key) return false;
    if (exemption.values == Exemption::Values::all) return true;

    // The value -1 means that there is no limit.
    const auto number = [](const std::string& text) {
      const std::int64_t parsed = integer_value<std::int64_t>(text).value_or(-1);
      return parsed < 0 ? INT64_MAX : parsed;
    };
    const bool is_lower = number(value) < number(correct);
    return is_lower == (exemption.values == Exemption::Values::lower);
  });
}

const SettingsTable& settings_of(ServiceKind service) {
  return service == ServiceKind::broker ? broker_settings() : zookeeper_settings();
}

std::map<std::string, SettingValues> values_of_new_node(ServiceKind service) {
  Site site{"production", "production"};
  for (const std::int32_t id : {1, 2, 3})
    site.members.push_back({.id = id, .host = "10.0.0." + std::to_string(id), .is_voter = true});
  Member& first = site.members.front();
  first.listed = site.nodes();

  const SettingsTable& table = settings_of(service);
  return table.values_for(table.file_of({}, site, first), first);
}

std::vector<std::string> other_numbers(std::int64_t correct, std::int64_t min, std::int64_t max) {
  // These values stand for "off", "automatic" or "no limit", so a multiple of them means nothing.
  const bool is_special = correct <= 0 || correct >= INT32_MAX;
  const std::int64_t middle = is_special ? 1000 : correct;

  std::set<std::int64_t> numbers;
  for (const std::int64_t number :
       {std::int64_t{0}, middle / 100, middle / 10, middle, middle * 10, middle * 100})
    numbers.insert(std::clamp(number, min, max));
  numbers.erase(correct);

  std::vector<std::string> texts;
  for (const std::int64_t number : numbers) texts.push_back(std::to_string(number));
  return texts;
}

std::vector<NodeList> other_lists(const NodeList& list, std::int32_t self) {
  std::vector<NodeList> lists;
  const auto copy = [&]() -> NodeList& { return lists.emplace_back(list); };
  for (const auto& [id, node] : list) {
    copy().erase(id);
    copy().at(id).is_voter = !node.is_voter;
    if (const auto next = list.upper_bound(id); next != list.end()) {
      NodeList& swapped = copy();
      std::swap(swapped.at(id).address, swapped.at(next->first).address);
    }
  }

  copy()[99] = {{"10.0.9.9", quorum_port}};
  std::erase_if(copy(), [self](const auto& node) { return node.first != self; });
  return lists;
}

}  // namespace faultline::harness::operations
