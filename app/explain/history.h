// The history of one record: the steps that the program took with it, in one run. A failure is
// explained by comparing that history with the record's history in the baseline. Pure.
//
// Each step is a request or the end of a process that the trace shows. A step that is absent is
// evidence only if the baseline has it, because some writes cannot be traced at all.
#pragma once

#include "app/explain/attribution.h"
#include "app/trace/server_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Returns the record's input in this run, or nullptr if it is not known.
const FedRecord* input_in(const InputTrace& trace, const FollowedRecord& followed);

/// Returns the steps in the order of time. They point into `trace`. `output` has the record.
Steps history_of(const AppTrace& trace, const FollowedRecord& followed, const IoChannel& output,
                 const Attribution& attribution);

/// Adds an outage for each server that the baseline uses between the record's delivery and its
/// write, and that was down or failed in the run before the input was committed or its write was
/// due.
void add_outages(Steps& steps, TraceView<const RunTrace, const ProcessTrace, const WireTrace> run,
                 const Steps& usual,
                 TraceView<const RunTrace, const ProcessTrace, const WireTrace> baseline);

/// Returns the steps of a program that has made no progress since that time.
Steps history_of_stall(const AppTrace& trace, Time since);

/// These return nullptr if there is no such step.
const Step* first_step(const Steps& steps, Step::Action action, Time from = {});
const Step* last_step(const Steps& steps, Step::Action action);

/// Returns both histories in words. A long one loses steps in its middle.
reports::RecordHistory side_by_side(std::string record, Steps baseline, Steps run);

}  // namespace faultline::harness
