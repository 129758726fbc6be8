// Classifies each key of a broker: it is applied, harmless without effect, or refused. A file, an
// option, a variable, a request and a scenario all ask here. There is no default: a key that no
// table has is unknown, and that is an error.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/settings/foreign_keys.h"
#include "broker/config/broker_config.h"
#include "broker/metadata/records.h"

namespace faultline {

struct KeyClass {
  KeyEffect effect = KeyEffect::applied;
  std::string_view reason = {};          // Why the key is not applied.
  bool is_dynamic = false;               // A request may set the key.
  const ForeignKeys* foreign = nullptr;  // The key's row, if it is in unapplied_keys.h.
};

/// Returns nothing for an unknown key. `key` may have the prefix of a listener.
std::optional<KeyClass> class_of_broker_key(std::string_view key);
inline bool is_known_key(std::string_view key) { return class_of_broker_key(key).has_value(); }

/// Returns the name of each key that class_of_broker_key() knows, without prefixes.
std::vector<std::string_view> all_broker_keys();

/// Errors: invalid_argument, if `key` is unknown, or if it is refused with this value.
Result<KeyClass> accepted_class(std::string_view key, std::string_view value);

/// Returns whether the unknown `key` looks like an attempt to set a protection: it is one with two
/// wrong letters at most or with a wrong prefix, or it names the class of a policy.
bool resembles_protection(std::string_view key, std::string_view value);

/// A key of Kafka that the broker applies by way of another setting.
struct AdoptedKey {
  std::string_view name;
  std::string_view documentation;
  std::string_view usual_name = {};  // This is set if the key is only another name.
  Result<> (*apply)(BrokerConfig& config, std::string_view name, ValueText value) = nullptr;
};
std::span<const AdoptedKey> adopted_keys();

/// Resolves an alias to the key that this broker uses, such as "broker.id" to "node.id". Returns
/// any other key unchanged.
std::string_view usual_key(std::string_view key);

/// Returns the spelling of `text` that the tables read. Like Kafka, it ignores blanks at the ends,
/// a number's plus sign, and the case of booleans and of some words. Any other text is kept.
std::string normal_value(metadata::ConfigScope scope, std::string_view key, std::string_view text);

}  // namespace faultline
