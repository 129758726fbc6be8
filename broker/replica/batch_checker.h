// BatchChecker checks the batches of all producers of a broker, in jobs and in bounded memory.
//
// A small batch may decompress to many megabytes, and only the attempt shows it. So a check has
// three rising limits, and starts again with the next one if it needs more. Any number of checks
// may use the lowest limit, eight the next, and only one the highest.
#pragma once

#include <cstdint>

#include "broker/config/topic_config.h"
#include "broker/protocol/produced_batch.h"
#include "codec/schema.h"
#include "runtime/sync.h"

namespace faultline {

class Jobs;

/// The result of a check, and what it was made for.
struct CheckedBatch {
  Slice records;
  std::int64_t checked_at_ms = 0;
  protocol::ProduceRules rules;
  Result<protocol::ProducedBatch> result;

  /// Returns whether this is the check of the very bytes `of`, under the rules of `config`.
  bool holds_for(const Slice& of, const TopicConfig& config, codec::Version produce_version) const;
};

class BatchChecker {
 public:
  static constexpr std::size_t usual_checks_max = 8;

  /// Refuses batches that decompress to more than `bytes`. All running checks together hold a
  /// quarter more, and 256 KiB in each thread.
  void limit_decompression(std::size_t bytes) { decompressed_bytes_max_ = bytes; }

  /// May suspend. Errors: as check_produced; cancelled.
  Result<protocol::ProducedBatch> check(Jobs& jobs, const Slice& records,
                                        protocol::ProduceRules rules);

 private:
  std::size_t decompressed_bytes_max_ = protocol::decompressed_bytes_max_default;
  Semaphore usual_checks_{usual_checks_max};
  Semaphore large_checks_{1};
};

}  // namespace faultline
