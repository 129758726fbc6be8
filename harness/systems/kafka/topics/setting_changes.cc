#include "harness/systems/kafka/topics/setting_changes.h"

#include <algorithm>

namespace faultline::harness {

std::size_t SettingChanges::begun(std::string topic, std::string key, std::string value, Time now) {
  changes_.push_back(
      {.topic = std::move(topic), .key = std::move(key), .value = std::move(value), .begun = now});
  return changes_.size() - 1;
}

void SettingChanges::ended(std::size_t number, Outcome outcome, Time now) {
  changes_.at(number).outcome = outcome;
  changes_.at(number).ended = now;
}

std::set<std::pair<std::string, std::string>> SettingChanges::settled() const {
  std::set<std::pair<std::string, std::string>> settings;
  for (const Change& change : changes_) {
    if (change.outcome == Outcome::confirmed) settings.emplace(change.topic, change.key);
  }
  return settings;
}

// Only a change that began after `change` had ended overwrites it. The order of two concurrent
// changes is unknown.
bool SettingChanges::is_overwritten(const Change& change) const {
  return std::ranges::any_of(changes_, [&](const Change& other) {
    const bool later =
        other.outcome == Outcome::confirmed && other.begun >= change.ended && &other != &change;
    return later && other.concerns(change.topic, change.key);
  });
}

bool SettingChanges::may_be(std::string_view topic, std::string_view key,
                            std::string_view value) const {
  return std::ranges::any_of(changes_, [&](const Change& change) {
    if (!change.concerns(topic, key) || change.value != value || change.outcome == Outcome::refused)
      return false;
    return change.outcome == Outcome::unknown || !is_overwritten(change);
  });
}

}  // namespace faultline::harness
