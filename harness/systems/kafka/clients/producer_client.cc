#include "harness/systems/kafka/clients/producer_client.h"

#include <algorithm>
#include <utility>

#include "broker/protocol/partitioner.h"
#include "harness/systems/kafka/clients/record_key.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"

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

// Without idempotence, a retry may leave copies in a log that no client ever sees.
bool knows_sizes(const Scenario& scenario, const Producer& spec) {
  const bool has_no_faults = scenario.faults.empty() && !is_run_by_steps(scenario);
  return !spec.transactional && (is_idempotent(spec) || has_no_faults);
}

}  // namespace

std::int64_t next_value(MemberLife& life) { return record_number(life.sender, life.sent++); }

ProducerClient::ProducerClient(Env& env, WorkloadState& state, const Producer& spec,
                               MemberLife& life)
    : env_(env),
      state_(state),
      spec_(spec),
      life_(life),
      node_(life.node),
      times_(times_of(state.scenario, spec)),
      partitions_(state.partitions_of(spec.topics)),
      compacted_(std::ranges::any_of(
          partitions_, [&](const auto& one) { return state.topics[one.topic].compacts; })),
      notes_sizes_(knows_sizes(state.scenario, spec) && state.needs_sizes()),
      targets_(stream("target")),
      sizes_(stream("size")),
      codecs_(stream("codec")) {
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

// A restarted client gets new random values, because the stream's name includes the number of
// records sent so far.
RandomStream ProducerClient::stream(std::string_view what) const {
  return state_.client_source(node_).child(std::to_string(life_.sent)).stream(what);
}

// Returns whether an acknowledgement guarantees that the record is kept. With acks=1, that holds
// only for a single broker, because a cluster may lose the record in a leader change.
bool ProducerClient::promises() const {
  return spec_.acks == Acks::all || (spec_.acks == Acks::leader && state_.traits.is_sole_broker);
}

client::ProducerConfig ProducerClient::config_for(Codec codec) {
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
std::int64_t ProducerClient::largest_batch() const {
  constexpr std::int64_t usual = 1'000'000;
  std::int64_t limit = 32 << 20;
  for (const Topic& topic : state_.spec.topics) {
    if (writes_to(spec_, topic.name))
      limit = std::min(limit, state_.topics[topic.name].message_limit);
  }
  return std::max(usual, limit - limit / 16);
}

ProducerClient::Target ProducerClient::sample_target() {
  return sample_target(targets_.pick(std::span<const TopicPartition>(partitions_)));
}

ProducerClient::Target ProducerClient::sample_target(const TopicPartition& partition) {
  if (spec_.keys > 0) {
    const std::int64_t number = sample_key(targets_, spec_.keys, spec_.key_skew);
    return target_of_key(partition.topic, numbered_key(number), number);
  }
  const std::optional<Duration> added =
      state_.topics[partition.topic].added_at(partition.partition);
  const bool exists = state_.since_begin() - Time{} >= added.value_or(Duration::min()) &&
                      !state_.topics.is_missing(partition);
  return {.partition = {partition.topic, exists ? partition.partition : 0}};
}

ProducerClient::Target ProducerClient::target_of_key(const std::string& topic, std::string_view key,
                                                     std::int64_t number) const {
  const Slice bytes = Slice::copy_of(key);
  return {.partition = {topic,
                        protocol::partition_of_key(bytes.bytes(), state_.topics[topic].partitions)},
          .key = bytes,
          .key_number = number,
          .key_decides = true};
}

ProducerClient::Sent ProducerClient::send(const std::vector<Target>& targets,
                                          std::span<const std::int64_t> values) {
  ENSURE(targets.size() == values.size());
  const bool has_keys = targets[0].key.has_value();
  // The topic may be recreated during the send.
  Sent sent{.topic = targets[0].partition.topic,
            .life = state_.remade.life(targets[0].partition.topic)};
  std::vector<checkers::RecordAttributes> attributes;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    sent.records.push_back(
        {state_.history_partition(targets[i].partition), checkers::no_offset, values[i]});
    if (!has_keys) continue;
    checkers::RecordAttributes& known = attributes.emplace_back();
    known.key = targets[i].key_number;
    known.tombstone = spec_.tombstones.numerator != 0 && sizes_.chance(spec_.tombstones);
    if (compacted_) known.timestamp = state_.since_begin();
  }

  // A send with an unknown outcome is ordered only against later sends of the same producer, so
  // all records of a key use one producer.
  const std::uint64_t sample = codecs_.below(spec_.codecs.size());
  const std::uint64_t codec =
      has_keys ? static_cast<std::uint64_t>(targets[0].key_number) % spec_.codecs.size() : sample;

  sent.operation = transactions_ ? add_to_transaction(sent.records, attributes)
                                 : state_.recorder.invoke_send(processes_[codec], state_.now(),
                                                               sent.records, attributes);
  if (!transactions_) unsettled_.insert(sent.operation);
  if (!promises())
    state_.recorder.set_acks(sent.operation, static_cast<checkers::Acks>(acks_of(spec_.acks)));

  const std::size_t first = open_ ? open_->got.offsets.size() : 0;  // Within the operation.
  for (std::size_t i = 0; i < targets.size(); ++i) {
    LogRecord& record = sent.records[i];
    client::ProducerRecord labelled =
        make_record(targets[i], record.value, has_keys && attributes[i].tombstone);
    const auto& delivery =
        sent.deliveries.emplace_back(transactions_ ? transactions_->send(std::move(labelled))
                                                   : producers_[codec]->send(std::move(labelled)));
    if (delivery && delivery->partition() != targets[i].partition) {
      record.partition = state_.history_partition(delivery->partition());
      state_.recorder.set_partition(sent.operation, first + i, record.partition);
    }
  }

  for (const LogRecord& record : sent.records) state_.note_sent(record.partition, record.value);
  return sent;
}

client::ProducerRecord ProducerClient::make_record(const Target& target, std::int64_t number,
                                                   bool is_tombstone) {
  const auto bytes =
      static_cast<std::size_t>(sizes_.between(spec_.value_bytes.low, spec_.value_bytes.high));
  client::ProducerRecord record{
      .topic = target.partition.topic,
      .partition = target.key_decides ? std::nullopt : std::optional(target.partition.partition),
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

ProducerClient::Responses ProducerClient::await_responses(const Sent& sent) {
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

ProducerClient::Responses ProducerClient::complete(const Sent& sent) {
  Responses got = await_responses(sent);
  if (open_) {
    Responses& all = open_->got;
    all.offsets.insert(all.offsets.end(), got.offsets.begin(), got.offsets.end());
    if (all.outcome == Outcome::ok)
      std::tie(all.outcome, all.error) = std::tie(got.outcome, got.error);
    return got;
  }

  state_.recorder.complete_send(sent.operation, state_.now(), got.outcome, got.offsets, got.error);
  if (got.outcome != Outcome::indefinite) unsettled_.erase(sent.operation);
  detach_unfenced_sends();
  return got;
}

// A new epoch fences the sends that have timed out, but a new producer id does not. Like the
// sends of a process that has crashed, they are then no longer ordered with any later one.
void ProducerClient::detach_unfenced_sends() {
  std::uint64_t discarded = 0;
  for (const auto& producer : producers_) discarded += producer->discarded_ids();
  if (std::exchange(discarded_ids_, discarded) == discarded) return;
  for (const OperationId operation : std::exchange(unsettled_, {})) {
    const std::int32_t process = state_.new_process(node_);
    state_.processes.note_idempotent(process);
    state_.recorder.set_process(operation, process);
  }
}

}  // namespace faultline::harness
