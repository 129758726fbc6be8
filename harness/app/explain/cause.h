// Derives the cause of a wrong record from its history (history.h). Pure.
//
// A cause states only steps of that history. A mistake is named only if the history has its
// premise; docs/applications/causes.md lists the premises.
#pragma once

#include "harness/app/explain/explanation.h"
#include "harness/app/explain/history.h"

namespace faultline::harness {

/// Follows the records of one application through a failing run and through its baseline.
class RecordFollower {
 public:
  /// Requires: both traces outlive this object.
  RecordFollower(const AppTrace& run, const AppTrace& baseline)
      : run_(run), baseline_(baseline), attribution_(baseline) {}

  Explanation explain_loss(const checkers::OutputRecord& record) const;
  Explanation explain_duplicate(const checkers::OutputRecord& record) const;
  Explanation explain_disorder(const checkers::OutputRecord& record) const;
  /// Explains a wrong last value, or a record that should not exist. It looks for an input of that
  /// record whose write has taken effect less or more often than in the baseline.
  Explanation explain_wrong(const checkers::OutputRecord& record) const;

 private:
  struct Histories;
  Histories follow(const FollowedRecord& followed) const;
  /// Sets `is_any_traceable` if the baseline shows the write of one of the inputs.
  std::optional<Explanation> explain_by_inputs(const checkers::OutputRecord& record,
                                               const std::set<std::size_t>& inputs,
                                               bool& is_any_traceable) const;
  /// aggregate.cc has this. It explains a key of a topic that gets a new value for each input.
  std::optional<Explanation> explain_aggregate(const checkers::OutputRecord& record) const;
  FollowedRecord with_input(const checkers::OutputRecord& record) const;

  const AppTrace& run_;
  const AppTrace& baseline_;
  const Attribution attribution_;
};

// loss.cc and duplicate.cc have these. `it` names the record, as in "record 5".
Explanation cause_of_loss(const History& run, const History& baseline,
                          const checkers::OutputRecord& record, const std::string& it);
Explanation cause_of_duplicate(const History& run, const History& baseline,
                               const checkers::OutputRecord& record, const std::string& it);
/// Returns the mistake by which the retry `second` has gone wrong, or an empty string.
std::string_view mistake_of_retry(const AppTrace& seen, const Exchange& first,
                                  const Exchange& second, const checkers::OutputRecord& record);

}  // namespace faultline::harness
