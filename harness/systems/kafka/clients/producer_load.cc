#include "harness/systems/kafka/clients/producer_load.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <set>
#include <utility>

#include "broker/client/producer/producer.h"
#include "broker/client/producer/transactional_producer.h"
#include "broker/protocol/partitioner.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::LogRecord;
using checkers::OperationId;
using checkers::Outcome;

// A producer with a `rate` that falls further behind than this does not catch up with a burst.
constexpr Duration schedule_lag_max = 100ms;

std::int16_t acks_of(Acks acks) {
  switch (acks) {
    case Acks::none: return 0;
    case Acks::leader: return 1;
    case Acks::all: return -1;
  }
  return -1;
}

class ProducerLoad {
 public:
  ProducerLoad(Env& env, WorkloadState& state, const Producer& spec, MemberLife& life)
      : env_(env),
        state_(state),
        spec_(spec),
        life_(life),
        node_(life.node),
        times_(times_of(state.scenario, spec)),
        partitions_(state.partitions_of(spec.topics)),
        compacted_(std::ranges::any_of(
            partitions_, [&](const auto& one) { return state.topics[one.topic].compacts; })),
        pauses_(stream("pause")),
        batches_(stream("batch")),
        targets_(stream("target")),
        sizes_(stream("size")),
        codecs_(stream("codec")),
        slots_(static_cast<std::uint64_t>(spec.in_flight)),
        sends_(env.tasks) {
    state.name_sender(life.sender, node_);
    if (spec.transactional) {
      transactions_.emplace(
          env, config_for(codecs_.pick(std::span<const Codec>(spec.codecs))),
          client::TransactionConfig{node_, times_.transaction,
                                    state.transaction_version({}, stream("version"))});
    }
    for (const Codec codec : spec.transactional ? std::vector<Codec>() : spec.codecs)
      producers_.push_back(
          std::make_unique<client::Producer>(env_, config_for(codec), name_of(codec)));

    // Nothing orders the sends of two clients, so each is a process of the history.
    while (processes_.size() < std::max<std::size_t>(producers_.size(), 1)) {
      processes_.push_back(state.new_process(node_));
      if (is_idempotent(spec)) {
        state.processes.note_idempotent(processes_.back());
      } else {
        state.processes.note_unfenced(processes_.back());
      }
    }
  }

  void run() {
    const Duration idle =
        after(state_.began(), std::min(spec_.from, state_.scenario.duration)) - state_.now();
    if (idle > 0s && !sleep_until(after(env_.clock.now(), idle))) return;
    if (spec_.rate > 0) return send_at_rate();

    for (std::uint64_t sends = 0; may_send(sends); ++sends) {
      if (!slots_.acquire() || !pause()) return;
      if (state_.stopping) break;
      if (transactions_) {
        transact();
        slots_.release();
        continue;
      }
      Sent sent = send_batch();
      sends_.spawn("load.send", [this, sent = std::move(sent)] {
        complete(sent);
        slots_.release();
      });
    }
    sends_.join();
  }

 private:
  bool may_send(std::uint64_t sends) const {
    return !state_.stopping && (spec_.sends == 0 || std::cmp_less(sends, spec_.sends));
  }

  // Each partition has its own sends in flight, so that one without a leader does not stop the
  // others. The producer settles a partition's records in order, so one fiber waits for all of
  // them.
  void send_at_rate() {
    const Duration interval = Duration(1s) / spec_.rate;
    under_way_.resize(partitions_.size());
    Time due = env_.clock.now();
    for (std::uint64_t turn = 0, sends = 0; may_send(sends); ++turn) {
      std::deque<Sent>& queue = under_way_[turn_ = turn % partitions_.size()];
      if (std::ssize(queue) < spec_.in_flight) {
        ++sends;
        queue.push_back(send_batch());
        if (queue.size() == 1) {
          sends_.spawn("load.send", [this, &queue] {
            for (; !queue.empty(); queue.pop_front()) complete(queue.front());
          });
        }
      }
      if (turn + 1 < partitions_.size()) continue;  // Each partition gets its first send at once.
      due = std::max(due + interval, env_.clock.now() - schedule_lag_max);
      if (!(due > env_.clock.now() ? sleep_until(due) : yield())) return;
    }
    sends_.join();
  }

  // A restarted client gets new random values, because the stream's name includes the number of
  // records sent so far.
  RandomStream stream(std::string_view what) const {
    return state_.client_source(node_).child(std::to_string(life_.sent)).stream(what);
  }

  // Returns whether an acknowledgement guarantees that the record is kept. With acks=1, that holds
  // only for a single broker, because a cluster may lose the record in a leader change.
  bool promises() const {
    return spec_.acks == Acks::all || (spec_.acks == Acks::leader && state_.traits.is_sole_broker);
  }

