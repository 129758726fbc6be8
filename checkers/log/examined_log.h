// Counts how much of a history each rule of the log checker applies to (checkers/examined.h).
#pragma once

#include <vector>

#include "checkers/examined.h"
#include "checkers/history.h"
#include "checkers/log/check_log.h"

namespace faultline::checkers {

/// Always returns the same sets, in the same order. A rule that needs a promise has a count of zero
/// without that promise. The rules for cycles and for linearizability are left out.
std::vector<Examined> examined_in(const LogHistory& history, const LogPromises& promises);

}  // namespace faultline::checkers
