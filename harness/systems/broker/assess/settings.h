// The settings of Kafka that an assessment knows: their roles, their other names, and the values
// that they take. docs/guides/testing/assess.md lists them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness::assess {

/// The role that a setting belongs to.
enum class Scope : std::uint8_t { broker, topic, producer, consumer };
std::string_view to_string(Scope scope);

/// Identifies a setting. Client settings use the Java client's name, if there is one.
struct Key {
  Scope scope;
  std::string name;

  auto operator<=>(const Key&) const = default;
};

/// A setting that affects the result.
struct Setting {
  Scope scope;
  std::string_view name;
  std::int64_t min = 0;  // `min` and `max` apply to numeric values.
  std::int64_t max = INT32_MAX;
  /// The allowed words for a non-numeric value, separated by spaces. "a=b" means that the word a is
  /// a synonym of b.
  std::string_view words{};
  std::string_view librdkafka_names{};  // Separated by spaces.

  Key key() const { return {scope, std::string(name)}; }
};

/// Simulated settings affect the runs. Warned settings are used only for the warnings in risks.h.
std::span<const Setting> simulated_settings();
std::span<const Setting> warned_settings();

/// Finds a setting by its Java or librdkafka name. Returns: nullptr if the role has no such
/// setting, or if the setting does not affect the result.
const Setting* find_setting(Scope scope, std::string_view name);
bool is_simulated(const Key& key);

/// Returns the roles in which the named setting affects the result.
std::vector<Scope> scopes_with(std::string_view name);

/// Finds a setting by name, ignoring dots, hyphens, underscores and case. Returns nullptr if there
/// is none.
const Setting* find_setting_loosely(Scope scope, std::string_view name);
/// Returns the setting that the user probably meant by an unknown `name`, or nullptr.
const Setting* find_near_miss(Scope scope, std::string_view name);

/// Whether Kafka or librdkafka has a setting of this name for the role. For clients, only the
/// common names are known.
bool is_kafka_name(Scope scope, std::string_view name);
/// Returns whether only a client built on librdkafka accepts this name and value.
bool shows_librdkafka(Scope scope, std::string_view name, std::string_view value);

/// Validates the value and normalizes it to a number or a known word, so that the result cannot
/// contain a secret. An empty result selects the default.
/// Errors: invalid_argument. The message lists the accepted values and never includes `value`.
Result<std::string> checked_value(const Setting& setting, std::string_view value);

/// Returns `name` in lower case, without dots, hyphens and underscores.
std::string letters_of(std::string_view name);
/// Returns whether `word` is in the space-separated list `words`.
bool is_among(std::string_view word, std::string_view words);

}  // namespace faultline::harness::assess
