// TransactionCoordinator: this broker's part in transactions. docs/guides/servers/features.md
// describes a transaction from start to end.
//
//   Shards of TransactionMachine   decide, for the partitions of __transaction_state that this
//                                  broker leads
//   MarkerSender                   sends the markers of decided transactions
//   write_markers()                appends markers to the partitions that this broker leads
//   AddPartitionsToTxnManager      asks the coordinator before a write opens a transaction in one
//                                  of those partitions
//
// The coordinator responds to EndTxn as soon as the decision is committed. The client may therefore
// begin its next transaction while the markers are still being written. The coordinator holds the
// first request of that transaction until they are written. If it returned CONCURRENT_TRANSACTIONS
// instead, the client would back off for much longer than the markers take.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/coordinator/add_partitions_to_txn_manager.h"
#include "broker/coordinator/marker_sender.h"
#include "broker/coordinator/shards.h"
#include "broker/coordinator/transaction/transaction_machine.h"

namespace faultline::coordinator {

/// Returns a result that gives each partition of `addition` the same error code.
AdditionResult same_for_all(const Addition& addition, const Outcome<>& outcome);

class TransactionCoordinator {
 public:
  TransactionCoordinator(TransactionHost host, const BrokerConfig& config);
  ~TransactionCoordinator() noexcept(false);

  /// Errors: cancelled.
  Result<> run();

  const TransactionHost& host() const { return host_; }
  Shards& shards() { return shards_; }
  const Shards& shards() const { return shards_; }
  AddPartitionsToTxnManager& add_partitions_manager() { return add_partitions_manager_; }
  /// Returns whether transaction.coordinator.max.bytes refuses new ids or wide transactions.
  bool is_full() const;

  // These functions suspend. They return INVALID_REQUEST if the id is empty or too long, and pass
  // on the errors of Shards::of_key(), Shard::decide() and transaction::TransactionMachine.
  Outcome<transaction::Producer> init(const std::string& id, std::int32_t timeout_ms,
                                      transaction::Producer expected);
  Outcome<transaction::Producer> end(const std::string& id, const transaction::Ending& ending);
  /// Adds or verifies the partitions of several transactions side by side
  /// (transaction_coordinator_add.cc).
  std::vector<AdditionResult> add(std::span<const Addition> additions);
  /// Returns the approximate size of the id's record, or 0 if this broker does not know the id.
  /// Does not suspend.
  std::size_t record_bytes(const std::string& id) const;

  /// Calls AddPartitionsToTxnManager::add_or_verify() for a partition of __consumer_offsets, and
  /// translates the errors for TxnOffsetCommit.
  Outcome<TransactionGuard> add_or_verify(const TransactionClaim& claim, Partition& offsets);

 private:
  using Decide = std::function<Outcome<transaction::Producer>(transaction::TransactionMachine&,
                                                              Step&, transaction::FreshId)>;

  void stop();
  void note_refusal(const std::string& id) const;
  Outcome<std::shared_ptr<Shard>> shard_of(const std::string& id) const;
  Outcome<transaction::Producer> decide(const std::string& id, const Decide& decision);
  bool wait_for_markers(Shard& shard, const std::string& id, Duration timeout);

  const TransactionHost host_;
  transaction::Commons commons_;
  Shards shards_;
  /// This group runs the fibers of the two members below. stop() ends these fibers first.
  TaskGroup tasks_;
  MarkerSender markers_;
  AddPartitionsToTxnManager add_partitions_manager_;
};

}  // namespace faultline::coordinator
