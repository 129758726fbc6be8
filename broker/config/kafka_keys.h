// The keys of Kafka's server.properties that are not in this broker's table. A file that was written for Kafka should start a
// broker, and a misspelt key should not: only the full list of names tells the two apart.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline {

/// The keys of Kafka 4.4 that mean nothing here.
std::vector<std::string_view> other_kafka_keys();

/// Whether `key` is one of those, and Kafka refuses to change it on a running broker.
bool is_static_kafka_key(std::string_view key);

/// For a key that a running broker has accepted without knowing it: whether its value is hidden from clients, as in Kafka.
bool may_be_secret(std::string_view key);

/// Kafka has two keys for some settings. Returns: the one in this broker's table, "node.id" for "broker.id"; else `key`.
std::string_view usual_key(std::string_view key);

/// Errors: invalid_argument, if the setting asks for access control or encryption. A broker must not start without them then.
Result<> refuse_protection(std::string_view key, std::string_view value);

}  // namespace faultline
