// ProducerIds: gives each idempotent producer its id. The controller gives a broker one block of
// ids at a time, so that no id is given twice in the cluster. After a crash the rest of a block is
// never used.
//
// Ids must be unpredictable. An attacker who knew the next id could write with it first, and the
// honest producer's batch would be mistaken for a duplicate. The numbers of a block are therefore
// turned into ids by a permutation, keyed with a cluster secret. Every broker can invert the
// permutation, so it can detect an invented id without asking another broker.
#pragma once

#include <cstdint>
#include <functional>

#include "base/time.h"
#include "broker/metadata/records.h"
#include "broker/protocol/outcome.h"
#include "runtime/sync.h"

namespace faultline {

/// Returns the producer id for a number from a block. Without a secret, the id is the number
/// itself.
std::int64_t producer_id_of(const metadata::ProducerIdsRecord& ids, std::int64_t number);
/// Returns whether a broker may have given out `id`. `ids` may be out of date. About one in 2^38
/// made-up ids passes this check.
bool is_given_out(const metadata::ProducerIdsRecord& ids, std::int64_t id);

class ProducerIds {
 public:
  struct Block {
    std::int64_t first = 0;
    std::int64_t count = 0;
  };
  /// Asks the controller for a block. Suspends.
  using TakeBlock = std::function<Outcome<Block>(Time deadline)>;

  explicit ProducerIds(TakeBlock take_block) : take_block_(std::move(take_block)) {}

  /// Returns a number that no producer has. Suspends when it needs a new block. Errors:
  /// COORDINATOR_LOAD_IN_PROGRESS (no block in time), as take_block.
  Outcome<std::int64_t> next(Time deadline);

 private:
  // These members never change.
  const TakeBlock take_block_;
  // These members change, and exist only in memory.
  Block left_;
  Mutex taking_;
};

}  // namespace faultline
