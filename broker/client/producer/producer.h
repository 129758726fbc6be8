// Producer groups records into batches by partition. It sends each batch until the batch is
// acknowledged or times out.
//
// - Order: the records of a partition are appended in the order of send(), even with retries. Up to
//   five numbered batches per partition are in flight to one leader. A broker refuses a batch if
//   the preceding batch is missing, and refused batches are resent one by one. Without sequence
//   numbers, only one batch per partition is in flight.
// - Retries: a batch is resent after a broken connection, a missing response or a transient error,
//   within the limits `delivery_timeout` and `retries`. Batches are numbered, so that brokers
//   recognise duplicates (idempotence, KIP-98). Without idempotence, a retry after an unknown
//   outcome may append the batch twice. Acknowledgement::maybe_duplicated reports this case.
// - Sequence numbers: each partition has its own sequence and epoch. An abandoned batch with an
//   unknown outcome may still arrive, so the next batch begins a new epoch to fence it (KIP-360). A
//   batch is renumbered only if it is certainly not in any log. After 32768 epochs, the producer
//   gets a new producer id, which fences nothing.
// - Errors: a failed record has a definite error only if no attempt can have appended it.
// - With `like_java`: batches are pipelined even if they are not numbered. A failed batch without a
//   number moves to the front of its queue, so retries can reorder records. After a sequence gap, a
//   batch gets a new epoch even if it may already be in a log.
// - Back-pressure: send() waits while pending records occupy all of `buffer_bytes`.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/producer/batch.h"
#include "broker/client/producer/delivery.h"
#include "broker/client/producer/partitioner.h"
#include "broker/client/producer/producer_config.h"
#include "broker/client/record.h"
#include "broker/protocol/messages/produce.h"
#include "runtime/sync.h"

namespace faultline::client {

class Producer {
 public:
  /// Requires: config.validate() succeeds, and `env` outlives this object. `name` distinguishes two
  /// producers on the same node.
  Producer(const Env& env, ProducerConfig config, std::string_view name = "producer");
  /// Pending records fail with `closed`.
  ~Producer() noexcept(false);
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  /// Queues a record for sending. Suspends for at most `block_max`, until the topic is known and
  /// the buffer has space.
  /// Errors: all definite. MESSAGE_TOO_LARGE, UNKNOWN_TOPIC_OR_PARTITION, ...; resource_exhausted
  /// (the buffer is full); closed; cancelled.
  ClientResult<Delivery> send(ProducerRecord record);

  /// Calls send() and waits for the outcome.
  ClientResult<Acknowledgement> send_and_wait(ProducerRecord record);

  /// Sends without lingering, and waits until all earlier records are acknowledged or have failed.
  /// Suspends.
  /// Errors: timed_out, cancelled.
  ClientResult<> flush(Time deadline);

  /// Calls flush(). Afterwards send() fails. Records that are still pending at the deadline fail.
  ClientResult<> close(Time deadline);

  /// Returns how often a partition has used up its epochs, and has gone on with another producer
  /// id. Nothing fences the old id, so a record that has timed out may still land after later ones.
  std::uint64_t discarded_ids() const { return discarded_ids_; }

 private:
  friend class TransactionalProducer;

  /// The state of a transactional producer. Its coordinator assigns the epochs, and all partitions
  /// share one epoch.
  struct Transaction {
    std::string id;
    BatchNumber epoch;
    protocol::Version produce_version_max;
    std::optional<ClientError> failure;  // The first failure of the open transaction.
    std::int16_t version = 1;            // Of the transaction protocol.

    /// Records a failure. The transaction can no longer commit, so the error is definite.
    void fail(const ClientError& error) {
      if (!failure.has_value()) failure.emplace(error).definite = true;
    }
  };

