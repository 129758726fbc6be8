#include "harness/systems/kafka/spec/size_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/metadata/topic_name.h"
#include "harness/scenario/memory_estimate.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

// A client's name is a part of its group id, its transactional id and its member id.
constexpr std::size_t client_name_bytes_max = 249;

// What one of each costs a run, from the peak memory of runs with many of them.
constexpr std::int64_t bytes_of_replica = 50'000;
constexpr std::int64_t bytes_of_client = 100'000;
constexpr std::int64_t bytes_of_link = 100;
constexpr std::int64_t bytes_of_position = 400;  // One client's state for one partition.
constexpr std::int64_t bytes_of_operation = 150;
constexpr std::int64_t bytes_of_record = 600;  // Without its value.
constexpr std::int64_t bytes_of_delivery = 100;

class SizeChecker {
 public:
  SizeChecker(const Scenario& scenario, Problems& problems)
      : scenario_(scenario), spec_(spec_of(scenario)), problems_(problems) {}

  void run() {
    for (const Consumer& consumer : spec_.consumers) readers_ += consumer.count;
    readers_ += std::ssize(groups_of(scenario_));

    add_topics();
    add_clients("producer", spec_.producers);
    add_clients("consumer", spec_.consumers);
    add_clients("admin", spec_.admins);
    add_clients("group", spec_.groups);
    add_clients("pipeline", spec_.pipelines);
    add_clients("share_group", spec_.share_groups);
    for (std::size_t i = 0; i < spec_.producers.size(); ++i) {
      check_values(item_path("producer", i), spec_.producers[i]);
      add_records(item_path("producer", i), spec_.producers[i]);
    }
    for (std::size_t i = 0; i < spec_.consumers.size(); ++i)
      add_polls(item_path("consumer", i), spec_.consumers[i]);
    memory_.check(problems_);
  }

 private:
  std::int64_t partitions_of(const std::vector<std::string>& names) const {
    std::int64_t partitions = 0;
    for (const Topic& topic : spec_.topics) {
      if (names.empty() || std::ranges::contains(names, topic.name))
        partitions += topic.partitions.high;
    }
    return partitions;
  }

  void add_topics() {
    std::int64_t replicas = 0;
    for (std::size_t i = 0; i < spec_.topics.size(); ++i) {
      const Topic& topic = spec_.topics[i];
      replicas += topic.partitions.high * replication_of(scenario_, topic);
      if (const auto legal = metadata::check_topic_name(topic.name); !legal)
        problems_.add(item_path("topic", i) + ".name", legal.error().message);
    }
    if (has_program_brokers(scenario_)) return;

    const auto limit = [&](std::string_view key, std::string_view what, std::int64_t count,
                           std::int64_t brokers) {
      const std::int64_t most = server_range(scenario_, key).low;
      if (count > most * brokers)
        problems_.add("topic", fmt::format("the topics have {} {}, and {} is {}: lower their "
                                           "'partitions', or raise that in cluster.config",
                                           count, what, key, most));
    };
    limit("max.partitions", "partitions", partitions_of({}), 1);
    limit("max.partitions.per.broker", "replicas", replicas, spec_.cluster.brokers.high);
    memory_.add(replicas * bytes_of_replica, "topic", "replicas",
                "lower 'partitions' or 'replication'");
  }

  template <class Client>
  void add_clients(std::string_view kind, const std::vector<Client>& clients) {
    for (std::size_t i = 0; i < clients.size(); ++i) {
      const Client& client = clients[i];
      const std::string path = item_path(kind, i);
      if (client.name.size() > client_name_bytes_max)
        problems_.add(path + ".name", fmt::format("expected at most {} bytes, got {}",
                                                  client_name_bytes_max, client.name.size()));

      std::int64_t bytes = bytes_of_client + (2 * clients_ + client.count) * bytes_of_link;
      if constexpr (requires { client.topics; })
        bytes += partitions_of(client.topics) * bytes_of_position;
      clients_ += client.count;
      memory_.add(client.count * bytes, path + ".count", "clients",
                  "lower 'count', or the 'partitions' of their topics");
    }
  }

  // A stated limit is compared in setting_checks.cc. A transaction cannot do without a record.
  void check_values(const std::string& path, const Producer& producer) {
    constexpr std::int64_t batch_header_bytes = 80;
    if (has_program_brokers(scenario_) || producer.codecs != std::vector{Codec::none}) return;
    const std::int64_t bytes =
        producer.transactional ? producer.value_bytes.high : producer.value_bytes.low;
    for (const Topic& topic : spec_.topics) {
      const std::int64_t limit = message_limit(scenario_, topic.name);
      const bool is_default = batch_limit(scenario_, topic.name) > limit;
      if (writes_to(producer, topic.name) && is_default && bytes + batch_header_bytes > limit)
        return problems_.add(path + ".value_bytes",
                             fmt::format("this is with its batch header above max.message.bytes "
                                         "of {}, which is {}: change one of the two",
                                         topic.name, limit));
    }
  }

