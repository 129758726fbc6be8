// What the history of a run adds to the facts from inside the servers: the record that a finding is about, and what the clients
// of its witness did.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "trial/chronicle/fact.h"

namespace faultline::campaign {

/// The offset of the record that the finding is about; else checkers::no_offset.
std::int64_t record_of(const checkers::Finding& finding, const checkers::LogHistory& history);

/// The operations of the witness. Where the finding names a group, also the last assignment and the last committed offsets that
/// each of these clients had been given.
std::vector<trial::Fact> witness_facts(const checkers::Finding& finding, const checkers::LogHistory& history);

}  // namespace faultline::campaign
