// ProgressMonitor measures how long a program makes no progress. It performs no I/O.
//
// Progress is a new output record, a new confirmation, a request that succeeds, or more
// acknowledged input than ever before. For a program that does not acknowledge all its input, more
// delivered input counts too. Repeated work is not progress, so a program in a restart loop makes
// none.
#pragma once

#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Returns whether the program has consumed as much of its input so far as it does without faults.
bool has_consumed_input(const RunTrace& trace, const Expectation& expectation);
/// Returns whether there is waiting input that the program would normally have processed by now.
bool has_input_waiting(TraceView<const RunTrace, const InputTrace, const WireTrace> trace,
                       const Expectation& expectation);

class ProgressMonitor {
 public:
  /// Requires: both arguments outlive this object.
  ProgressMonitor(TraceView<ProgressTrace, const AppTrace> trace, const Expectation& expectation)
      : trace_(trace.all()), own_(trace.progress()), expectation_(expectation) {}

  /// Updates the trace's last progress and its standstills. Call this ten times a second.
  void tick(Time now, bool can_serve, bool has_all_output);

 private:
  bool has_work(Time now, bool has_all_output) const;
  bool has_new_output();
  bool has_new_write();
  bool has_taken_input();

  const AppTrace& trace_;
  ProgressTrace& own_;
  const Expectation& expectation_;

  // The ids that have counted as progress, and how far the trace has been searched for them.
  std::set<std::string> output_ids_;
  std::set<std::string> confirmed_ids_;
  std::set<std::size_t> inputs_with_output_;
  std::set<std::size_t> inputs_with_write_;
  std::vector<std::size_t> open_writes_;  // Indices into WireTrace::calls.
  std::size_t calls_read_ = 0;
  std::size_t outputs_read_ = 0;
  std::size_t revision_read_ = 0;
  std::size_t confirmations_read_ = 0;
  std::size_t inputs_read_ = 0;

  InputProgress highest_;
  bool had_input_waiting_ = false;
  Time backlog_since_{};
  Time waits_since_{};  // Like the last progress, but time without work does not count.
};

}  // namespace faultline::harness
