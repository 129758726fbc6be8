// EarlyChecks: checks the large batches of a produce request in jobs, before the request's turn to
// append. They only save time. The turn decides everything, and checks a batch itself if there is
// no early check, or if the topic's settings have changed since.
#pragma once

#include <map>
#include <optional>

#include "broker/replica/batch_checker.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

class EarlyChecks {
 public:
  /// Chooses the batches, and charges the memory of their results. May suspend, but does not wait
  /// for memory.
  EarlyChecks(HandlerContext context, const protocol::ProduceRequest& request,
              protocol::Version version);

  bool empty() const { return batches_.empty(); }
  /// Suspends until the batches are checked, or the client has gone.
  void run();
  /// Returns nullptr if no batch for this partition was checked.
  const CheckedBatch* find(const Partition& partition) const;

 private:
  struct Chosen {
    CheckedBatch batch;
    bool is_checked = false;
  };

  void consider(const Partition& partition, const Slice& records, protocol::Version version);

  HandlerContext context_;
  MemoryCharge memory_;
  std::map<TopicIdPartition, Chosen> batches_;
};

}  // namespace faultline
