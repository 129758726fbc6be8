// MarkerSender: the second phase of a transaction's commit or abort, like Kafka's TransactionMarkerChannelManager. It sends the
// marker of each decided transaction to each of its partitions, retries until all are written, and then completes the
// transaction.
//
// The sender batches the markers for each remote broker, and writes local markers directly. Retries use a separate lane, so that
// a partition without enough replicas does not delay unrelated transactions.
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
  /// `host` outlives this; the fibers of `tasks` end before it.
  MarkerSender(const TransactionHost& host, TaskGroup& tasks);

  /// Takes over the shard's new decisions, if there are any. Does not suspend.
  void collect(Shard& shard);

 private:
  /// The markers of one transaction share this object. It is dropped when its shard ends, because the next shard loads the
  /// decision from the log again.
  struct Delivery {
    std::weak_ptr<Shard> shard;
    std::int32_t coordinator_epoch;
    txn::Decision decision;
    std::size_t left;
  };
  struct Parcel {
    std::shared_ptr<Delivery> delivery;
    const TopicPartition* partition;  // of the delivery
  };

  void send_decided(const std::shared_ptr<Shard>& shard);
  bool is_wanted(const Parcel& parcel);
  void route(const Parcel& parcel, Courier<Parcel>& courier);
  void carry(Route route, const std::vector<Parcel>& parcels);
  void delivered(const Parcel& parcel);
  void retry_later(const Parcel& parcel);

  // Constant after construction.
  const TransactionHost& host_;
  TaskGroup& tasks_;
  // Volatile.
  std::vector<const Shard*> collecting_;                      // a fiber waits for the commit of their decisions
  std::map<std::string, std::shared_ptr<Delivery>> pending_;  // by transactional id
  std::vector<Parcel> failed_;
  Courier<Parcel> first_attempts_;
  Courier<Parcel> retries_;
};

}  // namespace faultline::coordinator
