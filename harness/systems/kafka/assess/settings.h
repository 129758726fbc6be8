// The settings of Kafka that an assessment knows: their roles, their other names, and the values that they take.
// docs/testing/assess.md lists them.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness::assess {

/// The role whose setting it is.
enum class Scope : std::uint8_t { broker, topic, producer, consumer };
std::string_view to_string(Scope scope);

/// A setting of a client has the name that the Java client uses, if it has one.
struct Key {
  Scope scope;
  std::string name;

  auto operator<=>(const Key&) const = default;
};

/// A setting that affects the result.
struct Setting {
  Scope scope;
  std::string_view name;
  std::int64_t min = 0;  // of a number
  std::int64_t max = INT32_MAX;
  /// If the value is no number: the words, with blanks between them. "a=b" is a word that means the same as b.
  std::string_view words{};
  std::string_view librdkafka_names{};  // with blanks between them

  Key key() const { return {scope, std::string(name)}; }
};

/// Those that the runs have, and those that only risks.h looks at.
std::span<const Setting> simulated_settings();
std::span<const Setting> warned_settings();

/// Under Java's name or librdkafka's. Returns: nullptr if the role has no such setting, or if it does not affect the result.
const Setting* find_setting(Scope scope, std::string_view name);
bool is_simulated(const Key& key);

/// The roles in which a setting of this name affects the result.
std::vector<Scope> scopes_with(std::string_view name);

/// The setting that `name` is if dots, hyphens, underscores and capitals do not count; nullptr if there is none.
const Setting* find_setting_loosely(Scope scope, std::string_view name);
/// The setting that was probably meant by a name that Kafka does not have; nullptr if there is none.
const Setting* find_near_miss(Scope scope, std::string_view name);

/// Whether Kafka or librdkafka has a setting of this name for the role. For clients, only the common names are known.
bool is_kafka_name(Scope scope, std::string_view name);
/// Whether only a client that is built on librdkafka takes this.
bool shows_librdkafka(Scope scope, std::string_view name, std::string_view value);

/// The value as a number or one of a few words, so that it cannot be a secret. An empty one stands for the default.
/// Errors: invalid_argument, with what was expected but without the value.
Result<std::string> checked_value(const Setting& setting, std::string_view value);

/// In small letters, and without dots, hyphens and underscores.
std::string letters_of(std::string_view name);
/// Whether `word` is one of the `words`, which have blanks between them.
bool is_among(std::string_view word, std::string_view words);

}  // namespace faultline::harness::assess
