// What the history of a run adds to the facts from inside the servers: what the clients of a finding's witness did.
#pragma once

#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "harness/systems/kafka/explain/fact.h"

namespace faultline::harness {

/// The operations of the witness. Where the finding names a group, also the last assignment and the last committed offsets that
/// each of these clients had been given.
std::vector<harness::Fact> witness_facts(const checkers::Finding& finding, const checkers::LogHistory& history);

}  // namespace faultline::harness
