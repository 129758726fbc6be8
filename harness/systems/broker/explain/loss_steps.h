// Finds the steps of a run at which its lost records went away, so that a chain can show the steps
// that have lost the most.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/run/result.h"
#include "harness/why/violation.h"

namespace faultline::harness {

/// Returns the few steps that have lost the most records sent with `acks`, and always the one that
/// has lost the record of `subject`. A step is the first truncation of a record's offset after it
/// was sent. The harness cannot see the truncations of real servers, so there a step is a series of
/// acknowledgements whose records are gone.
std::vector<LossStep> loss_steps(const RunResult& result, std::span<const RunEvent> events,
                                 checkers::Acks acks, const reports::ReportSubject& subject);

/// Returns the last election up to `until` whose winner lacks the offset of `subject`, or nullptr.
const RunEvent* election_without(std::span<const RunEvent> events,
                                 const reports::ReportSubject& subject, Time until);

/// Returns when the last replica dropped the record of `subject`, if the events show that.
std::optional<Time> gone_at(const RunResult& result, std::span<const RunEvent> events,
                            const reports::ReportSubject& subject);

}  // namespace faultline::harness
