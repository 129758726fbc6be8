// InputOffsets turns the offsets that a program has fetched and committed into counts of its input
// records. Offsets cannot be subtracted, because markers and gaps have offsets too. No I/O.
#pragma once

#include "app/servers/kafka/wire_log.h"

namespace faultline::harness {

class InputOffsets {
 public:
  /// Requires: both arguments outlive this object.
  InputOffsets(const AppTrace& trace, const WireLog& wire) : trace_(trace), wire_(wire) {}

  InputProgress progress();
  /// Returns the offset before which the program will get no record of the partition again.
  std::int64_t acknowledged_offset(const std::string& partition) const;
  /// Returns the number of input records before the given offset of each partition.
  std::size_t records_before(const std::map<std::string, std::int64_t>& offsets);
  /// Returns the partitions that have input, and that no process has tried to fetch.
  std::vector<std::string> unread_partitions();
  /// Returns whether the first process began after the first record of a partition.
  bool begins_at_end();
  /// Call this when a record has been truncated.
  void read_anew() {
    offsets_.clear();
    inputs_read_ = 0;
  }

 private:
  void read_new_input();
  /// Returns the progress in a partition that a share group reads.
  InputProgress shared_progress(const std::string& partition) const;
  bool keeps_records(std::size_t start) const;
  std::int64_t delivered_offset(const std::string& partition) const;

  const AppTrace& trace_;
  const WireLog& wire_;
  std::map<std::string, std::vector<std::int64_t>> offsets_;  // Ascending, for each partition.
  std::size_t inputs_read_ = 0;
};

}  // namespace faultline::harness
