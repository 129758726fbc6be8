// TransactionHost: the parts of the broker that the transaction coordinator uses. All of them
// outlive the coordinator.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "broker/coordinator/request_batcher.h"
#include "broker/coordinator/shard.h"

namespace faultline::coordinator {

struct TransactionHost : CoordinatorHost {
  Connect connect;
  /// Suspends now and then. Errors: COORDINATOR_LOAD_IN_PROGRESS.
  std::function<Outcome<std::int64_t>()> new_producer_id;
  /// Returns the group coordinator's shard for a partition of __consumer_offsets.
  std::function<Outcome<std::shared_ptr<Shard>>(std::int32_t index)> offsets_shard;
};

}  // namespace faultline::coordinator
