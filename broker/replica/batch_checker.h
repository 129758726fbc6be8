// BatchChecker checks the batches of all producers of a broker. It uses bounded memory and yields
// during long checks.
//
// A small batch may decompress to many megabytes, which stay in memory while the check yields. So
// only one such check runs at a time. Meanwhile, batches of the usual size are checked without
// yielding, and larger batches wait.
#pragma once

#include "broker/protocol/produced_batch.h"
#include "runtime/held_permits.h"
#include "runtime/sync.h"

namespace faultline {

class BatchChecker {
 public:
  /// Refuses batches that decompress to more than `bytes`.
  void limit_decompression(std::size_t bytes) { decompressed_bytes_max_ = bytes; }

  /// May suspend. Errors: as check_produced; cancelled.
  Result<protocol::ProducedBatch> check(const Slice& records, protocol::ProduceRules rules) {
    // The limit is lower if the batch may be recompressed, because compression takes far longer.
    const std::size_t usual_bytes_max = rules.stored_as ? 64 << 10 : 1 << 20;
    if (permit_.available() == 0 && records.size() <= 2 * usual_bytes_max) {
      maybe_yield_before(static_cast<std::int64_t>(records.size()) * 2ns);
      protocol::ProduceRules usual = rules;
      usual.decompressed_bytes_max = usual_bytes_max;
      if (Result<protocol::ProducedBatch> checked = protocol::check_produced(records, usual))
        return checked;
    }

    TRY(permit_.acquire());
    const HeldPermits held(permit_, 1);
    rules.decompressed_bytes_max = decompressed_bytes_max_;
    rules.pause = maybe_yield;
    return protocol::check_produced(records, rules);
  }

 private:
  std::size_t decompressed_bytes_max_ = protocol::decompressed_bytes_max_default;
  Semaphore permit_{1};
};

}  // namespace faultline
