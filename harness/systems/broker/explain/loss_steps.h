// Finds the steps of a run at which the lost records of a report's partition went away.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/run/result.h"
#include "harness/why/violation.h"

namespace faultline::harness {

struct ShownLosses {
  std::vector<LossStep> steps;
  /// The lost records of other partitions and of further steps, in words. It is empty without any.
  std::string left_out;
};

/// Returns the few steps that have lost the most records sent with `acks` to the partition of
/// `subject`, and always the one that has lost its record. A step is the first truncation of a
/// record's offset after it was sent. The harness cannot see the truncations of real servers, so
/// there a step is a series of acknowledgements whose records are gone.
ShownLosses loss_steps(const RunResult& result, std::span<const RunEvent> events,
                       checkers::Acks acks, const reports::ReportSubject& subject);

/// Returns the last election up to `until` whose winner lacks the offset of `subject`, or nullptr.
const RunEvent* election_without(std::span<const RunEvent> events,
                                 const reports::ReportSubject& subject, Time until);

/// Returns when the last replica dropped the record of `subject`, if the events show that.
std::optional<Time> gone_at(const RunResult& result, std::span<const RunEvent> events,
                            const reports::ReportSubject& subject);

}  // namespace faultline::harness
