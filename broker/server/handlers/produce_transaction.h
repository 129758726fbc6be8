// ProduceTransaction: the transactional batches of one produce request. The coordinator is asked once for all of their
// partitions, by the fiber that reads the connection, so that later requests cannot overtake this one meanwhile.
#pragma once

#include <map>

#include "broker/server/handlers/handler.h"

namespace faultline {

class ProduceTransaction {
 public:
  /// Suspends if the request opens its transaction in a partition. Requires: its topics have their names.
  ProduceTransaction(Broker& broker, const protocol::ProduceRequest& request, protocol::Version version);

  /// Partition::append() for any batch of the request.
  Outcome<AppendedBatch> append(Partition& partition, const protocol::Records& records, std::int16_t acks) const;

 private:
  Outcome<TransactionGuard> guard_for(const Partition& partition, const protocol::BatchView& batch) const;

  const protocol::Version version_;
  const bool has_id_;
  std::map<TopicIdPartition, Outcome<TransactionGuard>> guards_;
};

}  // namespace faultline