  client::ProducerConfig config_for(Codec codec) {
    client::ProducerConfig config;
    const ClientTimes& times = times_;
    config.cluster = state_.application_config(node_, times.request);
    config.cluster.metadata_age_max = times.metadata_age;
    config.acks = acks_of(spec_.acks);
    config.idempotence = is_idempotent(spec_);
    // Both enums use the numbers of the wire protocol.
    config.compression = static_cast<protocol::Codec>(codec);
    compresses_ = compresses_ || codec != Codec::none;
    config.delivery_timeout = std::max(times.delivery, times.request + times.linger);
    config.block_max = times.delivery;
    config.linger = times.linger;
    config.retries = static_cast<std::uint32_t>(spec_.retries);
    // Brokers remember the last five batches of an idempotent producer. The client enforces this
    // limit itself.
    config.requests_in_flight_max = static_cast<std::uint32_t>(spec_.requests_in_flight);

    // All records of a send go into one batch. With several sends in flight, the largest value
    // fills a batch, so that the batch does not wait for more records.
    // The maximum overhead of a record, in bytes.
    constexpr std::int64_t record_overhead_max = 128;
    const std::int64_t value_bytes = spec_.value_bytes.high;
    const std::int64_t batch_bytes =
        spec_.in_flight > 1 ? value_bytes : spec_.batch.high * (value_bytes + record_overhead_max);
    // A producer that lingers collects the records of several sends, up to Kafka's batch.size.
    const bool collects = times.linger > 0s || spec_.rate > 0 || state_.traits.has_java_clients;
    const std::int64_t record_bytes = value_bytes + record_overhead_max;
    config.batch_bytes = std::max(static_cast<std::size_t>(std::min(batch_bytes, largest_batch())),
                                  collects ? config.batch_bytes : 0);
    const auto largest = std::max(config.batch_bytes, static_cast<std::size_t>(record_bytes));
    config.request_bytes_max = std::max(config.request_bytes_max, largest * 2);
    // Without a rate no send waits for memory, because it would wait anew for each of its records.
    const std::int64_t records = spec_.rate > 0 ? 0 : spec_.in_flight * spec_.batch.high;
    config.buffer_bytes = std::max({config.buffer_bytes, config.request_bytes_max,
                                    static_cast<std::size_t>(records * record_bytes)});
    return config;
  }

  // A send that is larger than the brokers' usual limit, and than a stated one, takes several
  // batches.
  std::int64_t largest_batch() const {
    constexpr std::int64_t usual = 1'000'000;
    std::int64_t limit = 32 << 20;
    for (const Topic& topic : state_.spec.topics) {
      if (writes_to(spec_, topic.name))
        limit = std::min(limit, state_.topics[topic.name].message_limit);
    }
    return std::max(usual, limit - limit / 16);
  }

  bool pause() {
    Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
    if (std::exchange(was_refused_at_once_, false)) wait = std::max<Duration>(wait, 1ms);
    return sleep_until(after(env_.clock.now(), state_.within_workload(wait))).has_value();
  }

  struct Target {
    TopicPartition partition;
    std::optional<Slice> key;
    std::int64_t key_number = checkers::RecordAttributes::no_key;
  };

  struct Sent {
    OperationId operation{};
    std::string topic;  // That of the first record.
    std::vector<LogRecord> records{};
    std::vector<client::ClientResult<client::Delivery>> deliveries{};
    std::optional<std::uint64_t> life;  // The incarnation of the topic at the time of the send.
  };

  // The partition of a key is a guess, because the producer may know another number of partitions.
  Target sample_target() {
    const TopicPartition& any = spec_.rate > 0
                                    ? partitions_[turn_]
                                    : targets_.pick(std::span<const TopicPartition>(partitions_));
    const ResolvedTopic& topic = state_.topics[any.topic];
    if (spec_.keys == 0) {
      const bool exists =
          state_.since_begin() - Time{} >= topic.added_at(any.partition).value_or(Duration::min());
      return {.partition = {any.topic, exists ? any.partition : 0}, .key = {}};
    }
    const auto number =
        static_cast<std::int64_t>(targets_.below(static_cast<std::uint64_t>(spec_.keys)));
    const Slice key = Slice::copy_of("key-" + std::to_string(number));

    return {{any.topic, protocol::partition_of_key(key.bytes(), topic.partitions)}, key, number};
  }

