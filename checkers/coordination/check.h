// Checks a History against the rules in rules.h, except `trees-differ`, which needs the servers'
// internal state.
#pragma once

#include <vector>

#include "checkers/coordination/history.h"
#include "checkers/examined.h"
#include "checkers/verdict.h"

namespace faultline::coordination {

/// Returns the findings in time order. Reports only the first finding of each kind per session,
/// since later findings mostly follow from it.
std::vector<checkers::Finding> check(const History& history);

/// Returns how much of `history` each rule of check() applies to.
std::vector<checkers::Examined> examined_in(const History& history);

}  // namespace faultline::coordination
