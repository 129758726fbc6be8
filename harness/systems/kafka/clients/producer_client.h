// ProducerClient is what one process of a [[producer]] can do, with the history of it. When it does
// so is decided by its table's rate (producer_load.h), or by steps (steps/producer_steps.h).
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "broker/client/producer/producer.h"
#include "broker/client/producer/transactional_producer.h"
#include "harness/systems/kafka/clients/member.h"

namespace faultline::harness {

/// Returns the value of the producer's next record.
std::int64_t next_value(MemberLife& life);

class ProducerClient {
 public:
  struct Target {
    TopicPartition partition;
    std::optional<Slice> key{};
    std::int64_t key_number = checkers::RecordAttributes::no_key;
    /// If so, `partition` is a guess, because the client may know another number of partitions.
    bool key_decides = false;
  };

  struct Sent {
    checkers::OperationId operation{};
    std::string topic;  // That of the first record.
    std::vector<checkers::LogRecord> records{};
    std::vector<client::ClientResult<client::Delivery>> deliveries{};
    std::optional<std::uint64_t> life;  // The incarnation of the topic at the time of the send.
  };

  struct Responses {
    checkers::Outcome outcome = checkers::Outcome::ok;
    std::vector<std::int64_t> offsets{};
    std::string error{};
  };

  ProducerClient(Env& env, WorkloadState& state, const Producer& spec, MemberLife& life);

  const Producer& spec() const { return spec_; }
  const std::vector<TopicPartition>& partitions() const { return partitions_; }
  RandomStream stream(std::string_view what) const;

  Target sample_target();
  /// Returns `partition`, or with `keys` the partition of a sampled key in the same topic.
  Target sample_target(const TopicPartition& partition);
  Target target_of_key(const std::string& topic, std::string_view key, std::int64_t number) const;

  // All of the following functions suspend.

  /// Hands one record for each target to the client. Requires: either all targets have a key or
  /// none, and a transactional producer is_in_transaction().
  Sent send(const std::vector<Target>& targets, std::span<const std::int64_t> values);
  /// Waits for the responses. The outcome is ok if all records were acknowledged or, with acks=0,
  /// sent. It is a failure if certainly no record is in the log. Otherwise it is indefinite.
  Responses complete(const Sent& sent);

  bool is_in_transaction() const { return open_.has_value(); }
  /// Requires: the producer is transactional, and not is_in_transaction().
  client::ClientResult<> begin();

  // The following functions require is_in_transaction(), and that each send is complete.

  /// `commit` belongs to `member`, and is completed with the transaction.
  client::ClientResult<> send_offsets(BegunCommit commit, client::MemberIdentity identity,
                                      MemberLife& member);
  /// Aborts the transaction instead, if anything in it has gone wrong. Returns: its outcome.
  Responses commit();
  client::ClientResult<> abort();

 private:
  struct Transaction {
    std::optional<checkers::OperationId> operation{};  // It begins with the first record.
    Responses got{};
    std::vector<std::pair<BegunCommit, MemberLife*>> commits{};

    void complete(WorkloadState& state) const;
  };

  bool promises() const;
  client::ProducerConfig config_for(Codec codec);
  std::int64_t largest_batch() const;
  client::ProducerRecord make_record(const Target& target, std::int64_t number, bool is_tombstone);
  Responses await_responses(const Sent& sent);
  void detach_unfenced_sends();
  checkers::OperationId add_to_transaction(
      const std::vector<checkers::LogRecord>& records,
      const std::vector<checkers::RecordAttributes>& attributes);
  void end_with_process(checkers::Outcome outcome);
  Responses end_transaction();
  Time deadline() const;
  std::string note(const client::ClientResult<>& result);

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  const Producer& spec_;
  MemberLife& life_;
  const std::string& node_;
  const ClientTimes times_;
  const std::vector<TopicPartition> partitions_;
  const bool compacted_;  // Whether any of the partitions is compacted.
  const bool notes_sizes_;
  // These members change, and exist only in memory.
  RandomStream targets_;
  RandomStream sizes_;
  RandomStream codecs_;
  bool compresses_ = false;
  std::vector<std::int32_t> processes_;  // One for each of `producers_`, or for `transactions_`.
  std::vector<std::unique_ptr<client::Producer>> producers_;   // There is one producer per codec.
  std::optional<client::TransactionalProducer> transactions_;  // It replaces `producers_`.
  std::optional<Transaction> open_;
  // The sends that are in flight or have an unknown outcome.
  std::set<checkers::OperationId> unsettled_;
  std::uint64_t discarded_ids_ = 0;
};

}  // namespace faultline::harness
