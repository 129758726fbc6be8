// Enlister: before a partition's leader lets a batch open a transaction, it makes sure that the transaction's coordinator knows
// the partition (KIP-890). In version 2 of the protocol that adds the partition; in version 1 the client has added it, and the
// leader only verifies. Questions for one broker share requests; those for this broker need none.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "broker/coordinator/transaction_host.h"
#include "broker/protocol/add_partitions_to_txn.h"
#include "broker/replica/partition.h"

namespace faultline::coordinator {

/// The transaction that a client's write claims to belong to.
struct TransactionClaim {
  std::string_view transactional_id;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  bool adds = false;  // version 2
};

using Addition = protocol::AddPartitionsToTxnRequest::Transaction;
/// In the order of its Addition.
using AdditionResult = protocol::AddPartitionsToTxnResponse::Transaction;

class Enlister {
 public:
  using AskHere = std::function<AdditionResult(const Addition&)>;

  /// `host` outlives this; the fibers of `tasks` end before it. `verifies`: transaction.partition.verification.enable.
  Enlister(const TransactionHost& host, TaskGroup& tasks, bool verifies, AskHere ask_here);

  /// A guard for each partition, which holds when this returns. Suspends, unless the transaction is open in all of them.
  /// Errors: TRANSACTION_ABORTABLE (not in the transaction), INVALID_PRODUCER_ID_MAPPING, CONCURRENT_TRANSACTIONS,
  /// COORDINATOR_LOAD_IN_PROGRESS (any trouble that passes); as Partition::take_guard().
  std::vector<Outcome<TransactionGuard>> enlist(const TransactionClaim& claim, std::span<Partition* const> partitions);

 private:
  /// Shared with the courier, since the asking fiber may give up first.
  struct Question {
    Addition addition;
    AdditionResult result;
    Event answered;
  };

  std::vector<Outcome<TransactionGuard>> enlist_once(const TransactionClaim& claim, std::span<Partition* const> partitions);
  AdditionResult ask(std::int32_t broker, Addition addition);
  void carry(Route route, const std::vector<std::shared_ptr<Question>>& questions);

  const TransactionHost& host_;
  const bool verifies_;
  const AskHere ask_here_;
  Courier<std::shared_ptr<Question>> courier_;
};

}  // namespace faultline::coordinator
