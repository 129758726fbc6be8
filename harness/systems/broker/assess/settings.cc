#include "harness/systems/broker/assess/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/suggest.h"
#include "base/text.h"
#include "broker/config/config_table.h"
#include "broker/config/kafka_keys.h"

namespace faultline::harness::assess {
namespace {

constexpr std::string_view flag = "true false 1=true 0=false";
constexpr std::string_view any_text = "*";  // plain_value() reduces such a value to one word.

using enum Scope;
constexpr auto all_simulated = std::to_array<Setting>({
    {broker, "default.replication.factor", -1},
    {broker, "num.partitions", 1},
    {broker, "min.insync.replicas", 1},
    {broker, "unclean.leader.election.enable", 0, 0, flag},
    {broker, "log.flush.interval.messages", 1, INT64_MAX},
    {broker, "log.flush.interval.ms", 0, INT64_MAX},
    {broker, "replica.lag.time.max.ms", 1},
    {broker, "replica.fetch.wait.max.ms", 1},
    {broker, "broker.session.timeout.ms", 1},
    {broker, "broker.heartbeat.interval.ms", 1},
    {broker, "controller.quorum.fetch.timeout.ms", 10},
    {broker, "auto.leader.rebalance.enable", 0, 0, flag},
    {broker, "leader.imbalance.check.interval.seconds", 1},
    {broker, "offsets.topic.replication.factor", 1},
    {broker, "offsets.commit.timeout.ms", 1},
    {broker, "group.initial.rebalance.delay.ms"},
    {broker, "group.min.session.timeout.ms", 1},
    {broker, "group.max.session.timeout.ms", 1},
    {broker, "group.consumer.session.timeout.ms", 1},
    {broker, "group.consumer.heartbeat.interval.ms", 1},
    {broker, "controlled.shutdown.enable", 0, 0, flag},
    {broker, "process.roles", 0, 0, any_text},
    {topic, "replication.factor", 1},
    {topic, "partitions", 1},
    {topic, "min.insync.replicas", 1},
    {topic, "unclean.leader.election.enable", 0, 0, flag},
    {topic, "flush.messages", 1, INT64_MAX},
    {topic, "flush.ms", 0, INT64_MAX},
    {producer, "acks", 0, 0, "all -1=all 1 0", "request.required.acks"},
    {producer, "enable.idempotence", 0, 0, flag},
    {producer, "retries", 0, INT32_MAX, "", "message.send.max.retries"},
    {producer, "linger.ms", 0, INT32_MAX, "", "queue.buffering.max.ms"},
    {producer, "max.in.flight.requests.per.connection", 1, INT32_MAX, "", "max.in.flight"},
    {producer, "delivery.timeout.ms", 0, INT32_MAX, "", "message.timeout.ms"},
    {producer, "request.timeout.ms", 1},
    {producer, "socket.timeout.ms", 1},
    {producer, "metadata.max.age.ms", 1, INT32_MAX, "", "topic.metadata.refresh.interval.ms"},
    {producer, "compression.type", 0, 0, "none gzip snappy lz4 zstd", "compression.codec"},
    {consumer, "enable.auto.commit", 0, 0, flag},
    {consumer, "enable.auto.offset.store", 0, 0, flag},
    {consumer, "auto.commit.interval.ms", 1},
    {consumer, "auto.offset.reset", 0, 0,
     "earliest latest none smallest=earliest beginning=earliest largest=latest end=latest "
     "error=none by_duration=none"},
    {consumer, "group.protocol", 0, 0, "classic consumer"},
    {consumer, "partition.assignment.strategy", 0, 0, any_text},
    {consumer, "group.instance.id", 0, 0, any_text},
    {consumer, "session.timeout.ms", 1},
    {consumer, "heartbeat.interval.ms", 1},
    {consumer, "max.poll.interval.ms", 1},
    {consumer, "max.poll.records", 1},
    {consumer, "request.timeout.ms", 1},
    {consumer, "socket.timeout.ms", 1},
    {consumer, "metadata.max.age.ms", 1, INT32_MAX, "", "topic.metadata.refresh.interval.ms"},
});

constexpr auto all_warned = std::to_array<Setting>({
    {broker, "transaction.state.log.replication.factor", 1},
    {broker, "transaction.state.log.min.isr", 1},
    {broker, "auto.create.topics.enable", 0, 0, flag},
    {broker, "log.retention.ms", -1, INT64_MAX},
    {broker, "log.retention.minutes", -1},
    {broker, "log.retention.hours", -1},
    {broker, "log.retention.bytes", -1, INT64_MAX},
    {broker, "log.cleanup.policy", 0, 0, any_text},
    {broker, "log.dirs", 0, 0, any_text},
    {broker, "offsets.retention.minutes", 1},
    {broker, "producer.id.expiration.ms", 1},
    {topic, "retention.ms", -1, INT64_MAX},
    {topic, "retention.bytes", -1, INT64_MAX},
    {topic, "cleanup.policy", 0, 0, any_text},
    {producer, "max.block.ms", 0, INT64_MAX},
    {producer, "partitioner.ignore.keys", 0, 0, flag},
    {consumer, "isolation.level", 0, 0, "read_committed read_uncommitted"},
});

// Other names that people use for a setting, and that are not typos.
struct Synonyms {
  Scope scope;
  std::string_view name;
  std::string_view others;  // The names are in the form that letters_of() returns.
};
constexpr auto synonyms = std::to_array<Synonyms>({
    {broker, "default.replication.factor", "replicationfactor replicas defaultreplicas"},
    {broker, "min.insync.replicas", "minisr defaultmininsyncreplicas"},
    {broker, "unclean.leader.election.enable", "uncleanleaderelection"},
    {topic, "replication.factor", "replicas replication defaultreplicationfactor"},
    {topic, "partitions", "numpartitions partitioncount"},
    {topic, "min.insync.replicas", "minisr"},
    {topic, "unclean.leader.election.enable", "uncleanleaderelection"},
    {producer, "acks", "requiredacks"},
    {producer, "retries", "retry maxretries"},
    {producer, "enable.idempotence", "idempotence idempotent enableidempotent enableidempotency"},
    {producer, "max.in.flight.requests.per.connection", "maxinflightrequests"},
    {consumer, "enable.auto.commit", "autocommit autocommitenable"},
    {consumer, "auto.offset.reset", "offsetreset"},
});

// Common settings that only librdkafka has. The list excludes librdkafka's aliases for modelled
// settings.
constexpr std::string_view signs_of_librdkafka =
    "socket.timeout.ms enable.auto.offset.store metadata.broker.list sasl.username sasl.password "
    "sasl.mechanisms ssl.ca.location ssl.key.location queue.buffering.max.messages "
    "queue.buffering.max.kbytes batch.num.messages message.max.bytes socket.keepalive.enable "
    "enable.partition.eof statistics.interval.ms fetch.wait.max.ms queued.min.messages debug";

constexpr std::string_view common_client_names =
    "bootstrap.servers client.id client.rack client.dns.lookup security.protocol retry.backoff.ms "
    "reconnect.backoff.ms reconnect.backoff.max.ms connections.max.idle.ms interceptor.classes "
    "schema.registry.url retries";
constexpr std::string_view common_producer_names =
    "key.serializer value.serializer batch.size buffer.memory max.request.size partitioner "
    "partitioner.class transactional.id transaction.timeout.ms";
constexpr std::string_view common_consumer_names =
    "group.id key.deserializer value.deserializer fetch.min.bytes fetch.max.bytes "
    "fetch.max.wait.ms max.partition.fetch.bytes allow.auto.create.topics default.api.timeout.ms";
constexpr std::string_view common_topic_names =
    "compression.type delete.retention.ms max.message.bytes segment.bytes segment.ms "
    "message.timestamp.type min.cleanable.dirty.ratio min.compaction.lag.ms max.compaction.lag.ms";

template <class Matches>
const Setting* first_setting(Scope scope, Matches matches) {
  for (const std::span<const Setting> settings : {simulated_settings(), warned_settings()}) {
    for (const Setting& setting : settings) {
      if (setting.scope == scope && matches(setting)) return &setting;
    }
  }
  return nullptr;
}

// Returns whether `written` is a typo of `name`. Many real settings resemble each other, so only
// two wrong letters are tolerated, or one in a short name.
bool is_mistyped(std::string_view written, std::string_view name) {
  constexpr std::size_t short_name_max = 7;
  const bool has_swapped_letters = std::ranges::is_permutation(written, name);
  const std::size_t mistakes_max = name.size() > short_name_max || has_swapped_letters ? 2 : 1;
  return written.size() <= name.size() + mistakes_max &&
         edit_distance(written, name) <= mistakes_max;
}

/// Reduces a free-text value to one of a few fixed words. `capitals` is the value in upper case.
std::string plain_value(std::string_view name, const std::string& capitals) {
  const auto has = [&](std::string_view word) { return capitals.find(word) != std::string::npos; };
  if (name == "process.roles")
    return has("BROKER") && has("CONTROLLER") ? "broker,controller" : "broker";
  if (name == "group.instance.id") return capitals.empty() ? "" : "(set)";
  if (name == "log.dirs") return capitals.starts_with("/TMP/") || has(",/TMP/") ? "(in /tmp)" : "";
  if (name.ends_with("cleanup.policy")) return has("COMPACT") ? "compact" : "delete";

  // The remaining setting is partition.assignment.strategy. A group rebalances cooperatively only
  // if all of its strategies are cooperative.
  const auto strategies = list_items(capitals);
  const auto is_cooperative = [](std::string_view one) {
    return one.find("COOPERATIVE") != std::string_view::npos;
  };
  return !strategies.empty() && std::ranges::all_of(strategies, is_cooperative) ? "cooperative"
                                                                                : "eager";
}

Result<std::string> checked_number(const Setting& setting, std::string_view value) {
  // The values 0 and -1 mean "all the time" or "never", which the simulated clients do not support.
  if (is_among(setting.name, "metadata.max.age.ms auto.commit.interval.ms") &&
      is_among(value, "0 -1"))
    return std::string();

  // librdkafka takes fractions of a millisecond for linger.ms.
  const std::string_view whole =
      setting.name == "linger.ms" ? value.substr(0, value.find('.')) : value;
  const Result<std::int64_t> number =
      config_detail::parse_integer(setting.name, whole, setting.min, setting.max);
  if (number) return std::to_string(*number);
  return Error(Errc::invalid_argument, fmt::format("{}: expected a number from {} to {}",
                                                   setting.name, setting.min, setting.max));
}

}  // namespace

std::string_view to_string(Scope scope) {
  return std::array{"broker", "topic", "producer", "consumer"}[static_cast<std::size_t>(scope)];
}

std::span<const Setting> simulated_settings() { return all_simulated; }
std::span<const Setting> warned_settings() { return all_warned; }

const Setting* find_setting(Scope scope, std::string_view name) {
  return first_setting(scope, [&](const Setting& one) {
    return one.name == name || is_among(name, one.librdkafka_names);
  });
}

bool is_simulated(const Key& key) {
  return std::ranges::count(all_simulated, key, &Setting::key) > 0;
}

std::vector<Scope> scopes_with(std::string_view name) {
  std::vector<Scope> scopes;
  for (const Scope scope : {broker, topic, producer, consumer}) {
    if (find_setting(scope, name) != nullptr) scopes.push_back(scope);
  }
  return scopes;
}

const Setting* find_setting_loosely(Scope scope, std::string_view name) {
  const std::string letters = letters_of(name);
  return first_setting(scope, [&](const Setting& one) {
    return letters_of(one.name) == letters || is_among(letters, letters_of(one.librdkafka_names));
  });
}

const Setting* find_near_miss(Scope scope, std::string_view name) {
  if (is_kafka_name(scope, name)) return nullptr;
  if (const Setting* same = find_setting_loosely(scope, name)) return same;

  const std::string letters = letters_of(name);
  for (const Synonyms& entry : synonyms) {
    if (entry.scope == scope && is_among(letters, entry.others))
      return find_setting(scope, entry.name);
  }
  return first_setting(
      scope, [&](const Setting& one) { return is_mistyped(letters, letters_of(one.name)); });
}

bool is_kafka_name(Scope scope, std::string_view name) {
  if (find_setting(scope, name) != nullptr) return true;
  if (scope == topic) return is_among(name, common_topic_names);
  if (scope == broker) return name.starts_with("zookeeper.") || is_known_key(name);

  const bool is_security_setting = name.starts_with("ssl.") || name.starts_with("sasl.");
  return is_security_setting || is_among(name, common_client_names) ||
         is_among(name, signs_of_librdkafka) ||
         is_among(name, scope == producer ? common_producer_names : common_consumer_names);
}

bool shows_librdkafka(Scope scope, std::string_view name, std::string_view value) {
  if (scope != producer && scope != consumer) return false;
  if (name == "auto.offset.reset") return is_among(value, "smallest largest beginning end error");
  const Setting* setting = find_setting(scope, name);
  return is_among(name, signs_of_librdkafka) || (setting != nullptr && setting->name != name);
}

Result<std::string> checked_value(const Setting& setting, std::string_view value) {
  if (setting.words == any_text) return plain_value(setting.name, in_capitals(value));
  if (setting.words.empty()) return checked_number(setting, value);

  if (value.starts_with("by_duration:")) value = "by_duration";
  std::string expected;
  for (const std::string_view word : list_items(setting.words, " ")) {
    const std::size_t equals = word.find('=');
    // letters_of() drops hyphens, so the sign is compared separately. If the word has no '=',
    // `equals + 1` wraps to 0 and the whole word is returned.
    if (letters_of(word.substr(0, equals)) == letters_of(value) &&
        word.starts_with('-') == value.starts_with('-'))
      return std::string(word.substr(equals + 1));
    if (equals == std::string_view::npos)
      expected += fmt::format("{}{}", expected.empty() ? "" : ", ", word);
  }
  return Error(Errc::invalid_argument,
               fmt::format("{}: expected one of {}", setting.name, expected));
}

std::string letters_of(std::string_view name) {
  std::string letters = in_lower_case(name);
  std::erase_if(letters,
                [](char letter) { return letter == '.' || letter == '-' || letter == '_'; });
  return letters;
}

bool is_among(std::string_view word, std::string_view words) {
  return !word.empty() && std::ranges::count(list_items(words, " "), word) > 0;
}

}  // namespace faultline::harness::assess
