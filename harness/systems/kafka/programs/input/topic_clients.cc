#include "harness/systems/kafka/programs/input/topic_clients.h"

#include <algorithm>
#include <functional>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/programs/input/irregular_input.h"
#include "harness/systems/kafka/programs/programs.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// The timestamps of the input have eight values, this far apart.
constexpr std::size_t timestamp_groups = 8;
constexpr Duration timestamp_gap = 250ms;
constexpr Duration cue_poll_time = 50ms;
constexpr Duration first_fetch_timeout = 60s;
constexpr Duration other_fetches_timeout = 10s;  // the program may read only some partitions
constexpr Duration output_poll_time = 500ms;

Result<> await_fetches(Env& env, const std::vector<TopicPartition>& partitions, const Observation& seen) {
  const auto is_fetched = [&](const TopicPartition& partition) { return seen.wire.has_fetched_from(to_string(partition)); };
  Time deadline = env.clock.now() + first_fetch_timeout;
  while (env.clock.now() < deadline && !std::ranges::all_of(partitions, is_fetched)) {
    if (std::ranges::any_of(partitions, is_fetched)) deadline = std::min(deadline, env.clock.now() + other_fetches_timeout);
    TRY(sleep_until(env.clock.now() + cue_poll_time));
  }
  return {};
}

client::ProducerConfig patient_producer(const Scenario& scenario) {
  client::ProducerConfig config;
  config.cluster = harness_client(scenario, "input");
  config.delivery_timeout = config.block_max = 24h;
  return config;
}

class Feeder {
 public:
  Feeder(Env& env, const Run& run, std::span<const client::ProducerRecord> records, Observation& seen)
      : env_(env),
        run_(run),
        program_(*program_of(run.scenario)),
        records_(records.begin(), records.end()),
        seen_(seen),
        producer_(env, patient_producer(run.scenario)),
        aborted_(env, run.scenario) {
    // A program that groups records by their time should find the same groups in each run.
    const std::size_t group_size = (records_.size() + timestamp_groups - 1) / timestamp_groups;
    for (std::size_t i = 0; i < records_.size(); ++i) {
      if (!records_[i].timestamp_ms)
        records_[i].timestamp_ms = to_unix_ms(run.world.options().wall_start + timestamp_gap * (i / group_size));
    }
  }

  Result<> feed() {
    if (program_.input_gaps) TRY(write_with_gaps(env_, run_.scenario, records_, [this](std::size_t end) { return write(end); }));
    if (program_.input_time != Duration{}) {
      seen_.is_input_prepared = true;
      TRY(await_fetches(env_, partitions_in(run_.scenario, program_.reads), seen_));
    }

    began_ = run_.world.now();
    for (const InputStep& step : schedule()) {
      TRY(await(step));
      const bool is_after_first_part = !program_.input_time && step.end > records_before_faults(records_.size());
      if (is_after_first_part && !seen_.first_part_ended) seen_.first_part_ended = run_.world.now();

      aborted_.abort();
      if (program_.input_transactions && step.is_burst) aborted_.open(unwritten_until(step.end));
      TRY(write(step.end));
    }
    aborted_.abort();
    seen_.is_input_prepared = true;
    return {};
  }

 private:
  std::vector<InputStep> schedule() const {
    if (program_.input_time) return schedule_over(records_.size(), *program_.input_time);
    return default_schedule(records_.size(), seen_.timing, run_.scenario.duration - (began_ - run_.began()));
  }

  std::span<const client::ProducerRecord> unwritten_until(std::size_t end) const {
    return std::span(records_).first(end).subspan(std::min(seen_.input.size(), end));
  }

  Time last_commit() const {
    const auto& exchanges = seen_.wire.exchanges;
    const auto last = std::find_if(exchanges.rbegin(), exchanges.rend(), std::mem_fn(&Exchange::is_commit));
    return last == exchanges.rend() ? began_ : last->sent;
  }