  // Returns the least time for which a send waits for its response.
  Duration round_trip(const Producer& producer) const {
    const auto syncs_it = [&](const Topic& topic) {
      return !writes_to(producer, topic.name) || syncs(scenario_, topic.name);
    };
    const Duration network = 2 * mean_latency(scenario_.network.latency);
    // With acks=0, only the window of the connection holds a producer back.
    if (producer.acks == Acks::none) return (network + 99ns) / 100;
    if (!std::ranges::all_of(spec_.topics, syncs_it)) return network;
    return network + mean_latency(scenario_.disk.write_latency) +
           mean_latency(scenario_.disk.sync_latency);
  }

  // Returns how many sends one client makes, or 0 if they take no time.
  std::int64_t sends_of(const Producer& producer) const {
    constexpr std::int64_t sends_at_one_instant_max = 1000;
    Duration pause = producer.rate > 0 ? Duration(1s) / producer.rate : mean_pause(producer.every);
    if (producer.transactional) pause += mean_pause(producer.work);
    const std::int64_t at_once =
        producer.in_flight * (producer.rate > 0 ? partitions_of(producer.topics) : 1);
    const Duration wait = round_trip(producer);
    if (pause == 0s && wait == 0s)
      return producer.sends <= sends_at_one_instant_max ? producer.sends : 0;

    const Duration period = at_once == 1 && producer.rate == 0
                                ? pause + wait
                                : std::max({pause, wait / at_once, Duration(1ns)});
    const std::int64_t sends =
        std::max(scenario_.duration - producer.from, Duration{}) / period + 1;
    return producer.sends > 0 ? std::min(sends, producer.sends) : sends;
  }

  // Returns how many copies of each value stay in memory: one for each replica, unless it is
  // compressed, and those of the final read.
  std::int64_t copies_of_values(const Producer& producer) const {
    std::int64_t replicas = 0;
    for (const Topic& topic : spec_.topics) {
      if (!writes_to(producer, topic.name)) continue;
      const auto is_stated = [&](std::string_view key, std::string_view broker_key) {
        return !topic_setting(scenario_, topic.name, key, broker_key, "").empty();
      };
      if (compacts(scenario_, topic.name) || is_stated("retention.ms", "log.retention.ms") ||
          is_stated("retention.bytes", "log.retention.bytes"))
        return 0;
      replicas = std::max(replicas, replication_of(scenario_, topic));
    }
    return (std::ranges::contains(producer.codecs, Codec::none) ? replicas : 0) + 2;
  }

  void add_records(const std::string& path, const Producer& producer) {
    const std::int64_t sends = sends_of(producer);
    if (sends == 0)
      return problems_.add(path + ".every",
                           "with this network.latency a send takes no time either, so the clock "
                           "would never advance: raise one of the two");

    const std::int64_t batch = (producer.batch.low + producer.batch.high) / 2;
    const std::int64_t value = (producer.value_bytes.low + producer.value_bytes.high) / 2;
    const std::int64_t each =
        bytes_of_record + readers_ * bytes_of_delivery + value * copies_of_values(producer);
    const std::int64_t kept = capped_product({producer.count, sends, batch, each});
    const std::int64_t under_way =
        capped_product({producer.count, std::min(sends, producer.in_flight), batch, value, 4});
    memory_.add(std::max(kept, under_way), path, "the records of this producer",
                "lower 'duration', 'count', 'batch', 'value_bytes' or 'rate', raise 'every', or "
                "state 'sends'");
  }

  void add_polls(const std::string& path, const Consumer& consumer) {
    const Duration period =
        mean_pause(consumer.every) + std::min(consumer.max_wait, scenario_.duration);
    if (period == 0s)
      return problems_.add(path + ".every",
                           "with max_wait = \"0s\" a poll takes no time either, so the clock would "
                           "never advance: raise one of the two");
    memory_.add(capped_product({consumer.count, scenario_.duration / period, bytes_of_operation}),
                path, "the polls of this consumer",
                "lower 'duration' or 'count', or raise 'every' or 'max_wait'");
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_;
  Problems& problems_;
  MemoryEstimate memory_;
  std::int64_t readers_ = 0;  // Each gets every record.
  std::int64_t clients_ = 0;  // Those that have been counted.
};

}  // namespace

void check_sizes(const Scenario& scenario, Problems& problems) {
  SizeChecker(scenario, problems).run();
}

}  // namespace faultline::harness
