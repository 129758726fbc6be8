// TransactionalProducer: writes records, and a group's offsets, so that readers of committed data
// get all of them or none.
//
// - In transaction version 1, the producer adds each partition to the transaction before writing to
//   it. The epoch does not change between transactions (KIP-98).
// - In version 2, the partition's leader adds the partition, and each transaction ends with a new
//   epoch (KIP-890).
//
// Under version 1 brokers cannot tell a delayed request of one transaction from a request of the
// next (KAFKA-17754). So after a request whose outcome is not known, this producer asks for a new
// epoch before it begins another transaction. With `like_java` it goes on in the same epoch.
//
// After an error inside a transaction, call abort(). If abort() or commit() fails, only init()
// helps: it ends the open transaction, and fences every other producer of the transactional id.
// Only one fiber at a time may call this class. All calls suspend.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "broker/client/consumer/group_config.h"
#include "broker/client/coordinator.h"
#include "broker/client/producer/producer.h"

namespace faultline::client {

struct TransactionConfig {
  std::string transactional_id;  // transactional.id
  /// The coordinator aborts a transaction that takes longer than this (transaction.timeout.ms).
  Duration timeout{60s};
  /// The transaction version, 1 or 2. The default is the cluster's transaction.version feature.
  std::optional<std::int16_t> version;

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate(const ProducerConfig& producer) const;
};

class TransactionalProducer {
 public:
  /// Requires: both configurations are valid; `env` outlives this.
  TransactionalProducer(const Env& env, const ProducerConfig& producer, TransactionConfig config,
                        std::string_view name = "producer");

  /// Takes over the transactional id. Errors: INVALID_TRANSACTION_TIMEOUT; a transient error, at
  /// the deadline.
  ClientResult<> init(Time deadline);
  /// Returns whether begin() may be called: the last call was a successful init(), commit() or
  /// abort().
  bool is_ready() const { return state_ == State::ready; }
  /// Requires: is_ready(). Errors: as init(); PRODUCER_FENCED.
  ClientResult<> begin(Time deadline);

  // The following calls require an open transaction.

  /// Behaves like Producer::send().
  ClientResult<Delivery> send(ProducerRecord record);
  /// Adds offsets that are committed for the member's group if the transaction commits. Errors: as
  /// GroupConsumer::commit().
  ClientResult<> send_offsets(const MemberIdentity& member, const Offsets& offsets, Time deadline);
  /// Waits for all records. Errors: the first error of this transaction. The transaction can then
  /// only be aborted.
  ClientResult<> flush(Time deadline);
  /// Errors: after a definite error, the transaction will never commit.
  ClientResult<> commit(Time deadline);
  ClientResult<> abort(Time deadline);

 private:
  enum class State : std::uint8_t { without_epoch, ready, open };

  template <class Request, class ErrorOf = TopLevelError>
  ClientResult<ResponseTo<Request>> ask(Coordinator& coordinator, const Request& request,
                                        const CallOptions& options, ErrorOf error_of = {});
  ClientResult<std::int16_t> version_of_cluster(Time deadline);
  ClientResult<> ask_for_epoch(const BatchNumber& expected, Time deadline);
  ClientResult<Delivery> add_and_send(ProducerRecord record);
  ClientResult<> add(const TopicPartition& partition, Time deadline);
  ClientResult<> end(bool commits, Time deadline);
  /// Returns the highest request version to use. `of_version_1` is the limit under transaction
  /// version 1.
  protocol::Version limit(protocol::Version of_version_1) const {
    return version_ == 1 ? of_version_1 : highest_version;
  }

  // These members never change.
  const TransactionConfig config_;
  // These members change, and exist only in memory.
  Producer producer_;
  Producer::Transaction& transaction_;
  Coordinator coordinator_;
  std::optional<Coordinator> group_coordinator_;
  State state_ = State::without_epoch;
  std::int16_t version_ = 1;
  bool needs_epoch_ = false;  // Whether a new epoch is needed before the next transaction.
  // The state of the open transaction.
  bool is_empty_ = true;
  PartitionSet added_;
};

}  // namespace faultline::client
