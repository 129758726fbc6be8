// Kafka's setting sasl.jaas.config, which is one entry of a JAAS file: `CLASS required name="value" name=value;`
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::sasl {

using JaasOptions = std::map<std::string, std::string, std::less<>>;

/// The options of the entry. Its class is not looked at: the mechanism says what the options mean.
/// Errors: invalid_argument. The detail quotes nothing of the text, which has passwords.
Result<JaasOptions> parse_jaas(std::string_view text);

}  // namespace faultline::sasl
