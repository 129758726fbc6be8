// RunRecord: the facts and findings of one run, brought back from the process that made it, even if that process died.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/shrink/reason.h"
#include "harness/systems/kafka/explain/fact.h"

namespace faultline::harness {

/// A transaction as its client saw it.
struct TransactionSpan {
  std::string client;
  Duration from{};
  Duration until{};
};

/// A finding in words.
struct Violation {
  std::string rule;
  std::string subject;
  std::string text;
  Duration from{};                              // its witness begins
  Duration at{};                                // it was seen
  std::int64_t offset = -1;                     // of the record that it is about; -1: none
  std::vector<TransactionSpan> transactions{};  // of its witness
};

struct RunRecord {
  std::vector<harness::Fact> facts;   // in the order of time
  std::vector<Violation> violations;  // causes before their consequences; at least one for each rule of `outcome`
  RunOutcome outcome;
};

/// Errors: resource_exhausted: no process could be started.
Result<RunRecord> testimony_of(const harness::Scenario& scenario, std::uint64_t seed);

}  // namespace faultline::harness
