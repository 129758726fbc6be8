#include "harness/systems/kafka/spec/setting_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/topic_config.h"
#include "broker/metadata/features.h"
#include "harness/system.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

// One value for all servers would give them the same identity, address or directory.
constexpr std::pair<std::string_view, std::string_view> settings_of_harness[] = {
    {"node.id", "cluster.brokers"},
    {"listeners", "cluster.brokers"},
    {"advertised.listeners", "cluster.brokers"},
    {"controller.listeners", "cluster.voters"},
    {"controller.quorum.bootstrap.servers", "cluster.voters"},
    {"process.roles", "cluster.dedicated_controllers"},
    {"log.dirs", "cluster.directories"},
    {"metadata.log.dir", "cluster.directories"}};

// A batch with one record of the workload has this many bytes besides the record's value.
constexpr std::int64_t batch_overhead_bytes = 80;
// The record of the final check has a key and a value of 40 bytes together.
constexpr std::int64_t smallest_batch_limit = 160;

bool told(Problems& problems, const std::string& path, const Result<>& result) {
  if (!result) problems.add(path, result.error().detail);
  return result.has_value();
}

bool check_server_setting(const Scenario& scenario, const std::string& path, const std::string& key,
                          const std::string& value, Problems& problems) {
  for (const auto& [own, decided_by] : settings_of_harness) {
    if (usual_key(key) != own) continue;
    problems.add(path,
                 fmt::format("this differs between the servers, and follows from {}: remove it",
                             decided_by));
    return false;
  }
  // Only its own start can tell which settings a program has.
  if (has_program_brokers(scenario)) return true;
  BrokerConfig config;
  if (!told(problems, path, apply_server_setting(config, key, value))) return false;
  if (class_of_broker_key(key)->effect == KeyEffect::harmless)
    problems.note(path, key + " is a setting of Kafka that has no effect here");
  return true;
}

void check_topic_setting(const Scenario& scenario, const std::string& path, const std::string& key,
                         const std::string& value, Problems& problems) {
  if (has_program_brokers(scenario) && topic_config_table().find(key) == nullptr) return;
  const auto alias = std::ranges::find(topic_default_keys(), key, &TopicDefaultKey::broker_key);
  const ConfigKey<TopicConfig>* known = topic_config_table().find(key);
  if (known == nullptr && alias != topic_default_keys().end())
    return problems.add(path, fmt::format("{} is a setting of brokers; that of a topic is '{}'",
                                          key, alias->topic_key));
  if (known != nullptr && !known->has_effect && !has_program_brokers(scenario))
    problems.note(path, key + " is a setting of Kafka that has no effect here");
  TopicConfig config;
  told(problems, path, topic_config_table().set(config, key, value));
}

// Compares what the clients state with the limits of the servers. A value that a client does not
// state follows those limits (like.h).
class Conflicts {
 public:
  Conflicts(const Scenario& scenario, Problems& problems)
      : scenario_(scenario), spec_(spec_of(scenario)), problems_(problems) {}

  void find() {
    for (std::size_t i = 0; i < spec_.topics.size(); ++i) check_topic(i);
    for (std::size_t i = 0; i < spec_.producers.size(); ++i) {
      const Producer& producer = spec_.producers[i];
      check_transaction(item_path("producer", i), producer.transaction_timeout);
      if (producer.linger >= scenario_.duration)
        problems_.add(item_path("producer", i) + ".linger",
                      "no batch would be sent within 'duration'");
    }
    for (std::size_t i = 0; i < spec_.groups.size(); ++i)
      check_members(item_path("group", i), spec_.groups[i]);
    for (std::size_t i = 0; i < spec_.pipelines.size(); ++i) {
      check_members(item_path("pipeline", i), spec_.pipelines[i]);
      check_transaction(item_path("pipeline", i), spec_.pipelines[i].transaction_timeout);
    }
    for (std::size_t i = 0; i < spec_.share_groups.size(); ++i)
      check_share_group(item_path("share_group", i), spec_.share_groups[i]);
    check_internal_topics();
    check_reader_names();

    const Duration slowest =
        std::max(scenario_.disk.write_latency.high, scenario_.disk.sync_latency.high);
    if (slowest >= 1ms * setting("disk.timeout.ms"))
      add("disk.sync_latency", "with disk.write_latency not below", "disk.timeout.ms",
          setting("disk.timeout.ms"));
  }

 private:
  std::int64_t setting(std::string_view key) const { return server_number(scenario_, key); }
  bool is_stated(std::string_view key) const { return spec_.cluster.config.contains(key); }