  Result<> await(const InputStep& step) {
    const Time now = run_.world.now();
    switch (step.cue) {
      case InputStep::Cue::pause: return pause(step.time);
      case InputStep::Cue::commit: return pause(before_next_tick(last_commit(), seen_.timing.period, step.time, now) - now);
      case InputStep::Cue::end_of_faults: break;
    }
    while (seen_.timing.waits_for_faults && !run_.is_over()) TRY(pause(cue_poll_time));
    return {};
  }

  Result<> pause(Duration time) { return sleep_until(env_.clock.now() + time); }

  Result<> write(std::size_t end) {
    const std::span<const client::ProducerRecord> records = unwritten_until(end);
    std::vector<client::ClientResult<client::Delivery>> deliveries;
    for (const client::ProducerRecord& record : records) deliveries.push_back(producer_.send(record));

    for (std::size_t i = 0; i < records.size(); ++i) {
      const client::ClientResult<client::Acknowledgement> sent = deliveries[i] ? deliveries[i]->wait() : deliveries[i].error();
      if (!sent) return Error(Errc::invalid_argument, "the input cannot be written: " + to_string(sent.error()));
      const std::string partition = to_string(sent->partition);
      seen_.input.push_back({partition, sent->offset, std::string(client::text_of(records[i].value)), run_.world.now()});
      seen_.input_ends[partition] = sent->offset + 1;
    }
    return {};
  }

  // Constant after construction.
  Env& env_;
  const Run& run_;
  const Program& program_;
  std::vector<client::ProducerRecord> records_;
  // Volatile.
  Observation& seen_;
  client::Producer producer_;
  AbortedTransactions aborted_;
  Time began_{};  // the first step
};

}  // namespace

client::ClusterConfig harness_client(const Scenario& scenario, std::string name) {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario)) config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = std::move(name);
  config.connection.request_timeout = config.connection.setup_timeout = 2s;
  config.auto_create_topics_allowed = false;
  return config;
}

std::vector<TopicPartition> partitions_in(const Scenario& scenario, const std::vector<std::string>& topics) {
  std::vector<TopicPartition> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    if (std::ranges::count(topics, topic.name) == 0) continue;
    for (std::int32_t i = 0; i < topic.partitions.low; ++i) partitions.push_back({topic.name, i});
  }
  return partitions;
}

void feed_input(Env& env, const Run& run, std::span<const client::ProducerRecord> records, Observation& seen) {
  const Result<> fed = Feeder(env, run, records, seen).feed();
  if (fed) seen.input_ended = run.world.now();
  if (!fed && fed.error() != Errc::cancelled) seen.failure = fed.error();
}

void read_output(Env& env, const Run& run, Observation& seen, Time& complete_at) {
  const std::vector<TopicPartition> partitions = partitions_in(run.scenario, program_of(run.scenario)->writes);
  client::ConsumerConfig config;
  config.cluster = harness_client(run.scenario, "output");
  config.offset_reset = client::OffsetReset::earliest;
  client::Consumer of_ends(env, config, "ends");  // it reads uncommitted, so its ends include open transactions
  config.isolation = client::Isolation::read_committed;
  client::Consumer consumer(env, config);
  consumer.assign(partitions);
  while (const client::ClientResult<client::Polled> polled = consumer.poll(output_poll_time)) {
    for (const client::ConsumerRecord& record : polled->records) {
      seen.add_output(seen.identity.of_record(record.partition.topic, client::text_of(record.key), client::text_of(record.value)),
                      run.world.now());
    }
    if (!polled->errors.empty() && !sleep_until(env.clock.now() + output_poll_time)) return;
    if (!run.is_over() || !(seen.input_ended || seen.is_removed) || !polled->records.empty()) continue;
    const Time asked_at = run.world.now();
    const auto ends = of_ends.end_offsets(partitions, env.clock.now() + 2s);
    const auto is_read = [&](const auto& end) { return consumer.position(end.first) >= end.second; };
    if (ends && std::ranges::all_of(*ends, is_read)) complete_at = asked_at;
  }
}

}  // namespace faultline::harness
