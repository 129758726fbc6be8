// Kafka's setting sasl.jaas.config, which is one entry of a JAAS file: `CLASS required name="value"
// name=value;`
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"

namespace faultline::sasl {

using JaasOptions = std::map<std::string, Secret, std::less<>>;

/// Returns the options of the entry. The class is ignored, because the mechanism defines what the
/// options mean.
/// Errors: invalid_argument. The detail never quotes `entry`, which contains passwords.
Result<JaasOptions> parse_jaas(const Secret& entry);

}  // namespace faultline::sasl
