#include "harness/systems/kafka/spec/server_settings.h"

#include <algorithm>

#include "base/text.h"
#include "broker/config/kafka_keys.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

struct TimeoutPair {
  std::string_view interval;
  std::string_view timeout;  // It must leave room for several intervals.
};
constexpr TimeoutPair timeout_pairs[] = {
    {"broker.heartbeat.interval.ms", "broker.session.timeout.ms"},
    {"group.consumer.heartbeat.interval.ms", "group.consumer.session.timeout.ms"},
    {"replica.fetch.wait.max.ms", "replica.lag.time.max.ms"}};

// A share group states its own short timeouts, which the brokers have to allow.
constexpr std::pair<std::string_view, std::string_view> share_minimums[] = {
    {"group.share.min.record.lock.duration.ms", "1000"},
    {"group.share.min.session.timeout.ms", "1"},
    {"group.share.min.heartbeat.interval.ms", "1"}};

// The built-in profiles run the conformance tests with these settings changed.
constexpr std::string_view settings_of_tests[] = {
    "errors.deadletterqueue.auto.create.topics.enable",
    "group.consumer.max.size",
    "group.consumer.session.timeout.ms",
    "group.initial.rebalance.delay.ms",
    "group.max.size",
    "group.share.max.share.sessions",
    "group.share.max.size",
    "group.share.session.timeout.ms",
    "leader.imbalance.check.interval.seconds",
    "log.cache.bytes",
    "log.cleaner.backoff.ms",
    "log.retention.check.interval.ms",
    "max.config.value.bytes",
    "max.partitions",
    "max.producers.per.partition",
    "metadata.log.max.record.bytes.between.snapshots",
    "offsets.retention.check.interval.ms",
    "offsets.topic.segment.bytes",
    "producer.id.expiration.ms",
    "transaction.state.log.segment.bytes",
    "transactional.id.expiration.ms"};

std::int64_t number_in(const ConfigMap& settings, std::string_view key) {
  static const BrokerConfig defaults;
  if (const auto found = settings.find(key); found != settings.end()) {
    if (const auto number = integer_value<std::int64_t>(found->second.text)) return *number;
  }
  const ConfigTable<BrokerConfig>& table = broker_config_table();
  return integer_value<std::int64_t>(table.get(defaults, *table.find(key))).value();
}

// Kafka's own heartbeat of 2 s, for example, would not fit into the shortened session of 1.5 s.
void fit_pair(const TimeoutPair& pair, const ConfigMap& stated, ConfigMap& settings) {
  constexpr std::int64_t intervals_in_timeout = 3;
  const std::int64_t interval =
      std::clamp<std::int64_t>(number_in(settings, pair.interval), 1, INT32_MAX);
  const std::int64_t timeout = number_in(settings, pair.timeout);
  if (timeout >= 2 * interval || stated.contains(pair.interval) == stated.contains(pair.timeout))
    return;
  if (stated.contains(pair.interval)) {
    settings[std::string(pair.timeout)].text =
        std::to_string(std::min<std::int64_t>(interval * intervals_in_timeout, INT32_MAX));
  } else {
    settings[std::string(pair.interval)].text =
        std::to_string(std::max<std::int64_t>(timeout / intervals_in_timeout, 1));
  }
}

}  // namespace

ConfigMap server_settings(const Scenario& scenario) {
  const KafkaSpec& spec = spec_of(scenario);
  ConfigMap settings = spec.cluster.config;
  for (const auto& [key, value] : server_defaults(scenario))
    settings.try_emplace(std::string(key), std::string(value));
  for (const auto& [key, value] : share_minimums) {
    if (!spec.share_groups.empty()) settings.try_emplace(std::string(key), std::string(value));
  }
  if (is_like_kafka(scenario)) return settings;
  for (const TimeoutPair& pair : timeout_pairs) fit_pair(pair, spec.cluster.config, settings);
  return settings;
}

std::int64_t server_number(const Scenario& scenario, std::string_view key) {
  return number_in(server_settings(scenario), key);
}

Range<std::int64_t> server_range(const Scenario& scenario, std::string_view key) {
  const ConfigMap& at_first = spec_of(scenario).cluster.first_config;
  const std::int64_t later = server_number(scenario, key);
  const std::int64_t first = at_first.contains(key) ? number_in(at_first, key) : later;
  return {std::min(first, later), std::max(first, later)};
}

bool is_ignored_setting(std::string_view key) {
  const std::optional<KeyClass> known = class_of_broker_key(key);
  return known && known->foreign != nullptr;
}

Result<> apply_server_setting(BrokerConfig& config, std::string_view key, std::string_view value) {
  if (const ConfigKey<SecuritySettings>* security = find_security_key(key)) {
    const bool is_default = value == security_settings_table().get({}, *security);
    if (is_default) return {};
    return Error(
        Errc::invalid_argument,
        std::string(key) +
            ": a scenario cannot choose its TLS and SASL settings; use cluster.secure = true");
  }
  if (is_ignored_setting(key)) return class_of_broker_key(key)->foreign->check(key, value);
  return set_broker_config(config, usual_key(key), value);
}

bool restores_preferred_leaders(const Scenario& scenario) {
  const auto enables = [](const ConfigMap& settings) {
    const auto enabled = settings.find("auto.leader.rebalance.enable");
    return enabled == settings.end() || enabled->second.text == "true";
  };
  const std::int64_t seconds =
      server_range(scenario, "leader.imbalance.check.interval.seconds").high;
  return enables(server_settings(scenario)) && enables(spec_of(scenario).cluster.first_config) &&
         std::chrono::seconds(2 * seconds) <= scenario.liveness_bound;
}

std::vector<std::string> settings_foreign_to_tests(const Scenario& scenario) {
  // These are the settings with which our own broker passes the tests.
  Scenario plain = scenario;
  spec_of(plain).like = Like::faultline;
  spec_of(plain).cluster.config.clear();
  const ConfigMap usual = server_settings(plain);

  std::vector<std::string> keys;
  for (const auto& [key, value] : spec_of(scenario).cluster.config) {
    if (const auto same = usual.find(key); same != usual.end() && same->second == value) continue;
    if (broker_key_has_effect(key).value_or(false) &&
        std::ranges::count(settings_of_tests, key) == 0)
      keys.push_back(key);
  }
  return keys;
}

}  // namespace faultline::harness
