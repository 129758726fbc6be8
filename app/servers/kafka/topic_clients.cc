#include "app/servers/kafka/topic_clients.h"

#include <algorithm>
#include <functional>

#include "app/model/applications.h"
#include "app/servers/kafka/irregular_input.h"
#include "broker/client/admin/admin.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

client::ProducerConfig patient_producer(const Scenario& scenario) {
  client::ProducerConfig config;
  config.cluster = harness_client(scenario, "input");
  config.delivery_timeout = config.block_max = 24h;
  return config;
}

std::vector<client::ProducerRecord> records_in(std::span<const InputRecord> inputs) {
  std::vector<client::ProducerRecord> records;
  for (const InputRecord& input : inputs) records.push_back(input.record);
  return records;
}

class TopicWriter final : public InputWriter {
 public:
  TopicWriter(Env& env, const Scenario& scenario, const Program& program)
      : env_(env),
        scenario_(scenario),
        program_(program),
        producer_(env, patient_producer(scenario)),
        aborted_(env, scenario) {}
  // The producers wait for their fibers, which takes no time, and no fault kills the feeder.
  ~TopicWriter() noexcept override = default;

  Result<std::size_t> prepare(std::span<const InputRecord> all, const OnFed& on_fed) override {
    std::size_t written = 0;
    const auto write_until = [&](std::size_t end) {
      return feed(all.first(end).subspan(std::exchange(written, end)), false, on_fed);
    };
    if (program_.input_gaps) TRY(write_with_gaps(env_, scenario_, records_in(all), write_until));
    return written;
  }

  Result<> feed(std::span<const InputRecord> inputs, bool is_burst, const OnFed& on_fed) override {
    aborted_.abort();
    if (program_.input_transactions && is_burst) aborted_.open(records_in(inputs));

    std::deque<client::ClientResult<client::Delivery>> deliveries;
    for (const InputRecord& input : inputs) deliveries.push_back(producer_.send(input.record));
    for (const InputRecord& input : inputs) {
      const client::ClientResult<client::Acknowledgement> sent =
          deliveries.front() ? deliveries.front()->wait() : deliveries.front().error();
      if (!sent)
        return Error(Errc::invalid_argument,
                     "the input cannot be written: " + to_string(sent.error()));
      deliveries.pop_front();
      on_fed(input, {to_string(sent->partition), sent->offset});
    }
    return {};
  }

  // Another fault may keep the request from succeeding for a while, or hide that it has.
  Result<std::int32_t> add_partition(const std::string& topic) override {
    const auto index =
        static_cast<std::int32_t>(partitions_in(scenario_, {IoChannel(topic)}).size());
    client::Admin admin(env_, harness_client(scenario_, "partitions"));
    for (;;) {
      static_cast<void>(admin.create_partitions(topic, index + 1, env_.clock.now() + 2s));
      const auto described = admin.describe_topic(topic, env_.clock.now() + 2s);
      if (described && std::cmp_greater(described->partitions.size(), index)) return index;
      TRY(sleep_until(env_.clock.now() + 100ms));
    }
  }

  void finish() override { aborted_.abort(); }

 private:
  Env& env_;
  const Scenario& scenario_;
  const Program& program_;
  client::Producer producer_;
  AbortedTransactions aborted_;
};

class TopicReader final : public OutputStream {
 public:
  TopicReader(const Run& run, ClusterHealth& health, const Channels& topics)
      : run_(run), health_(health), partitions_(partitions_in(run.scenario, topics)) {}

  void follow(Env& env, const OnRecord& on_record,
              const std::function<bool()>& looks_for_end) override {
    constexpr Duration poll_time = 500ms;
    client::ConsumerConfig config;
    config.cluster = harness_client(run_.scenario, "output");
    config.offset_reset = client::OffsetReset::earliest;
    // This consumer reads uncommitted data, so its end offsets include open transactions.
    client::Consumer end_offset_reader(env, config, "ends");
    config.isolation = client::Isolation::read_committed;
    client::Consumer consumer(env, config);
    consumer.assign(partitions_);

    while (const client::ClientResult<client::Polled> polled = consumer.poll(poll_time)) {
      for (const client::ConsumerRecord& record : polled->records)
        on_record({record.partition.topic, std::string(client::text_of(record.key)),
                   std::string(client::text_of(record.value)), run_.world.now(), /*is_row=*/false,
                   !record.headers.empty()},
                  {to_string(record.partition), record.offset});
      if (!polled->errors.empty() && !sleep_until(env.clock.now() + poll_time)) return;
      if (!looks_for_end() || !polled->records.empty()) continue;

      const Time asked_at = run_.world.now();
      const auto ends = end_offset_reader.end_offsets(partitions_, env.clock.now() + 2s);
      const auto is_read = [&](const auto& end) {
        return consumer.position(end.first) >= end.second;
      };
      if (ends && std::ranges::all_of(*ends, is_read)) complete_at_ = asked_at;
    }
  }

  // A deposed leader may have reported an end offset that is too low.
  Time read_until() override {
    if (run_.is_over()) health_.note_leaders();
    return complete_at_ > health_.leaders_unsure_until() ? complete_at_ : Time{};
  }

 private:
  const Run& run_;
  ClusterHealth& health_;
  const std::vector<TopicPartition> partitions_;
  Time complete_at_{};
};

}  // namespace

client::ClusterConfig harness_client(const Scenario& scenario, std::string name) {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario))
    config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = std::move(name);
  config.connection.request_timeout = config.connection.setup_timeout = 2s;
  config.auto_create_topics_allowed = false;
  return config;
}

std::vector<TopicPartition> partitions_in(const Scenario& scenario, const Channels& topics) {
  std::vector<TopicPartition> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    if (!has_item(topics, topic.name)) continue;
    for (std::int32_t i = 0; i < topic.partitions.low; ++i) partitions.push_back({topic.name, i});
  }
  return partitions;
}

std::unique_ptr<InputWriter> topic_writer(Env& env, const Scenario& scenario,
                                          const Program& program) {
  return std::make_unique<TopicWriter>(env, scenario, program);
}

std::unique_ptr<OutputStream> topic_reader(const Run& run, ClusterHealth& health,
                                           const Channels& topics) {
  return std::make_unique<TopicReader>(run, health, topics);
}

}  // namespace faultline::harness
