// RecordFollower finds the record whose history explains a wrong output, and asks the table of
// causes about it (causes.h). Pure.
//
// A cause states only steps of that history. docs/guides/applications/causes.md describes it for
// users.
#pragma once

#include "app/explain/causes.h"
#include "app/explain/history.h"

namespace faultline::harness {

class RecordFollower {
 public:
  /// `is_only_fault` says that the run has no other fault than its bad record, if it has one.
  /// Requires: the arguments outlive this object, and the expectation has its baseline.
  RecordFollower(const AppTrace& run, const Expectation& expectation, bool is_only_fault)
      : run_(run),
        baseline_(*expectation.baseline),
        program_(expectation.program),
        is_only_fault_(is_only_fault),
        attribution_(baseline_) {}

  Explanation explain_loss(const checkers::OutputRecord& record) const;
  Explanation explain_duplicate(const checkers::OutputRecord& record) const;
  Explanation explain_disorder(const checkers::OutputRecord& record) const;
  /// Explains a wrong value, or a record that should not exist. It looks for an input of that
  /// record whose write has taken effect less or more often than in the baseline.
  /// `usual` is what the baseline has in its place, if that is known.
  Explanation explain_wrong(const checkers::OutputRecord& record,
                            const checkers::OutputRecord* usual = nullptr) const;

  /// Each history is a pass over both traces. Returns whether further ones would take too long.
  bool is_exhausted() const;

 private:
  struct Histories;

  Histories follow(const FollowedRecord& followed) const;
  FollowedRecord with_input(const checkers::OutputRecord& record) const;
  Explanation cause_of(Symptom symptom, Histories histories) const;
  Explanation cause_of_loss(Histories histories) const;
  bool has_early_commit_in_baseline() const;
  Explanation cause_of_duplicate(Histories histories) const;
  /// Explains a wrong running total in a topic by the first input that it lacks.
  std::optional<Explanation> explain_by_gap(const checkers::OutputRecord& total) const;
  /// Explains a wrong value by a later write to its row, which the end of a process has prevented.
  std::optional<Explanation> explain_by_follow_up(const FollowedRecord& followed) const;
  /// Sets `is_any_traceable` if the baseline shows the write of one of the inputs.
  std::optional<Explanation> explain_by_inputs(const checkers::OutputRecord& record,
                                               const std::set<std::size_t>& inputs,
                                               bool& is_any_traceable) const;

  const AppTrace& run_;
  const AppTrace& baseline_;
  const Program& program_;
  const bool is_only_fault_;
  const Attribution attribution_;
  mutable std::optional<Attribution> with_follow_ups_;
  mutable std::size_t histories_made_ = 0;
  mutable std::optional<bool> has_early_commit_;
};

/// Explains why a program has made no progress since its last one. With `is_blocked`, that
/// followed a Disturbance.
Explanation explain_stall(const AppTrace& seen, bool is_blocked = false);

/// Returns "; its last line is '...'", or an empty string if the process printed nothing.
std::string last_line_of(const ProgramStart& start);

}  // namespace faultline::harness
