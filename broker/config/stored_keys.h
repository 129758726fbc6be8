// Decides which settings of a broker a request may store in the metadata, and which of the stored
// ones are in force. Release 0.1.0 stored any key, so the metadata may also have others.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "broker/config/broker_config.h"
#include "broker/metadata/records.h"

namespace faultline {

/// Checks that a request may set `key`, which is so if that takes effect or is harmless. An empty
/// `broker` stands for all brokers. Errors: invalid_argument, which does not quote the value.
Result<> check_stored_key(std::string_view broker, std::string_view key, std::string_view value);

/// Checks what only the broker with `config` can know: that it has the listener, with TLS, whose
/// store `key` names. Accepts other keys. Errors: invalid_argument.
Result<> check_listener_of_store(const BrokerConfig& config, std::string_view key);

/// Returns whether a setting in the metadata asks for something that the broker does not do.
bool is_stored_in_vain(const BrokerConfig& config, std::string_view broker, std::string_view key,
                       std::string_view value);

/// Returns why storing `key` for `resource` changes nothing, or an empty text if it takes effect.
std::string why_without_effect(metadata::ConfigScope scope, std::string_view resource,
                               std::string_view key);

}  // namespace faultline
