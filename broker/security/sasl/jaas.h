// Kafka's setting sasl.jaas.config, which is one entry of a JAAS file: `CLASS required name="value"
// name=value;`
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::sasl {

using JaasOptions = std::map<std::string, std::string, std::less<>>;

/// Returns the options of the entry. The class is ignored, because the mechanism defines what the
/// options mean.
/// Errors: invalid_argument. The detail never quotes `text`, which contains passwords.
Result<JaasOptions> parse_jaas(std::string_view text);

}  // namespace faultline::sasl