  void at_most(const std::string& path, std::int64_t value, const std::string& key) {
    if (value > setting(key)) add(path, "above", key, setting(key));
  }
  void within(const std::string& path, std::int64_t value, const std::string& prefix,
              const std::string& rest) {
    const std::string least = prefix + "min." + rest;
    if (setting(least) > setting(prefix + "max." + rest))
      return at_most("cluster.config." + quote_key(least), setting(least), prefix + "max." + rest);
    if (value < setting(least)) add(path, "below", least, setting(least));
    at_most(path, value, prefix + "max." + rest);
  }
  void add(const std::string& path, std::string_view relation, std::string_view key,
           std::int64_t limit) {
    problems_.add(path, fmt::format("this is {} {}, which is {}: change one of the two", relation,
                                    key, limit));
  }

  void check_topic(std::size_t index) {
    const Topic& topic = spec_.topics[index];
    const std::string path = item_path("topic", index);
    at_most(path + ".partitions", topic.partitions.high, "max.partitions");
    check_compressed_records(topic);
    for (const auto& [key, broker_key] : {std::pair("max.message.bytes", "message.max.bytes"),
                                          {"segment.bytes", "log.segment.bytes"}}) {
      std::optional<std::int64_t> limit;
      for (const std::string_view text : topic_values(scenario_, topic.name, key, broker_key, "")) {
        if (const auto value = integer_value<std::int64_t>(text))
          limit = std::min(*value, limit.value_or(*value));
      }
      if (!limit) continue;
      const auto sets_it = [&](const TimedAction& action) {
        return action.topic == topic.name && action.config.contains(key);
      };
      const bool is_own = topic.config.contains(key) || std::ranges::any_of(spec_.actions, sets_it);
      const std::string name = is_own ? key : broker_key;
      if (*limit < smallest_batch_limit)
        problems_.add(path, fmt::format("no record fits: {} is {}, and a batch needs {} bytes",
                                        name, *limit, smallest_batch_limit));
      for (std::size_t i = 0; i < spec_.producers.size() && *limit >= smallest_batch_limit; ++i) {
        const Producer& producer = spec_.producers[i];
        if (writes_to(producer, topic.name) && producer.codecs == std::vector{Codec::none} &&
            producer.value_bytes.low + batch_overhead_bytes > *limit)
          add(item_path("producer", i) + ".value_bytes", "with its batch header above", name,
              *limit);
      }
    }
  }

  // The limit applies to each record of a compressed batch.
  void check_compressed_records(const Topic& topic) {
    constexpr std::string_view key = "max.decompressed.message.bytes";
    for (const std::string_view text : topic_values(scenario_, topic.name, key, key, "")) {
      const std::int64_t limit = integer_value<std::int64_t>(text).value_or(INT64_MAX);
      for (std::size_t i = 0; i < spec_.producers.size(); ++i) {
        const Producer& producer = spec_.producers[i];
        if (writes_to(producer, topic.name) &&
            !std::ranges::contains(producer.codecs, Codec::none) &&
            producer.value_bytes.low >= limit)
          add(item_path("producer", i) + ".value_bytes", "not below", key, limit);
      }
    }
  }

  // The result counts the reads of each group and each consumer under its name.
  void check_reader_names() {
    for (std::size_t i = 0; i < spec_.consumers.size(); ++i) {
      for (std::int64_t n = 0; n < spec_.consumers[i].count; ++n) {
        const std::string node = fmt::format("{}-{}", spec_.consumers[i].name, n);
        if (std::ranges::count(groups_of(scenario_), node, &Members::name) > 0)
          problems_.add(item_path("consumer", i) + ".name",
                        "its node " + node + " has the name of a group");
      }
    }
  }

  void check_transaction(const std::string& path, std::optional<Duration> timeout) {
    if (timeout)
      at_most(path + ".transaction_timeout", *timeout / 1ms, "transaction.max.timeout.ms");
  }

  void check_members(const std::string& path, const Members& members) {
    const auto consumers = std::ranges::count(members.protocols, GroupProtocol::consumer);
    if (consumers < std::ssize(members.protocols)) {
      const Group group{members};
      within(path + ".session_timeout", times_of(scenario_, group).session / 1ms, "group.",
             "session.timeout.ms");
    }
    const auto assignors = spec_.cluster.config.find("group.consumer.assignors");
    if (consumers > 0 && members.assignor == Assignor::range &&
        assignors != spec_.cluster.config.end() && assignors->second.text == "uniform")
      problems_.add(path + ".assignor", "group.consumer.assignors does not list it");
  }

  void check_share_group(const std::string& path, const ShareGroup& group) {
    const ClientTimes times = times_of(scenario_, group);
    const std::string prefix = "group.share.";
    within(path + ".session_timeout", times.session / 1ms, prefix, "session.timeout.ms");
    within(path + ".heartbeat", times.heartbeat / 1ms, prefix, "heartbeat.interval.ms");
    within(path + ".lock_duration", lock_duration_of(scenario_, group) / 1ms, prefix,
           "record.lock.duration.ms");
    within(path + ".delivery_limit", delivery_limit_of(scenario_, group), prefix,
           "delivery.count.limit");
    within(path + ".max_locks", max_locks_of(scenario_, group), prefix,
           "partition.max.record.locks");
  }

