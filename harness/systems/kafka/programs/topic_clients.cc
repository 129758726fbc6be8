#include "harness/systems/kafka/programs/topic_clients.h"

#include <algorithm>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "harness/systems/kafka/cluster_plan.h"
#include "harness/systems/kafka/programs/programs.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr std::size_t input_bursts = 8;
constexpr Duration timestamp_gap = 250ms;  // between bursts
constexpr Duration first_fetch_timeout = 60s;
constexpr Duration other_fetches_timeout = 10s;  // the program may read only some partitions
constexpr Duration output_poll_time = 500ms;

client::ClusterConfig harness_client(const Scenario& scenario, std::string name) {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario)) config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = std::move(name);
  config.connection.request_timeout = config.connection.setup_timeout = 2s;
  config.auto_create_topics_allowed = false;
  return config;
}

Result<> await_fetches(Env& env, const std::vector<TopicPartition>& partitions, const Observation& seen) {
  const auto is_fetched = [&](const TopicPartition& partition) {
    return std::ranges::any_of(seen.wire.positions,
                               [&](const auto& entry) { return entry.first.second == to_string(partition); });
  };
  Time deadline = env.clock.now() + first_fetch_timeout;
  while (env.clock.now() < deadline && !std::ranges::all_of(partitions, is_fetched)) {
    if (std::ranges::any_of(partitions, is_fetched)) deadline = std::min(deadline, env.clock.now() + other_fetches_timeout);
    TRY(sleep_until(env.clock.now() + 50ms));
  }
  return {};
}

}  // namespace

std::vector<TopicPartition> partitions_in(const Scenario& scenario, const std::vector<std::string>& topics) {
  std::vector<TopicPartition> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    if (std::ranges::count(topics, topic.name) == 0) continue;
    for (std::int32_t i = 0; i < topic.partitions.low; ++i) partitions.push_back({topic.name, i});
  }
  return partitions;
}

void feed_input(Env& env, const Run& run, std::span<const client::ProducerRecord> records, Observation& seen) {
  const Program& program = *program_of(run.scenario);
  if (program.input_time > Duration{} && !await_fetches(env, partitions_in(run.scenario, program.reads), seen)) return;
  client::ProducerConfig config;
  config.cluster = harness_client(run.scenario, "input");
  config.delivery_timeout = config.block_max = 24h;
  client::Producer producer(env, config);
  const Duration gap = program.input_time / input_bursts;
  const std::size_t burst_size = (records.size() + input_bursts - 1) / input_bursts;
  for (std::size_t begin = 0; begin < records.size(); begin += burst_size) {
    if (begin > 0 && !sleep_until(env.clock.now() + gap)) return;
    const std::span burst = records.subspan(begin, std::min(burst_size, records.size() - begin));
    std::vector<client::ClientResult<client::Delivery>> deliveries;
    for (client::ProducerRecord record : burst) {
      // A program that groups records by their time should find the same groups in each run.
      if (!record.timestamp_ms)
        record.timestamp_ms = to_unix_ms(run.world.options().wall_start + timestamp_gap * (begin / burst_size));
      deliveries.push_back(producer.send(std::move(record)));
    }
    for (std::size_t i = 0; i < burst.size(); ++i) {
      const client::ClientResult<client::Acknowledgement> sent = deliveries[i] ? deliveries[i]->wait() : deliveries[i].error();
      if (!sent) {
        seen.failure = Error(Errc::invalid_argument, "the input cannot be written: " + to_string(sent.error()));
        return;
      }
      seen.input.push_back({to_string(sent->partition), sent->offset, std::string(client::text_of(burst[i].value))});
    }
  }
  seen.input_ended = run.world.now();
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
      seen.output.push_back(
          seen.identity.of_record(record.partition.topic, client::text_of(record.key), client::text_of(record.value)));
      seen.last_output = run.world.now();
    }
    if (!polled->errors.empty() && !sleep_until(env.clock.now() + output_poll_time)) return;
    if (!run.is_over() || !polled->records.empty()) continue;
    const Time asked_at = run.world.now();
    const auto ends = of_ends.end_offsets(partitions, env.clock.now() + 2s);
    const auto is_read = [&](const auto& end) { return consumer.position(end.first) >= end.second; };
    if (ends && std::ranges::all_of(*ends, is_read)) complete_at = asked_at;
  }
}

}  // namespace faultline::harness
