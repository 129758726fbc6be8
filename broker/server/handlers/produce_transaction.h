// ProduceTransaction handles the transactional batches of one produce request. It asks the
// coordinator once for all their partitions. The call is part of the request's turn to append, so
// that later requests cannot overtake the request.
#pragma once

#include <map>

#include "broker/server/handlers/handler.h"

namespace faultline {

class ProduceTransaction {
 public:
  /// Suspends if the request opens its transaction in a partition. Requires: the request's topic
  /// names are filled in.
  ProduceTransaction(Broker& broker, const protocol::ProduceRequest& request,
                     protocol::Version version);

  /// Calls Partition::append() for any batch of the request.
  Outcome<AppendedBatch> append(Partition& partition, const protocol::Records& records,
                                std::int16_t acks, const CheckedBatch* early) const;

 private:
  Outcome<TransactionGuard> guard_for(const Partition& partition,
                                      const protocol::BatchView& batch) const;

  const protocol::Version version_;
  const bool has_id_;
  std::map<TopicIdPartition, Outcome<TransactionGuard>> guards_;
};

}  // namespace faultline
