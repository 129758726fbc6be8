#include "harness/systems/kafka/topics/setting_changes.h"

#include <algorithm>

namespace faultline::harness {

std::size_t SettingChanges::begun(std::string topic, std::string key, std::string value, Time now) {
  numbers_[{std::move(topic), std::move(key)}].push_back(changes_.size());
  changes_.push_back({.value = std::move(value), .begun = now});
  return changes_.size() - 1;
}

void SettingChanges::ended(std::size_t number, Outcome outcome, Time now) {
  changes_.at(number).outcome = outcome;
  changes_.at(number).ended = now;
}

std::set<std::pair<std::string, std::string>> SettingChanges::settled() const {
  std::set<std::pair<std::string, std::string>> settings;
  const auto is_confirmed = [this](std::size_t number) {
    return changes_[number].outcome == Outcome::confirmed;
  };
  for (const auto& [setting, numbers] : numbers_) {
    if (std::ranges::any_of(numbers, is_confirmed)) settings.insert(setting);
  }
  return settings;
}

// Only a change that began after this one had ended overwrites it. The order of two concurrent
// changes is unknown.
bool SettingChanges::is_overwritten(std::size_t number, const Numbers& of_setting) const {
  return std::ranges::any_of(of_setting, [&](std::size_t other) {
    return other != number && changes_[other].outcome == Outcome::confirmed &&
           changes_[other].begun >= changes_[number].ended;
  });
}

bool SettingChanges::may_be(std::string_view topic, std::string_view key,
                            std::string_view value) const {
  const auto found = numbers_.find({std::string(topic), std::string(key)});
  if (found == numbers_.end()) return false;
  return std::ranges::any_of(found->second, [&](std::size_t number) {
    const Change& change = changes_[number];
    if (change.value != value || change.outcome == Outcome::refused) return false;
    return change.outcome == Outcome::unknown || !is_overwritten(number, found->second);
  });
}

}  // namespace faultline::harness
