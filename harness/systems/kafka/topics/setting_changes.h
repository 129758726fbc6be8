// Tracks the topic settings that admins change during the workload, and their possible values at
// its end. A setting may have the last confirmed value, or any value that was requested without a
// response, because such a change may take effect at any later time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"

namespace faultline::harness {

class SettingChanges {
 public:
  enum class Outcome : std::uint8_t { unknown, confirmed, refused };

  /// Records that an admin requests a change. Returns: the number of the change.
  std::size_t begun(std::string topic, std::string key, std::string value, Time now);
  void ended(std::size_t number, Outcome outcome, Time now);

  /// Returns the topics and keys that have a confirmed change.
  std::set<std::pair<std::string, std::string>> settled() const;
  /// Returns whether the setting may now have `value`. Requires: the setting has a confirmed
  /// change.
  bool may_be(std::string_view topic, std::string_view key, std::string_view value) const;

 private:
  struct Change {
    std::string value;
    Time begun;
    Time ended{};
    Outcome outcome = Outcome::unknown;
  };
  using Numbers = std::vector<std::size_t>;

  bool is_overwritten(std::size_t number, const Numbers& of_setting) const;

  std::vector<Change> changes_;
  std::map<std::pair<std::string, std::string>, Numbers> numbers_;  // By topic and key.
};

}  // namespace faultline::harness
