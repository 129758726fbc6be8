// MarkerSender: the second phase of a transaction's commit or abort, like Kafka's
// TransactionMarkerChannelManager. It sends the marker of each decided transaction to each of its
// partitions, retries until all are written, and then completes the transaction.
//
// The sender batches the markers for each remote broker, and writes local markers directly. Retries
// use a separate lane, so that a partition without enough replicas does not delay unrelated
// transactions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/coordinator/transaction/transaction_machine.h"
#include "broker/coordinator/transaction_host.h"

namespace faultline::coordinator {

class MarkerSender {
 public:
  /// `host` outlives this object. The fibers of `tasks` end before this object is destroyed.
  MarkerSender(const TransactionHost& host, TaskGroup& tasks);

  /// Takes over the shard's new decisions, if there are any. Does not suspend.
  void collect(Shard& shard);

 private:
  /// The markers of one transaction share this object. It is dropped when its shard ends, because
  /// the next shard loads the decision from the log again.
  struct Delivery {
    std::weak_ptr<Shard> shard;
    std::int32_t coordinator_epoch;
    transaction::Decision decision;
    std::size_t left;
  };
  struct PendingMarker {
    std::shared_ptr<Delivery> delivery;
    const TopicPartition* partition;  // `delivery` owns this object.
  };

  void send_decided(const std::shared_ptr<Shard>& shard);
  bool is_wanted(const PendingMarker& marker);
  void route(const PendingMarker& marker, RequestBatcher<PendingMarker>& batcher);
  void send_batch(Route route, const std::vector<PendingMarker>& markers);
  void delivered(const PendingMarker& marker);
  void retry_later(const PendingMarker& marker);

  // These members never change.
  const TransactionHost& host_;
  TaskGroup& tasks_;
  // These members change, and exist only in memory.
  /// The shards that already have a fiber waiting for their decisions to be committed.
  std::vector<const Shard*> collecting_;
  std::map<std::string, std::shared_ptr<Delivery>> pending_;  // The key is the transactional id.
  std::vector<PendingMarker> failed_;
  RequestBatcher<PendingMarker> first_attempts_;
  RequestBatcher<PendingMarker> retries_;
};

}  // namespace faultline::coordinator
