#include "harness/programs/application/kafka/topic_clients.h"

#include <algorithm>
#include <functional>

#include "broker/client/consumer/consumer.h"
#include "harness/programs/application/system.h"
#include "harness/systems/kafka/cluster/cluster_plan.h"
#include "runtime/sync.h"

namespace faultline::harness {

client::ClusterConfig harness_client(const Scenario& scenario, std::string name) {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario))
    config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = std::move(name);
  config.connection.request_timeout = config.connection.setup_timeout = 2s;
  config.auto_create_topics_allowed = false;
  return config;
}

std::vector<TopicPartition> partitions_in(const Scenario& scenario,
                                          const std::vector<std::string>& topics) {
  std::vector<TopicPartition> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    if (std::ranges::count(topics, topic.name) == 0) continue;
    for (std::int32_t i = 0; i < topic.partitions.low; ++i) partitions.push_back({topic.name, i});
  }
  return partitions;
}

void read_output(Env& env, const Run& run, const std::vector<std::string>& topics,
                 const Observation& seen,
                 const std::function<void(const client::ConsumerRecord&)>& on_record,
                 Time& complete_at) {
  constexpr Duration output_poll_time = 500ms;
  const std::vector<TopicPartition> partitions = partitions_in(run.scenario, topics);

  client::ConsumerConfig config;
  config.cluster = harness_client(run.scenario, "output");
  config.offset_reset = client::OffsetReset::earliest;
  // This consumer reads uncommitted data, so its end offsets include open transactions.
  client::Consumer end_offset_reader(env, config, "ends");
  config.isolation = client::Isolation::read_committed;
  client::Consumer consumer(env, config);
  consumer.assign(partitions);

  while (const client::ClientResult<client::Polled> polled = consumer.poll(output_poll_time)) {
    std::ranges::for_each(polled->records, on_record);
    if (!polled->errors.empty() && !sleep_until(env.clock.now() + output_poll_time)) return;
    if (!run.is_over() || !(seen.input_ended || seen.is_removed) || !polled->records.empty())
      continue;

    const Time asked_at = run.world.now();
    const auto ends = end_offset_reader.end_offsets(partitions, env.clock.now() + 2s);
    const auto is_read = [&](const auto& end) {
      return consumer.position(end.first) >= end.second;
    };
    if (ends && std::ranges::all_of(*ends, is_read)) complete_at = asked_at;
  }
}

}  // namespace faultline::harness
