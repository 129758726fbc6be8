// Reads the users of PLAIN from a JAAS file, which Kafka gets through a property of the JVM:
//
//   SECTION { CLASS required name="value" ...; ... };
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::startup {

/// Returns the entry of PlainLoginModule in each section that has one, in the form of
/// sasl.jaas.config. The names of the sections are in lower case.
/// Errors: invalid_argument, if a broker's section has a login module that is not Kafka's.
Result<std::map<std::string, std::string>> plain_entries_in(std::string_view text);

}  // namespace faultline::startup
