// AddPartitionsToTxnManager: before the leader of a partition lets a batch open a transaction, it
// makes sure that the transaction's coordinator knows the partition (KIP-890). In version 2 of the
// transaction protocol, the leader adds the partition. In version 1, the client has added it, and
// the leader only verifies this. The manager batches the requests for each remote coordinator, and
// calls a local coordinator directly.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "broker/coordinator/transaction_host.h"
#include "broker/protocol/messages/add_partitions_to_txn.h"
#include "broker/replica/partition.h"

namespace faultline::coordinator {

/// The transaction that a client's write claims to belong to.
struct TransactionClaim {
  std::string_view transactional_id;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  /// Whether the leader adds the partition, as in version 2 of the transaction protocol.
  bool adds = false;
};

using Addition = protocol::AddPartitionsToTxnRequest::Transaction;
/// The result lists the partitions in the same order as the Addition.
using AdditionResult = protocol::AddPartitionsToTxnResponse::Transaction;

class AddPartitionsToTxnManager {
 public:
  using AskHere = std::function<AdditionResult(const Addition&)>;

  /// `host` must outlive the manager, and the fibers of `tasks` must end before the manager is
  /// destroyed. `verifies` is the value of transaction.partition.verification.enable.
  AddPartitionsToTxnManager(const TransactionHost& host, TaskGroup& tasks, bool verifies,
                            AskHere ask_here);

  /// Returns a guard for each partition. The guards are valid when the call returns. Suspends,
  /// unless the transaction is already open in all of the partitions.
  /// Errors: TRANSACTION_ABORTABLE (the partition is not in the transaction),
  /// INVALID_PRODUCER_ID_MAPPING, CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS (for any
  /// temporary problem); as Partition::take_guard().
  std::vector<Outcome<TransactionGuard>> add_or_verify(const TransactionClaim& claim,
                                                       std::span<Partition* const> partitions);

 private:
  /// The calling fiber and the batcher share this object, because the caller may time out before
  /// the response arrives.
  struct PendingRequest {
    Addition addition;
    AdditionResult result;
    Event done;
  };

  std::vector<Outcome<TransactionGuard>> add_or_verify_once(const TransactionClaim& claim,
                                                            std::span<Partition* const> partitions);
  AdditionResult ask(std::int32_t broker, Addition addition);
  void send_batch(Route route, const std::vector<std::shared_ptr<PendingRequest>>& batch);

  const TransactionHost& host_;
  const bool verifies_;
  const AskHere ask_here_;
  RequestBatcher<std::shared_ptr<PendingRequest>> batcher_;
};

}  // namespace faultline::coordinator
