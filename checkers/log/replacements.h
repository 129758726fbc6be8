// Finds the records that a log has replaced by others, as after an unclean election or the loss of
// unsynced data. This needs no final read, so it also works for a run that has stalled.
//
// A *sighting* is a successful poll that returns a record, or a successful send with acks=all that
// tells its offset. An offset is *contested* if two records are known at it. A record is replaced
// if one of these began after the record was in the log, and after its last sighting had begun:
//
// - a sighting at the record's only offset, which then shows another record, or
// - the send of a record that is sighted at a contested offset which is not higher. A log only
//   appends, so it has been cut there.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "checkers/history.h"
#include "checkers/log/log_model.h"

namespace faultline::checkers {

class Replacements {
 public:
  /// Requires: both outlive this object. It does no work if no offset is contested.
  Replacements(const LogHistory& history, const LogModel& model);

  /// `record` is an index into LogHistory::records. Requires: the successful `send` has sent it.
  bool has_replaced(const LogOperation& send, std::uint32_t record) const;

 private:
  /// The members are the events at which operations began.
  struct Contest {
    std::uint32_t last_sighting = 0;
    std::uint32_t last_send = 0;  // Among the records that are sighted here or at a lower contest.
  };

  void add_sighting(const LogOperation& operation, std::uint32_t record);

  const LogHistory& history_;
  const LogModel& model_;
  std::vector<std::map<std::int64_t, Contest>> contests_;  // By partition and offset.
  std::vector<std::uint32_t> last_sightings_;              // By value.
};

}  // namespace faultline::checkers
