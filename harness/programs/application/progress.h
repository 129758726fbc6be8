// ProgressMonitor tracks how much of its input a program has processed, and how long it has made no
// progress.
//
// Progress is a new output record, a new confirmation, or a committed offset that is higher than
// all earlier ones. For a program that does not commit all its input, a higher fetched offset
// counts too. Repeated work is not progress, so a program in a restart loop makes none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Estimates the program's largest batch, in input records. A batch is output that the program
/// holds back and then writes at once. Returns 0 if the program never holds output back.
std::int64_t largest_batch_in(const Observation& baseline);

class ProgressMonitor {
 public:
  /// `baseline` is nullptr in the first fault-free run. Requires: both arguments outlive this
  /// object.
  ProgressMonitor(Observation& seen, const Observation* baseline)
      : seen_(seen),
        baseline_(baseline),
        batch_size_(baseline != nullptr ? largest_batch_in(*baseline) : 0) {}

  /// Called ten times a second. Updates `seen.longest_standstill`. `has_work` means that input is
  /// waiting or output is still expected.
  void tick(Time now, bool can_serve, bool has_work);

  Duration standstill(Time now) const { return now - last_progress_; }
  Time last_progress() const { return last_progress_; }

  // These functions consider the input written so far, in the partitions that the program reads.
  bool has_committed_input() const;
  bool has_fetched_input() const;
  /// Returns whether the program has consumed as much as it does without faults. Until then,
  /// missing output is late and not lost.
  bool has_consumed_input() const;
  /// Returns whether there is waiting input that the program would normally have processed by now.
  bool has_input_waiting() const;

 private:
  bool commits_all() const { return baseline_ != nullptr && baseline_->has_committed_input; }
  std::int64_t committed(const std::string& partition) const;
  bool is_fetched(const std::string& partition, std::int64_t end) const;
  bool may_wait_for_batch() const;
  bool is_skipped(const std::string& partition, std::int64_t end) const;
  void update_input_ends();
  bool has_new_output();
  bool has_higher_offset();

  // These members never change.
  Observation& seen_;
  const Observation* const baseline_;
  const std::int64_t batch_size_;  // The batch size, counted in input records.
  // These members change, and exist only in memory.
  /// The end offset of the input in each partition.
  std::map<std::string, std::int64_t> input_ends_;
  std::set<std::string> output_ids_;
  std::size_t outputs_read_ = 0;
  std::size_t revision_read_ = 0;
  std::size_t inputs_read_ = 0;
  std::set<std::string> confirmed_ids_;
  std::size_t confirmations_read_ = 0;
  std::map<std::string, std::int64_t> highest_commits_;
  std::map<std::string, std::int64_t> highest_fetches_;
  Time last_progress_{};
  Time waits_since_{};  // Like last_progress_, but time without work does not count.
};

}  // namespace faultline::harness
