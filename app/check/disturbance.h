// What can still be compared in a run with a Disturbance. Pure.
//
// The program may do anything with a bad or refused record, and output that depends on it may
// differ. After a change of its partitions or instances, so may output that depends on the order
// of the input or on local state. A difference then counts only if the ids or the keys show that
// it concerns another record.
#pragma once

#include "app/check/mismatch.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Returns whether there is a bad input, and no later input of its queue has output.
bool has_no_output_after_bad_input(
    TraceView<const RunTrace, const InputTrace, const OutputTrace> trace);

/// Returns whether a declared dead letter has the id of the bad input.
bool has_kept_bad_input(TraceView<const RunTrace, const OutputTrace> trace, const Program& program);

class DisturbedRun {
 public:
  /// `all` are the mismatches of the run. Requires: the trace has a disturbance, and the arguments
  /// outlive this object.
  DisturbedRun(const AppTrace& trace, const Expectation& expectation,
               std::span<const Mismatch> all);

  std::optional<Excuse> excuse_for(const Mismatch& one) const;

 private:
  using Record = checkers::OutputRecord;

  void find_affected();
  /// Returns the keys of the input that the record belongs to. A row has such a key in a column.
  std::vector<std::string> keys_of(const Record& record) const;
  bool has_affected_key(const Record& record) const;
  /// Returns whether the output has the keys of the input, and the record has another key than the
  /// bad one.
  bool has_other_key(const Record& record) const;
  /// Returns whether nothing but a mistake explains the mismatch of a record that is not affected.
  bool counts(const Mismatch& one) const;

  const AppTrace& trace_;
  const Disturbance& disturbance_;
  const bool is_last_value_;
  const bool lacks_dead_letter_;  // See ApplicationKeys::keeps_refused.
  /// Only a bad record that cannot be read cannot rightly change other rows. Under other guarantees
  /// than last-value, rows may also show the offsets of their input, which the bad record shifts.
  const bool compares_rows_;
  std::set<std::string> input_keys_;
  std::set<std::size_t> affected_;
  std::set<std::string> affected_keys_;
  std::set<std::string> with_own_keys_;  // This set and the next have outputs.
  std::set<std::string> with_changes_;
  std::set<std::pair<std::string, std::string>> changed_keys_;
};

}  // namespace faultline::harness
