// A configuration is a plain struct. Its ConfigTable maps Kafka's names to the members, with type,
// range and documentation. Parsing, printing, DescribeConfigs and the rejection of unknown keys all
// read the same table.
#pragma once

#include <concepts>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/secret.h"

namespace faultline {

/// A key and its value, as written in a properties file or sent by a client.
using ConfigEntry = std::pair<std::string, std::string>;

/// The value that a setting is given. An error may quote it, unless it was made from a Secret.
class ValueText {
 public:
  template <std::convertible_to<std::string_view> Text>
  ValueText(const Text& text) : text_(text) {}
  ValueText(const Secret& secret) : text_(secret.reveal()), is_secret_(true) {}

  /// Returns the value for a parser. Messages use quoted().
  std::string_view reveal() const { return text_; }
  /// Returns a value that was derived from this one, and so is as secret.
  ValueText derived(std::string_view text) const {
    ValueText other = *this;
    other.text_ = text;
    return other;
  }
  std::string quoted() const {
    return is_secret_ ? "a value that is not shown" : "'" + std::string(text_) + "'";
  }

 private:
  std::string_view text_;
  bool is_secret_ = false;
};

/// The values are those of the Kafka protocol
/// (org.apache.kafka.clients.admin.ConfigEntry.ConfigType).
enum class ConfigType : std::int8_t {
  boolean = 1,
  string = 2,
  int32 = 3,
  int64 = 5,
  decimal = 6,
  list = 7
};

/// The required format of a setting's value, for cases where the member's type does not define it.
struct ValueForm {
  ConfigType type;
  std::string_view expected;  // A description of the format, for error messages.
  bool (*accepts)(std::string_view text);
};

template <class Config>
struct ConfigKey {
  using Member = std::variant<bool Config::*, std::int32_t Config::*, std::int64_t Config::*,
                              std::string Config::*, Secret Config::*>;

  std::string_view name;
  Member member;
  std::string_view documentation;
  std::int64_t min = INT64_MIN;  // The minimum of an integer setting.
  std::int64_t max = INT64_MAX;  // The maximum of an integer setting.
  /// The allowed values of a string setting. An empty list allows any value.
  std::span<const std::string_view> allowed = {};
  const ValueForm* form = nullptr;
  bool has_effect = true;   // This is false for a Kafka setting that is only validated and stored.
  bool is_dynamic = false;  // Whether this broker setting can be changed while the broker runs.

  constexpr ConfigKey in_form(const ValueForm& wanted) && {
    form = &wanted;
    return *this;
  }
  constexpr ConfigKey without_effect() && {
    has_effect = false;
    return *this;
  }
  constexpr ConfigKey dynamic() && {
    is_dynamic = true;
    return *this;
  }

  ConfigType type() const {
    constexpr ConfigType of_member[] = {ConfigType::boolean, ConfigType::int32, ConfigType::int64,
                                        ConfigType::string, ConfigType::string};
    return form != nullptr ? form->type : of_member[member.index()];
  }
  bool is_secret() const { return std::holds_alternative<Secret Config::*>(member); }
};

namespace config_detail {
Result<bool> parse_bool(std::string_view key, ValueText given);
Result<std::int64_t> parse_integer(std::string_view key, ValueText given, std::int64_t min,
                                   std::int64_t max);
Result<std::string> parse_word(std::string_view key, ValueText given,
                               std::span<const std::string_view> allowed);
Result<> check_form(std::string_view key, ValueText given, const ValueForm& form);
Error unknown_key(std::string_view key, std::span<const std::string_view> known);
}  // namespace config_detail

template <class Config>
class ConfigTable {
 public:
  using Key = ConfigKey<Config>;

  constexpr explicit ConfigTable(std::span<const Key> keys) : keys_(keys) {}

  std::span<const Key> keys() const { return keys_; }

  const Key* find(std::string_view name) const {
    for (const Key& key : keys_) {
      if (key.name == name) return &key;
    }
    return nullptr;
  }

  std::vector<std::string_view> names() const {
    std::vector<std::string_view> names;
    for (const Key& key : keys_) names.push_back(key.name);
    return names;
  }

  /// Sets one member. Errors: invalid_argument, with the key, what was expected, and a suggestion
  /// for an unknown key.
  Result<> set(Config& config, std::string_view name, ValueText value) const {
    const Key* key = find(name);
    if (key == nullptr) return config_detail::unknown_key(name, names());
    return set_as(config, key, name, value);
  }

  /// Like set(), but an error calls the key `name`.
  Result<> set_as(Config& config, const Key* key, std::string_view name, ValueText value) const {
    if (key->form != nullptr) TRY(config_detail::check_form(name, value, *key->form));

    if (auto* flag = std::get_if<bool Config::*>(&key->member)) {
      config.** flag = TRY(config_detail::parse_bool(name, value));
    } else if (auto* narrow = std::get_if<std::int32_t Config::*>(&key->member)) {
      const std::int64_t low = key->min < INT32_MIN ? INT32_MIN : key->min;
      const std::int64_t high = key->max > INT32_MAX ? INT32_MAX : key->max;
      config.** narrow =
          static_cast<std::int32_t>(TRY(config_detail::parse_integer(name, value, low, high)));
    } else if (auto* wide = std::get_if<std::int64_t Config::*>(&key->member)) {
      config.** wide = TRY(config_detail::parse_integer(name, value, key->min, key->max));
    } else if (auto* secret = std::get_if<Secret Config::*>(&key->member)) {
      config.** secret = Secret(std::string(value.reveal()));
    } else {
      config.*std::get<std::string Config::*>(key->member) =
          TRY(config_detail::parse_word(name, value, key->allowed));
    }
    return {};
  }

  /// Returns the current value as text, which is empty for a secret.
  std::string get(const Config& config, const Key& key) const {
    return std::visit(
        [&](auto member) -> std::string {
          const auto& value = config.*member;
          if constexpr (std::is_same_v<std::decay_t<decltype(value)>, bool>) {
            return value ? "true" : "false";
          } else if constexpr (std::is_same_v<std::decay_t<decltype(value)>, std::string>) {
            return value;
          } else if constexpr (std::is_same_v<std::decay_t<decltype(value)>, Secret>) {
            return {};
          } else {
            return std::to_string(value);
          }
        },
        key.member);
  }

 private:
  std::span<const Key> keys_;
};

}  // namespace faultline
