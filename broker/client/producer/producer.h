// Producer: groups records into batches by partition, and sends these until they are acknowledged
// or their time is up.
//
//   order        Records of a partition are appended in the order of send(), under retries too. Up
//                to five numbered batches of a partition are on their way at a time, in order, to
//                one leader; a broker refuses a batch if it lacks the one before it, and refused
//                batches are sent again one by one. A partition whose batches are not numbered has
//                one on its way.
//   retries      A batch is sent again after a broken connection, a missing response or an error
//                that passes, until delivery_timeout or `retries`. Batches are numbered, so that
//                brokers know one that comes again (idempotence, KIP-98). Without that an attempt
//                whose outcome is unknown may have been appended, and a retry then appends again:
//                Acknowledgement::maybe_duplicated says when that can have happened.
//   numbers      Each partition is numbered on its own, under an epoch of its own. A batch that is
//                given up with an unknown outcome may still arrive, so the next one begins a new
//                epoch, which fences it (KIP-360). A batch gets a new number only if it is
//                certainly in no log. After the last of 32768 epochs comes a new producer id, which
//                fences nothing.
//   errors       A record that failed has a definite error only if none of its attempts can have
//                been appended.
//   like_java    Batches follow each other without waiting, numbered or not. One without a number
//                that has failed goes to the front of its queue, so that retries reorder. After a
//                gap even a batch that may be in a log gets a new epoch.
//   back-pressure send() waits while buffer_bytes are taken by records that are not settled yet.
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
  /// Records that are not settled fail with `closed`.
  ~Producer() noexcept(false);
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  /// Hands a record over. Suspends until the topic is known and the buffer has space, block_max at
  /// most.
  /// Errors: all definite. MESSAGE_TOO_LARGE, UNKNOWN_TOPIC_OR_PARTITION, ...; resource_exhausted
  /// (the buffer is full); closed; cancelled.
  ClientResult<Delivery> send(ProducerRecord record);

  /// Calls send() and waits for the outcome.
  ClientResult<Acknowledgement> send_and_wait(ProducerRecord record);

  /// Sends without lingering, and waits until all earlier records are acknowledged or have failed.
  /// Suspends.
  /// Errors: timed_out, cancelled.
  ClientResult<> flush(Time deadline);

  /// Calls flush(). Afterwards send() fails. Records that are not settled by the deadline fail.
  ClientResult<> close(Time deadline);

 private:
  friend class TransactionalProducer;

  /// The state of a transactional producer. Its coordinator assigns the epochs, and all partitions
  /// share one epoch.
  struct Transaction {
    std::string id;
    BatchNumber epoch;
    protocol::Version produce_version_max;
    std::optional<ClientError> failure;  // The first failure of the open transaction.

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
    /// made for the first attempt, and reused for retries under the same number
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
    /// position of the queue's last sent batch among all batches of the producer; 0: none yet
    std::uint64_t sent = 0;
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

  // Constant after construction.
  Clock& clock_;
  Trace& trace_;
  const ProducerConfig config_;
  // Volatile.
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
  Condition changed_;  // This condition is notified when the sender has work to do.
  std::uint32_t flushing_ = 0;
  bool closed_ = false;
  TaskGroup tasks_;
};

}  // namespace faultline::client
