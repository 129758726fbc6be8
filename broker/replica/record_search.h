// Finds a record by its timestamp. PartitionLog::find_timestamp() finds the batch, and these
// functions search inside the batch.
//
// After retention or DeleteRecords, the log may start inside a batch. Records below the log start
// are ignored, so the search may have to continue in the next batch.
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

/// Returns the first record below offset `end` with a timestamp of at least `timestamp_ms`.
/// Suspends. Errors: as PartitionLog::read.
Result<std::optional<OffsetAndTimestamp>> first_record_since(Jobs& jobs, PartitionLog& log,
                                                             std::int64_t timestamp_ms,
                                                             std::int64_t end);
/// Returns the first record below `end` with the greatest timestamp. Suspends, and returns the same
/// errors as PartitionLog::read().
Result<std::optional<OffsetAndTimestamp>> newest_record(Jobs& jobs, PartitionLog& log,
                                                        std::int64_t end);

}  // namespace faultline
