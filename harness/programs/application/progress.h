// ProgressMonitor: how far a program has come with its input, and for how long it has made no progress.
//
// Progress is a new record of the output, a new confirmation, or a committed offset that is higher than all before. Of a program
// that does not commit all its input, a higher fetched offset counts too. Work that is done again is no progress, so a program
// in a loop of restarts makes none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/programs/application/observation.h"

namespace faultline::harness {

/// Returns: the most input records whose output the program has written at once, after it had held some of them back.
/// It is 0 for a program that writes without waiting.
std::int64_t largest_batch_in(const Observation& baseline);

class ProgressMonitor {
 public:
  /// `baseline`: nullptr in the first run without faults. Requires: both outlive this.
  ProgressMonitor(Observation& seen, const Observation* baseline)
      : seen_(seen), baseline_(baseline), batch_size_(baseline != nullptr ? largest_batch_in(*baseline) : 0) {}

  /// Called ten times a second. It keeps `seen.longest_standstill`. `has_work`: input waits, or output is still expected.
  void tick(Time now, bool can_serve, bool has_work);

  Duration standstill(Time now) const { return now - last_progress_; }
  Time last_progress() const { return last_progress_; }

  // These speak of the input that is written so far, in the partitions that the program reads.
  bool has_committed_input() const;
  bool has_fetched_input() const;
  /// Whether the program has come as far as it does without faults. Until then, output that is missing is late and not lost.
  bool has_consumed_input() const;
  /// Whether input waits that the program would have dealt with by now.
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

  // Constant after construction.
  Observation& seen_;
  const Observation* const baseline_;
  const std::int64_t batch_size_;  // in input records
  // Volatile.
  std::map<std::string, std::int64_t> input_ends_;  // by partition
  std::set<std::string> output_ids_;
  std::size_t outputs_read_ = 0;
  std::size_t revision_read_ = 0;
  std::size_t inputs_read_ = 0;
  std::set<std::string> confirmed_ids_;
  std::size_t confirmations_read_ = 0;
  std::map<std::string, std::int64_t> highest_commits_;
  std::map<std::string, std::int64_t> highest_fetches_;
  Time last_progress_{};
  Time waits_since_{};  // the same, but the time without work does not count
};

}  // namespace faultline::harness