  Sent send_batch() {
    const auto count =
        static_cast<std::size_t>(batches_.between(spec_.batch.low, spec_.batch.high));
    std::vector<Target> targets{sample_target()};
    while (targets.size() < count) targets.push_back(transactions_ ? sample_target() : targets[0]);
    // The topic may be recreated during the send.
    Sent sent{.topic = targets[0].partition.topic,
              .life = state_.remade.life(targets[0].partition.topic)};
    std::vector<checkers::RecordAttributes> attributes;
    for (const Target& target : targets) {
      sent.records.push_back({state_.history_partition(target.partition), checkers::no_offset,
                              record_number(life_.sender, life_.sent++)});
      if (spec_.keys == 0) continue;
      checkers::RecordAttributes& known = attributes.emplace_back();
      known.key = target.key_number;
      known.tombstone = spec_.tombstones.numerator != 0 && sizes_.chance(spec_.tombstones);
      if (compacted_) known.timestamp = state_.since_begin();
    }

    // A send with an unknown outcome is ordered only against later sends of the same producer, so
    // all records of a key use one producer.
    const std::uint64_t sample = codecs_.below(spec_.codecs.size());
    const std::uint64_t codec =
        spec_.keys > 0 ? static_cast<std::uint64_t>(targets[0].key_number) % spec_.codecs.size()
                       : sample;

    sent.operation = transactions_ ? invoke_transaction(sent.records, attributes)
                                   : state_.recorder.invoke_send(processes_[codec], state_.now(),
                                                                 sent.records, attributes);
    if (!transactions_) unsettled_.insert(sent.operation);
    if (!promises())
      state_.recorder.set_acks(sent.operation, static_cast<checkers::Acks>(acks_of(spec_.acks)));

    for (std::size_t i = 0; i < count; ++i) {
      LogRecord& record = sent.records[i];
      client::ProducerRecord labelled =
          make_record(targets[i], record.value, spec_.keys > 0 && attributes[i].tombstone);
      const auto& delivery = sent.deliveries.emplace_back(
          transactions_ ? transactions_->send(std::move(labelled))
                        : producers_[codec]->send(std::move(labelled)));
      if (delivery && delivery->partition() != targets[i].partition) {
        record.partition = state_.history_partition(delivery->partition());
        state_.recorder.set_partition(sent.operation, i, record.partition);
      }
    }

    for (const LogRecord& record : sent.records) state_.note_sent(record.partition, record.value);
    return sent;
  }

  client::ProducerRecord make_record(const Target& target, std::int64_t number, bool is_tombstone) {
    const auto bytes =
        static_cast<std::size_t>(sizes_.between(spec_.value_bytes.low, spec_.value_bytes.high));
    // The producer chooses the partition of a record that has a key.
    client::ProducerRecord record{
        .topic = target.partition.topic,
        .partition = target.key ? std::nullopt : std::optional(target.partition.partition),
        .key = target.key,
        .value = make_payload(number, bytes),
        .headers = {},
        .timestamp_ms = {}};
    label(record, env_.clock.wall_now());
    state_.stamps.note_timestamp(number, record.topic, env_.clock.wall_now(), state_.now());
    if (is_tombstone) make_tombstone(record, number);
    if (notes_sizes_) state_.stamps.note_size(number, record, compresses_);
    return record;
  }

  struct Responses {
    Outcome outcome = Outcome::ok;
    std::vector<std::int64_t> offsets;
    std::string error;
  };

  // The outcome is ok if all records were acknowledged or, with acks=0, sent. It is a failure if
  // certainly no record is in the log. Otherwise it is indefinite.
  Responses await_responses(const Sent& sent) {
    Responses got;
    bool all_ok = true;
    bool none_possible = true;
    for (std::size_t i = 0; i < sent.deliveries.size(); ++i) {
      const client::ClientResult<client::Acknowledgement> result =
          sent.deliveries[i] ? sent.deliveries[i]->wait() : sent.deliveries[i].error();
      // The response identifies the record's log only if the topic was not recreated meanwhile.
      const bool kept = sent.life.has_value() && state_.remade.life(sent.topic) == sent.life;
      got.offsets.push_back(result && kept ? result->offset : checkers::no_offset);
      if (result && result->offset >= 0 && kept && promises()) {
        state_.acknowledged[result->partition][result->offset] = sent.records[i].value;
        // After several attempts, an earlier request may still be in flight.
        if (result->attempts == 1) state_.note_settled(sent.records[i].value);
      }

      all_ok = all_ok && kept && result && (result->offset >= 0 || spec_.acks == Acks::none);
      none_possible = none_possible && !result && result.error().definite;
      if (result) continue;
      got.error = to_string(result.error());
      state_.check_error(node_, result.error());
    }
    if (!all_ok) got.outcome = none_possible ? Outcome::fail : Outcome::indefinite;
    return got;
  }

  void complete(const Sent& sent) {
    const Responses got = await_responses(sent);
    state_.recorder.complete_send(sent.operation, state_.now(), got.outcome, got.offsets,
                                  got.error);
    const auto& send = state_.recorder.history().operations[sent.operation.value()];
    was_refused_at_once_ = got.outcome != Outcome::ok && send.completed == send.invoked;
    if (got.outcome != Outcome::indefinite) unsettled_.erase(sent.operation);
    detach_unfenced_sends();
  }

