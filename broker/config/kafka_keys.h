// The keys of Kafka's server.properties that are not in this broker's table. A file that was
// written for Kafka should start a broker, and a misspelt key should not: only the full list of
// names tells the two apart.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline {

/// Returns the keys of Kafka 4.4 that have no meaning in this broker.
std::vector<std::string_view> other_kafka_keys();

/// Returns whether `key` is in other_kafka_keys() and Kafka refuses to change it on a running
/// broker.
bool is_static_kafka_key(std::string_view key);

/// Returns whether the value of `key` is hidden from clients, as in Kafka. Meant for unknown keys
/// that a running broker has accepted.
bool may_be_secret(std::string_view key);

/// Kafka has two keys for some settings. Returns: the key in this broker's table ("node.id" for
/// "broker.id"), or else `key`.
std::string_view usual_key(std::string_view key);

/// Fails with invalid_argument if the setting asks for access control or encryption. A broker must
/// not start without the protection that was requested.
Result<> refuse_protection(std::string_view key, std::string_view value);

}  // namespace faultline