  struct Batch {
    std::shared_ptr<BatchOutcome> outcome = std::make_shared<BatchOutcome>();
    std::vector<ProducerRecord> records;
    std::size_t bytes = 0;
    Time created{};
    Time expires{};
    bool sealed = false;
    bool in_flight = false;
    Leader sent_to;                     // The leader to which the batch was last sent.
    std::optional<BatchNumber> number;  // The batch gets its number when it is sent.
    std::uint64_t position = 0;         // The batch's position among the queue's numbered batches.
    /// The batch is encoded for the first attempt. Retries with the same number reuse these bytes.
    std::optional<Slice> encoded;
    std::uint32_t attempts = 0;
    bool maybe_appended = false;
    Time not_before{};
    /// Until this time, the batch is resent even though a broker lacks the batches before it.
    std::optional<Time> gap_deadline;
  };

  struct Queue {
    TopicPartition partition;
    std::deque<std::shared_ptr<Batch>> batches;  // The batches that have no final result yet.
    bool asking = false;                         // Whether a fiber is looking for the leader.
    std::optional<BatchNumber> numbering;        // The number for the next batch.
    std::optional<Leader> known_by;  // The leader that has acknowledged a batch of this epoch.
    Time known_at{};             // The time when the leader `known_by` last acknowledged a batch.
    std::uint64_t numbered = 0;  // The count of batches that have been numbered.
    /// The value of `batches_sent_` when this queue last sent a batch, or 0 if it has sent none.
    std::uint64_t sent = 0;
    std::string last_error;  // Since the last acknowledgement. A batch that expires names it.
  };

  struct Addressed {
    Queue* queue;
    std::shared_ptr<Batch> batch;
  };

  struct Request {
    std::int32_t broker = -1;
    std::vector<Addressed> batches;  // A request has at most one batch per partition.
    std::size_t bytes = 0;
  };

  ClientResult<std::int32_t> choose_partition(const ProducerRecord& record, std::size_t bytes,
                                              Time deadline);
  Delivery append(ProducerRecord record, std::int32_t partition, std::size_t bytes);

  // producer_sender.cc
  void run_sender();
  Time dispatch();
  /// Selects which batches of each partition to send.
  enum class Sends : std::uint8_t { first, following };
  std::vector<Addressed> ready_batches(Sends which, Time now, Time& next);
  bool send_some(Sends which, Time now, Time& next);
  std::shared_ptr<Batch> next_batch(const Queue& queue, Time now, Time& next) const;
  bool may_follow(const Queue& queue, const Batch& batch, const Leader& leader) const;
  void find_leader(Queue& queue);
  void launch(Request request);
  void send_request(const Request& request);
  protocol::ProduceRequest encode(const Request& request);
  void settle(const Request& request, const protocol::ProduceResponse& response);
  void settle(Queue& queue, Batch& batch, ClientError error);
  void acknowledge(Queue& queue, Batch& batch, std::int64_t base_offset,
                   std::int64_t append_time_ms);
  void finish(Queue& queue, Batch& batch, ClientResult<Acknowledgement> result);
  void fail_everything(const Error& error);

  // producer_numbers.cc
  bool can_number(Queue& queue);
  void number(Queue& queue, Batch& batch) const;
  void ask_producer_id();
  bool goes_again(Queue& queue, Batch& batch, const ClientError& error);
  void numbers_left_over(Queue& queue, const Batch& batch, const ClientError& error);
  void begin_epoch(Queue& queue);
  void use_epoch(const BatchNumber& epoch);

  // These members never change.
  Clock& clock_;
  Trace& trace_;
  const ProducerConfig config_;
  // These members change, and exist only in memory.
  Cluster cluster_;
  StickyPartitioner sticky_;
  Semaphore buffer_memory_;
  std::map<TopicPartition, Queue> queues_;
  /// The number of requests in flight to each broker.
  std::map<std::int32_t, std::uint32_t> in_flight_;
  std::uint64_t batches_sent_ = 0;
  std::optional<std::int64_t> producer_id_;
  std::optional<Transaction> transaction_;
  bool asking_producer_id_ = false;
  std::uint64_t discarded_ids_ = 0;
  Condition changed_;  // This condition is notified when the sender has work to do.
  std::uint32_t flushing_ = 0;
  bool closed_ = false;
  TaskGroup tasks_;
};

}  // namespace faultline::client
