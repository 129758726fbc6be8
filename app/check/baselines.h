// Learns what is expected of an application from its runs without faults. Pure.
//
// The first baseline measures the program's timers and its pace, and the input of the second is
// timed to match. The two also have different seeds, dates and database sequences, so whatever
// differs between their outputs is left out of the comparison (records/comparison.h).
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Estimates the program's largest batch, in input records. A batch is output that the program
/// holds back and then writes at once. Returns 0 if the program never holds output back.
std::size_t largest_batch_in(const AppTrace& baseline);

/// Returns `before`, which the run `baseline` was made with, changed to expect that run again.
Expectation expect_again(Expectation before, const AppTrace& baseline);

/// Chooses how the records of two baselines are compared, and applies that to both.
void choose_comparisons(const Program& program, OutputTrace& first,
                        TraceView<OutputTrace, const InputTrace> second);

/// A timer may deliver input again without any fault, which at-least-once allows. So this drops the
/// copies of a record that only one of two baselines has.
void drop_chance_duplicates(OutputTrace& first, OutputTrace& second);

/// Returns the inputs whose ids are in the output.
std::set<std::size_t> inputs_with_output(const OutputTrace& trace);
/// Returns the inputs that have an id, but no output. Empty if the output has no ids at all.
std::set<std::size_t> inputs_without_output(TraceView<const InputTrace, const OutputTrace> trace);

/// Returns the expectation for input with transactions or gaps, from the baseline for that input
/// and the expectation for plain input. If the two outputs differ for no other reason than a
/// mistake, it keeps the plain records, so that each run shows the mistake.
Expectation expect_of_irregular_input(const Expectation& plain, const AppTrace& irregular);

/// Adds the rows that a program sends only after some idle time, such as a slow heartbeat. Only the
/// first baseline waits long enough for them.
void add_idle_rows(const AppTrace& longer, WireTrace& baseline);

}  // namespace faultline::harness
