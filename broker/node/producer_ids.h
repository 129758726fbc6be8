// ProducerIds: gives each idempotent producer its id. The controller gives a broker one block of ids at a time, so that no id is
// given twice in the cluster. After a crash the rest of a block is never used.
#pragma once

#include <cstdint>
#include <functional>

#include "base/time.h"
#include "broker/protocol/outcome.h"
#include "runtime/sync.h"

namespace faultline {

class ProducerIds {
 public:
  struct Block {
    std::int64_t first = 0;
    std::int64_t count = 0;
  };
  /// Asks the controller for a block. Suspends.
  using TakeBlock = std::function<Outcome<Block>(Time deadline)>;

  explicit ProducerIds(TakeBlock take_block) : take_block_(std::move(take_block)) {}

  /// An id that no producer has. Suspends: for the first of a block. Errors: COORDINATOR_LOAD_IN_PROGRESS (no block in time), as
  /// take_block.
  Outcome<std::int64_t> next(Time deadline);

 private:
  // Constant after construction.
  const TakeBlock take_block_;
  // Volatile.
  Block left_;
  Mutex taking_;
};

}  // namespace faultline
