// TransactionMachine: the state machine of the transaction coordinator for one partition of
// __transaction_state. It does no I/O. It corresponds to Kafka's TransactionStateManager and the
// rules in Kafka's TransactionCoordinator.
//
//   Empty, Complete*  --add()-->  Ongoing  --end(), init(), the timeout-->  Prepare*
//                                          --complete()-->  Complete*
//
// The outcome is final when the Prepare* record is committed. The driver then writes a marker to
// each partition, and calls complete(). In version 1 of the protocol (KIP-98) a producer keeps its
// epoch over many transactions. In version 2 (KIP-890) each commit or abort raises the epoch, so
// that a late request cannot affect the next transaction. Each EndTxn request chooses its version;
// the transactional id has no fixed version.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/coordinator/common/excess.h"
#include "broker/coordinator/common/state_machine.h"
#include "broker/coordinator/transaction/transaction.h"
#include "broker/protocol/outcome.h"

namespace faultline::transaction {

using coordinator::Step;

/// The state that all transaction machines of one broker share.
struct Commons {
  Duration timeout_max{};              // transaction.max.timeout.ms
  Duration id_expiration{};            // transactional.id.expiration.ms
  std::int64_t bytes_max = INT64_MAX;  // transaction.coordinator.max.bytes
  std::size_t record_bytes_max = SIZE_MAX;
  std::int64_t bytes = 0;
  /// An ordinary transactional id has a transaction with about 20 partitions.
  coordinator::Excess excess{4 << 10};
};

/// A prepared transaction. Its markers must be sent once its record is committed.
struct Decision {
  std::string transactional_id;
  Transaction transaction;
  std::int64_t offset = 0;  // The offset of the Prepare* record.
};

/// A transactional id that the coordinator has forgotten.
struct Expiry {
  std::string transactional_id;
  Duration idle{};
  bool is_for_memory = false;  // Whether it went before transactional.id.expiration.ms.
};

/// The parameters of an EndTxn request.
struct Ending {
  Producer producer;
  bool commit = false;
  bool bumps = false;  // Whether the request raises the epoch, as in protocol version 2.
};

/// An unused producer id. The caller supplies it if needs_producer_id() returns true.
using FreshId = std::optional<std::int64_t>;

/// Checks that the partition can be added to a transaction.
/// Errors: UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION.
Outcome<> check_partition(const metadata::ClusterImage& image, std::string_view topic,
                          std::int32_t index);

class TransactionMachine final : public coordinator::StateMachine {
 public:
  struct Entry {
    Transaction transaction;
    /// The offset of the entry's record. In Prepare* it is also the RequestId that complete()
    /// wakes.
    std::int64_t offset = 0;
    Time since{};  // The time at which the transaction entered this state, on this broker's clock.
  };
  using Entries = std::map<std::string, Entry, std::less<>>;

  /// `commons` must outlive the machine.
  explicit TransactionMachine(Commons& commons) : commons_(commons) {}
  ~TransactionMachine() override;
  TransactionMachine(const TransactionMachine&) = delete;
  TransactionMachine& operator=(const TransactionMachine&) = delete;

  // --- requests (transaction_machine_requests.cc) ---
  // CONCURRENT_TRANSACTIONS means that the id is in Prepare*. The caller may try again after
  // complete().

  /// Returns whether init() or end() may need a FreshId.
  bool needs_producer_id(std::string_view id) const;
  /// InitProducerId: fences earlier producers of the id, and aborts their open transaction.
  /// `expected` is the current id and epoch of a client that only wants a new epoch (KIP-360).
  /// Errors: INVALID_TRANSACTION_TIMEOUT, PRODUCER_FENCED, THROTTLING_QUOTA_EXCEEDED (no memory).
  Outcome<Producer> init(Step& step, const std::string& id, std::int32_t timeout_ms,
                         Producer expected, FreshId fresh);
  /// Adds all of `partitions` or none. Requires: they pass check_partition().
  /// Errors: INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, THROTTLING_QUOTA_EXCEEDED,
  /// POLICY_VIOLATION (too large a record).
  Outcome<> add(Step& step, const std::string& id, Producer producer,
                std::vector<TopicPartition> partitions);
  /// Errors: TRANSACTION_ABORTABLE (the partition is not in an ongoing transaction); as add().
  Outcome<> verify(std::string_view id, Producer producer, const TopicPartition& partition) const;
  /// Handles EndTxn, and returns the producer of the next transaction.
  /// Errors: INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, INVALID_TXN_STATE.
  Outcome<Producer> end(Step& step, const std::string& id, const Ending& ending, FreshId fresh);

  // --- markers ---

  bool has_decisions() const { return !decisions_.empty(); }
  std::vector<Decision> take_decisions() { return std::exchange(decisions_, {}); }
  /// Call when all markers of the id's decision are committed. Requires: the id is in Prepare*.
  void complete(Step& step, const std::string& id);

  // --- views ---

  /// Returns the ids that have expired since the last call.
  std::vector<Expiry> take_expiries() { return std::exchange(expiries_, {}); }

  const Entries& entries() const { return entries_; }
  const Entry* find(std::string_view id) const;
  /// Returns an upper bound on the memory of this machine.
  std::int64_t bytes() const { return bytes_; }
  /// Returns whether there is memory for a new id, possibly after an idle id has been forgotten.
  bool has_memory_for_id(Time now) const;

  Result<> replay(const coordinator::LoggedRecord& record) override;
  void loaded(Step& step) override;
  Time next_deadline() const override;
  void tick(Step& step) override;
  std::vector<std::string> durable_state() const override;

 private:
  /// The string views point to the keys of entries_.
  using Timers = std::set<std::pair<Time, std::string_view>>;

  // transaction_machine_requests.cc
  Outcome<const Transaction*> held_by(std::string_view id, Producer producer) const;
  Outcome<Producer> end_again(Step& step, const std::string& id, Transaction ended, bool commit,
                              FreshId fresh);

  // transaction_machine.cc
  void prepare(Step& step, const std::string& id, Transaction transaction, bool commit, bool bumps);
  void write(Step& step, const std::string& id, Transaction transaction);
  void put(const std::string& id, Entry entry);
  void erase(const std::string& id);
  bool is_memory_short() const { return commons_.bytes >= commons_.bytes_max / 4 * 3; }
  void expire_oldest(Step& step);
  Outcome<> free_memory_for_id(Step& step);
  Outcome<> check_excess(const std::string& id, const Transaction& next) const;
  void track(const Entries::value_type& item, bool present);

  Commons& commons_;
  // These members are stored on disk.
  Entries entries_;
  // These members change, and exist only in memory.
  std::int64_t bytes_ = 0;
  Timers ongoing_;  // The ongoing transactions, ordered by their deadlines.
  Timers idle_;     // The idle transactional ids, ordered by their expiry times.
  std::vector<Decision> decisions_;
  std::vector<Expiry> expiries_;
};

}  // namespace faultline::transaction
