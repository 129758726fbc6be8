// Finds the steps of a run at which its lost records went away, so that a chain can show the steps
// that have lost the most.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/run/result.h"
#include "harness/why/violation.h"

namespace faultline::harness {

/// Returns the few steps that have lost the most records sent with `acks`, the largest first. A
/// step is the first truncation of a record's offset after it was sent. The harness cannot see the
/// truncations of real servers, so there a step is a series of acknowledgements whose records are
/// gone.
std::vector<LossStep> loss_steps(const RunResult& result, std::span<const RunEvent> events,
                                 checkers::Acks acks);

struct PartitionLoss {
  Subject partition;
  Time since;  // When the first of its lost records was sent.
};

/// Returns the partition that has lost the most records sent with `acks`. It need not have a step:
/// a record with acks=0 may be lost before any log has it.
std::optional<PartitionLoss> largest_loss(const RunResult& result, checkers::Acks acks);

}  // namespace faultline::harness
