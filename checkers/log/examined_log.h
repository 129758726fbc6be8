// How much of a history each rule of the log's judge applies to (checkers/examined.h).
#pragma once

#include <vector>

#include "checkers/examined.h"
#include "checkers/history.h"
#include "checkers/log/judge.h"

namespace faultline::checkers {

/// Always the same sets, in the same order. The count of a rule that needs a promise is zero without that promise. The rules of
/// cycles and of linearizability are left out.
std::vector<Examined> examined_in(const LogHistory& history, const LogPromises& promises);

}  // namespace faultline::checkers