  // A setting that keeps an internal topic from being created leaves its clients without a
  // coordinator.
  void check_internal_topics() {
    const auto check = [&](const std::string& prefix) {
      const auto path = [&](const char* rest) {
        return "cluster.config." + quote_key(prefix + rest);
      };
      const std::int64_t brokers = spec_.cluster.brokers.low;
      // With -1 the topic gets the factor of all other topics.
      const std::string own = prefix + "replication.factor";
      const std::string factor = setting(own) == -1 ? "default.replication.factor" : own;
      if (is_stated(factor) && setting(factor) > brokers)
        problems_.add(
            "cluster.config." + quote_key(factor),
            fmt::format(
                "this is above cluster.brokers, which is {}, so the topic is never "
                "created, and its clients wait for a coordinator for ever: change one of the two",
                brokers));
      if (is_stated(prefix + "num.partitions"))
        at_most(path("num.partitions"), setting(prefix + "num.partitions"), "max.partitions");
      TopicConfig topic;
      told(problems_, path("segment.bytes"),
           topic_config_table().set(topic, "segment.bytes",
                                    std::to_string(setting(prefix + "segment.bytes"))));
    };
    if (!groups_of(scenario_).empty()) check("offsets.topic.");
    if (!transactional_ids(scenario_).empty()) check("transaction.state.log.");
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_;
  Problems& problems_;
};

// A level in cluster.first_config is no conflict, because an upgrade ends it.
void check_metadata_version(const Scenario& scenario, Problems& problems) {
  const std::string key = "metadata.version.max";
  const auto require = [&](std::int64_t level, bool is_used, std::string_view user) {
    if (is_used && server_number(scenario, key) < level)
      problems.add("cluster.config." + quote_key(key),
                   fmt::format("{} needs level {}: change one of the two", user, level));
  };
  require(metadata::metadata_version_of_coordinators,
          !groups_of(scenario).empty() || !transactional_ids(scenario).empty(),
          "a group or a transactional producer");
  require(metadata::metadata_version_of_shares, !spec_of(scenario).share_groups.empty(),
          "a share_group");
}

}  // namespace

void check_settings(const KafkaSystem& system, const Scenario& scenario, bool shape_is_known,
                    Problems& problems) {
  const KafkaSpec& spec = spec_of(scenario);
  const std::size_t before = problems.count();
  for (const auto& [table, settings] : {std::pair("cluster.config.", &spec.cluster.config),
                                        {"cluster.first_config.", &spec.cluster.first_config}}) {
    for (const auto& [key, value] : *settings)
      check_server_setting(scenario, table + quote_key(key), key, value.text, problems);
  }
  for (std::size_t i = 0; i < spec.topics.size(); ++i) {
    for (const auto& [key, value] : spec.topics[i].config)
      check_topic_setting(scenario, item_path("topic", i) + ".config." + quote_key(key), key,
                          value.text, problems);
  }

  // Each variant is checked only while all is well, so that one mistake gets one message.
  Scenario variant = scenario;
  variant.faults.clear();
  ConfigMap& config = spec_of(variant).cluster.config;
  const auto check_variant = [&](const std::string& path) {
    if (problems.count() == before && shape_is_known && problems.was_read("cluster.config") &&
        told(problems, path, system.check_server_settings(variant)))
      Conflicts(variant, problems).find();
    config = spec.cluster.config;
  };
  check_variant("cluster.config");
  if (problems.count() == before) check_metadata_version(scenario, problems);
  for (const auto& [key, value] : spec.cluster.first_config) config[key] = value;
  if (!spec.cluster.first_config.empty()) check_variant("cluster.first_config");

  for (const auto& [key, knob] : spec.knobs) {
    const std::string path = "knobs." + quote_key(key);
    std::vector<ConfigText> values = knob.one_of;
    if (knob.range)
      values = {{std::to_string(knob.range->low)}, {std::to_string(knob.range->high)}};
    for (const ConfigText& value : values) {
      if (!check_server_setting(scenario, path, key, value.text, problems)) continue;
      config[key] = value;
      check_variant(path);
    }
  }
}

void check_new_settings(const Scenario& scenario, const std::string& path,
                        const TimedAction& action, Problems& problems) {
  if (action.config.empty()) problems.add(path + ".config", "expected at least one setting");
  if (spec_of(scenario).liveness.core != CoreKind::all)
    problems.add(path, "settings that change work only with liveness.core = \"all\"");
  for (const auto& [key, value] : action.config) {
    const std::string at = path + ".config." + quote_key(key);
    if (!action.topic.empty()) {
      check_topic_setting(scenario, at, key, value.text, problems);
    } else if (check_server_setting(scenario, at, key, value.text, problems)) {
      if (!has_program_brokers(scenario) && !class_of_broker_key(key)->is_dynamic)
        problems.add(at, "a running broker cannot change this: see cluster.first_config");
    }
  }
}

}  // namespace faultline::harness
