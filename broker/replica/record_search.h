// Finds a record by its timestamp. PartitionLog::find_timestamp() finds the batch, and these
// functions search inside the batch.
//
// The log may start inside a batch, after retention or DeleteRecords. The records below the log
// start do not count, so that the search may have to go on in the next batch.
#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "broker/log/partition_log.h"

namespace faultline {

struct OffsetAndTimestamp {
  std::int64_t offset = -1;
  std::int64_t timestamp_ms = -1;
  std::int32_t leader_epoch = -1;
};

/// The first record below `end` that is at least as new as `timestamp_ms`. Suspends. Errors: as
/// PartitionLog::read.
Result<std::optional<OffsetAndTimestamp>> first_record_since(PartitionLog& log,
                                                             std::int64_t timestamp_ms,
                                                             std::int64_t end);
/// Returns the first record below `end` with the greatest timestamp. Suspends, and returns the same
/// errors as PartitionLog::read().
Result<std::optional<OffsetAndTimestamp>> newest_record(PartitionLog& log, std::int64_t end);

}  // namespace faultline
