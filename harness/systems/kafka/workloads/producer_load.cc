#include "harness/systems/kafka/workloads/producer_load.h"

#include <algorithm>
#include <memory>

#include "broker/client/producer/producer.h"
#include "broker/protocol/partitioner.h"
#include "harness/systems/kafka/cluster/cluster_plan.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::LogRecord;
using checkers::OperationId;
using checkers::Outcome;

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
  ProducerLoad(Env& env, RunState& state, const Producer& spec, const std::string& node,
               std::uint32_t number, std::uint64_t& sent)
      : env_(env),
        state_(state),
        spec_(spec),
        node_(node),
        number_(number),
        sent_(sent),
        process_(state.new_process(node)),
        partitions_(state.partitions_of(spec.topics)),
        compacted_(std::ranges::any_of(
            partitions_, [&](const auto& one) { return compacts(state.scenario, one.topic); })),
        pauses_(stream("pause")),
        batches_(stream("batch")),
        targets_(stream("target")),
        sizes_(stream("size")),
        codecs_(stream("codec")),
        slots_(static_cast<std::uint64_t>(spec.in_flight)),
        sends_(env.tasks) {
    state.name_sender(number, node);
    for (const Codec codec : spec.codecs) add_producer(codec);
    if (is_idempotent(spec)) state.idempotent_processes.push_back(process_);
  }

  void run() {
    const auto limit = static_cast<std::uint64_t>(spec_.sends);
    const Duration idle =
        after(state_.run.began(), std::min(spec_.from, state_.scenario.duration)) - state_.now();
    if (idle > 0s && !sleep_until(after(env_.clock.now(), idle))) return;

    for (std::uint64_t sends = 0; !state_.stopping && (limit == 0 || sends < limit); ++sends) {
      if (!slots_.acquire() || !pause()) return;
      if (state_.stopping) break;
      Sent sent = send_batch();
      sends_.spawn("load.send", [this, sent = std::move(sent)] {
        complete(sent);
        slots_.release();
      });
    }
    sends_.join();
  }

 private:
  // A restarted client gets new random values, because the stream's name includes the number of
  // records sent so far.
  RandomStream stream(std::string_view what) const {
    return state_.client_source(node_).child(std::to_string(sent_)).stream(what);
  }

  // Returns whether an acknowledgement guarantees that the record is kept. With acks=1, that holds
  // only for a single broker, because a cluster may lose the record in a leader change.
  bool promises() const {
    return spec_.acks == Acks::all || (spec_.acks == Acks::leader && !is_cluster(state_.scenario));
  }

  void add_producer(Codec codec) {
    client::ProducerConfig config;
    const ClientTimes times = times_of(state_.scenario, spec_);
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
    const bool collects = times.linger > 0s || is_like_kafka(state_.scenario);
    config.batch_bytes =
        std::max(static_cast<std::size_t>(batch_bytes), collects ? config.batch_bytes : 0);
    config.request_bytes_max = std::max(config.request_bytes_max, config.batch_bytes * 2);

    producers_.push_back(std::make_unique<client::Producer>(env_, config, name_of(codec)));
  }

  bool pause() {
    const Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
    return sleep_until(after(env_.clock.now(), wait)).has_value();
  }

  struct Target {
    TopicPartition partition;
    std::optional<Slice> key;
    std::int64_t key_number = checkers::RecordAttributes::no_key;
  };

  struct Sent {
    OperationId operation{};
    TopicPartition partition;
    std::vector<LogRecord> records;
    std::vector<client::ClientResult<client::Delivery>> deliveries;
    std::optional<std::uint64_t> life;  // The incarnation of the topic at the time of the send.
  };

  Target sample_target() {
    const auto& any = targets_.pick(std::span<const TopicPartition>(partitions_));
    if (spec_.keys == 0) return {.partition = any, .key = {}};
    const auto number =
        static_cast<std::int64_t>(targets_.below(static_cast<std::uint64_t>(spec_.keys)));
    const Slice key = Slice::copy_of("key-" + std::to_string(number));
    const auto count = std::count_if(partitions_.begin(), partitions_.end(),
                                     [&](const auto& p) { return p.topic == any.topic; });
    return {{any.topic, protocol::partition_of_key(key.bytes(), static_cast<std::int32_t>(count))},
            key,
            number};
  }

  Sent send_batch() {
    const std::int64_t count = batches_.between(spec_.batch.low, spec_.batch.high);
    const auto [target, key, key_number] = sample_target();
    const checkers::PartitionIndex id = state_.history_partition(target);
    // The topic may be recreated during the send.
    const std::optional<std::uint64_t> life = state_.remade.life(target.topic);
    std::vector<LogRecord> records;
    for (std::int64_t i = 0; i < count; ++i) {
      records.push_back(
          {id, checkers::no_offset, record_number(number_, static_cast<std::uint32_t>(sent_++))});
    }

    // A send with an unknown outcome is ordered only against later sends of the same producer, so
    // all records of a key use one producer.
    const std::uint64_t sample = codecs_.below(producers_.size());
    client::Producer& producer =
        *producers_[key ? static_cast<std::uint64_t>(key_number) % producers_.size() : sample];

    std::vector<checkers::RecordAttributes> attributes;
    if (spec_.keys > 0) attributes.assign(records.size(), {.key = key_number});
    for (checkers::RecordAttributes& known : attributes) {
      known.tombstone = spec_.tombstones.numerator != 0 && sizes_.chance(spec_.tombstones);
      if (compacted_) known.timestamp = state_.run.since_begin(state_.now());
    }
    const OperationId operation =
        state_.recorder.invoke_send(process_, state_.now(), records, attributes);
    if (!promises())
      state_.recorder.set_acks(operation, static_cast<checkers::Acks>(acks_of(spec_.acks)));

    std::vector<client::ClientResult<client::Delivery>> deliveries;
    for (const LogRecord& record : records) {
      const auto bytes =
          static_cast<std::size_t>(sizes_.between(spec_.value_bytes.low, spec_.value_bytes.high));
      // The producer chooses the partition of a record that has a key.
      client::ProducerRecord labelled{
          .topic = target.topic,
          .partition = key ? std::nullopt : std::optional(target.partition),
          .key = key,
          .value = make_payload(record.value, bytes),
          .headers = {},
          .timestamp_ms = {}};
      label(labelled, env_.clock.wall_now());
      if (key && attributes[deliveries.size()].tombstone) make_tombstone(labelled, record.value);
      if (notes_sizes_) note_size(state_, record.value, labelled, compresses_);
      deliveries.push_back(producer.send(std::move(labelled)));
    }

    if (state_.remade.any()) {
      for (const LogRecord& record : records) state_.sent_to[record.value] = {.partition = id};
    }
    return {operation, target, std::move(records), std::move(deliveries), life};
  }

  // The operation is ok if all its records were acknowledged or, with acks=0, sent. It has failed
  // if certainly no record is in the log. Otherwise it is indefinite.
  void complete(const Sent& sent) {
    const auto& [operation, target, records, deliveries, life] = sent;
    std::vector<std::int64_t> offsets;
    bool all_ok = true;
    bool none_possible = true;
    std::string error;
    for (std::size_t i = 0; i < deliveries.size(); ++i) {
      const client::ClientResult<client::Acknowledgement> result =
          deliveries[i] ? deliveries[i]->wait() : deliveries[i].error();
      // The response identifies the record's log only if the topic was not recreated meanwhile.
      const bool kept = life.has_value() && state_.remade.life(target.topic) == life;
      offsets.push_back(result && kept ? result->offset : checkers::no_offset);
      if (result && result->offset >= 0 && kept && promises()) {
        state_.acknowledged[target][result->offset] = records[i].value;
        // After several attempts, an earlier request may still be in flight.
        if (state_.remade.any() && result->attempts == 1)
          state_.sent_to.at(records[i].value).settled = true;
      }

      all_ok = all_ok && kept && result && (result->offset >= 0 || spec_.acks == Acks::none);
      none_possible = none_possible && !result && result.error().definite;
      if (result) continue;
      error = to_string(result.error());
      state_.check_error(node_, result.error());
    }

    Outcome outcome = Outcome::ok;
    if (!all_ok) outcome = none_possible ? Outcome::fail : Outcome::indefinite;
    state_.recorder.complete_send(operation, state_.now(), outcome, offsets, error);
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const Producer& spec_;
  const std::string& node_;
  const std::uint32_t number_;
  std::uint64_t& sent_;
  const std::int32_t process_;
  const std::vector<TopicPartition> partitions_;
  const bool compacted_;  // Whether any of the partitions is compacted.
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream batches_;
  RandomStream targets_;
  RandomStream sizes_;
  RandomStream codecs_;
  // Without idempotence, a retry may leave copies in a log that no client ever sees.
  const bool notes_sizes_ = (is_idempotent(spec_) || state_.scenario.faults.empty()) &&
                            std::ranges::any_of(state_.spec.topics, [this](const Topic& topic) {
                              return retention_limits(state_, topic.name).bytes.has_value();
                            });
  bool compresses_ = false;
  std::vector<std::unique_ptr<client::Producer>> producers_;  // There is one producer per codec.
  Semaphore slots_;
  TaskGroup sends_;
};

}  // namespace

void run_producer(Env& env, RunState& state, const Producer& spec, const std::string& node,
                  std::uint32_t number, std::uint64_t& sent) {
  ProducerLoad(env, state, spec, node, number, sent).run();
}

}  // namespace faultline::harness
