// The keys of Kafka's server.properties that this broker does not use. The broker should accept a
// file that was written for Kafka, but reject a misspelt key. To distinguish the two cases, it
// needs the full list of Kafka's keys.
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

/// Returns whether the value of `key` must be hidden from clients, as in Kafka. Use it for keys
/// that were set at run time but are not in this broker's table.
bool may_be_secret(std::string_view key);

/// Resolves an alias to the key that this broker uses, such as "broker.id" to "node.id". Returns
/// any other key unchanged.
std::string_view usual_key(std::string_view key);

/// Returns whether `key` is a setting of this broker, or of some release of Kafka.
bool is_known_key(std::string_view key);

/// Fails with `invalid_argument` if the setting names a Java class of the user's that decides who a
/// client is or what it may do.
Result<> refuse_security_plugin(std::string_view key, std::string_view value);

/// Fails with `invalid_argument` if the setting configures a policy class, or TLS or ACLs for
/// ZooKeeper. A broker must not start without the protection that the operator requested.
Result<> refuse_protection(std::string_view key, std::string_view value);

}  // namespace faultline