  // A new epoch fences the sends that have timed out, but a new producer id does not. Like the
  // sends of a process that has crashed, they are then no longer ordered with any later one.
  void detach_unfenced_sends() {
    std::uint64_t discarded = 0;
    for (const auto& producer : producers_) discarded += producer->discarded_ids();
    if (std::exchange(discarded_ids_, discarded) == discarded) return;
    for (const OperationId operation : std::exchange(unsettled_, {})) {
      const std::int32_t process = state_.new_process(node_);
      state_.processes.note_idempotent(process);
      state_.recorder.set_process(operation, process);
    }
  }

  // If the process ends before it has asked for the commit, the transaction is certainly aborted.
  OperationId invoke_transaction(const std::vector<LogRecord>& records,
                                 const std::vector<checkers::RecordAttributes>& attributes) {
    const OperationId operation =
        state_.recorder.invoke_txn(processes_[0], state_.now(), records, attributes);
    end_with_process(operation, Outcome::fail, {});
    return operation;
  }

  void end_with_process(OperationId operation, Outcome outcome, std::vector<std::int64_t> offsets) {
    state_.processes.note_open_transaction(
        node_, [&state = state_, operation, outcome, offsets = std::move(offsets)] {
          state.recorder.complete_txn(operation, state.now(), outcome, offsets, {},
                                      "its process has ended");
        });
  }

  void transact() {
    const auto deadline = [this] {
      return after(env_.clock.now(), times_.delivery + times_.request);
    };
    const auto note = [this](const client::ClientResult<>& result) {
      if (result) return std::string();
      state_.check_coordinator_error(node_, result.error());
      return life_.last_error = to_string(result.error());
    };
    if (!transactions_->is_ready() && !note(transactions_->init(deadline())).empty()) return;
    if (!note(transactions_->begin(deadline())).empty()) return;

    const Sent sent = send_batch();
    Responses got = await_responses(sent);
    const bool aborts = pauses_.chance(spec_.abort);
    const Duration work = state_.within_workload(pauses_.between(spec_.work.low, spec_.work.high));
    if (!sleep_until(after(env_.clock.now(), work))) return;

    state_.recorder.set_decided(sent.operation);
    if (got.outcome == Outcome::ok && !aborts) {
      end_with_process(sent.operation, Outcome::indefinite, got.offsets);
      const client::ClientResult<> committed = transactions_->commit(deadline());
      got.outcome = history_outcome(committed);
      got.error = note(committed);
    } else {
      note(transactions_->abort(deadline()));
      if (got.outcome == Outcome::ok) got.error = "aborted on purpose";
      got.outcome = Outcome::fail;
    }
    state_.processes.note_transaction_end(node_);
    state_.recorder.complete_txn(sent.operation, state_.now(), got.outcome, got.offsets, {},
                                 got.error);
    if (got.outcome == Outcome::ok && !state_.stopping) ++life_.transactions;
  }

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  const Producer& spec_;
  MemberLife& life_;
  const std::string& node_;
  const ClientTimes times_;
  const std::vector<TopicPartition> partitions_;
  const bool compacted_;  // Whether any of the partitions is compacted.
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream batches_;
  RandomStream targets_;
  RandomStream sizes_;
  RandomStream codecs_;
  // Without idempotence, a retry may leave copies in a log that no client ever sees.
  const bool notes_sizes_ = !spec_.transactional &&
                            (is_idempotent(spec_) || state_.scenario.faults.empty()) &&
                            state_.needs_sizes();
  bool compresses_ = false;
  // The last send has failed in no time. Without a pause the next ones would stop the clock.
  bool was_refused_at_once_ = false;
  std::vector<std::int32_t> processes_;  // One for each of `producers_`, or for `transactions_`.
  std::vector<std::unique_ptr<client::Producer>> producers_;   // There is one producer per codec.
  std::optional<client::TransactionalProducer> transactions_;  // It replaces `producers_`.
  std::size_t turn_ = 0;                     // With a `rate`: the partition of the current send.
  std::vector<std::deque<Sent>> under_way_;  // With a `rate`: each partition's sends in flight.
  std::set<OperationId> unsettled_;  // The sends that are in flight or have an unknown outcome.
  std::uint64_t discarded_ids_ = 0;
  Semaphore slots_;
  TaskGroup sends_;
};

}  // namespace

void run_producer(Env& env, WorkloadState& state, const Producer& spec, MemberLife& life) {
  state.processes.close_transaction(life.node);
  ProducerLoad(env, state, spec, life).run();
}

}  // namespace faultline::harness
