// Judges a History by the rules of rules.h, except `trees-differ`, which needs a look into the servers.
#pragma once

#include <vector>

#include "checkers/coordination/history.h"
#include "checkers/examined.h"
#include "checkers/verdict.h"

namespace faultline::coordination {

/// In the order of time. Of each session, only the first finding of a kind: the later ones mostly follow from it.
std::vector<checkers::Finding> check(const History& history);

/// How much of `history` each rule of check() applies to.
std::vector<checkers::Examined> examined_in(const History& history);

}  // namespace faultline::coordination
