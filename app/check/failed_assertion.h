// Finds the failed assertion with which a command has ended. Pure.
//
// Its exit status is that of any other error, so only the runtime's report tells the two apart.
#pragma once

#include <optional>
#include <span>
#include <string>

namespace faultline::harness {

/// Returns the assertion's message. `lines` is one stream of a command that has failed.
std::optional<std::string> failed_assertion_in(std::span<const std::string> lines);

}  // namespace faultline::harness
