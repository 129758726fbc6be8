// Explains a check that has failed by the steps of an entity in its first row, beside those of one
// that has ended well. It says only what the two show, and names no mistake. Pure.
#pragma once

#include "app/check/difference.h"
#include "app/trace/server_log.h"

namespace faultline::harness {

/// Returns text such as "'every saga ends' has 2 violations, such as 'id0007', 2 h after the
/// faults".
std::string violation_text(const std::string& check, const SystemTrace& trace);

/// Requires: the check has a violation.
Explanation explain_check(const std::string& check, std::span<const TracedApp> applications);

}  // namespace faultline::harness
