// Finds an operator's resets of a group's offsets, and decides what they explain: a record that the
// group has never got, or has got again.
//
// A reset is a commit without a generation by a process that never reads. Only a history that has
// all commits can tell it from that of a member whose generation was not recorded.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/log/log_rules.h"

namespace faultline::checkers {

class OperatorResets {
 public:
  OperatorResets(const LogCheck& check, const std::string& group);

  /// Returns whether a reset may have moved the group's offset forward over this record. It does
  /// not count if a later one has moved the offset back, and a member has then passed the record.
  bool skips(PartitionIndex partition, std::int64_t offset) const;
  /// Returns whether a reset may have moved the group's offset to or below this record, between the
  /// two operations.
  bool rewinds(const LogRecord& record, const LogOperation& first, const LogOperation& again) const;

 private:
  struct Commit {
    const LogOperation* operation = nullptr;
    std::int64_t offset = 0;
    bool is_reset = false;
  };
  struct Reset {
    const LogOperation* operation = nullptr;
    std::int64_t from = 0;  // The lowest offset that it may have replaced.
    std::int64_t to = 0;
    std::int64_t passed = 0;  // The highest offset that a member has certainly committed after it.
  };

  static std::int64_t lowest_replaced(const std::vector<Commit>& commits, const Commit& reset);
  static std::int64_t highest_passed(const std::vector<Commit>& commits, const Commit& reset);

  std::map<PartitionIndex, std::vector<Reset>> resets_;
};

}  // namespace faultline::checkers
