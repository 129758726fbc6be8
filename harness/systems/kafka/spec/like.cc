#include "harness/systems/kafka/spec/like.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "harness/programs/server_programs.h"
#include "harness/system.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/differences.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {
namespace {

using ServerDefault = std::pair<std::string_view, std::string_view>;

// A run lasts only seconds, so these timeouts are much shorter than Kafka's. A single broker uses
// only the first four entries.
constexpr std::size_t defaults_of_sole_broker = 4;
constexpr auto quick_servers =
    std::to_array<ServerDefault>({{"group.initial.rebalance.delay.ms", "100"},
                                  {"group.min.session.timeout.ms", "1"},
                                  {"group.consumer.session.timeout.ms", "1500"},
                                  {"group.consumer.heartbeat.interval.ms", "300"},
                                  {"broker.heartbeat.interval.ms", "300"},
                                  {"broker.session.timeout.ms", "1500"},
                                  {"controller.quorum.fetch.timeout.ms", "500"},
                                  {"replica.lag.time.max.ms", "1500"},
                                  {"controlled.shutdown.max.wait.ms", "2000"},
                                  {"leader.imbalance.check.interval.seconds", "3"}});

// These defaults are the same in Kafka 3.9 and 4.4. Kafka has no setting for the wait at shutdown,
// and gives up after five minutes.
constexpr auto kafka_servers =
    std::to_array<ServerDefault>({{"broker.session.timeout.ms", "9000"},
                                  {"broker.heartbeat.interval.ms", "2000"},
                                  {"replica.lag.time.max.ms", "30000"},
                                  {"controller.quorum.fetch.timeout.ms", "2000"},
                                  {"leader.imbalance.check.interval.seconds", "300"},
                                  {"controlled.shutdown.max.wait.ms", "300000"},
                                  {"group.initial.rebalance.delay.ms", "3000"},
                                  {"group.min.session.timeout.ms", "6000"},
                                  {"group.consumer.session.timeout.ms", "45000"},
                                  {"group.consumer.heartbeat.interval.ms", "5000"},
                                  {"transaction.max.timeout.ms", "900000"},
                                  {"log.flush.interval.messages", "9223372036854775807"}});

// The checks that look into the brokers, for the row "not checked".
constexpr const char* checks_inside_brokers =
    "invariants of replicas, quorum and retention, final power loss";

constexpr ClientTimes quick_clients{1s, 5s, 0s, 1500ms, 300ms, 3s, std::nullopt, 200ms, 3s};
constexpr Duration quick_pipeline_delivery = 3s;
constexpr ClientTimes java_clients{30s, 120s, 5ms, 45s, 3s, 5min, 5min, 5s, 60s};

ClientTimes client_defaults(const Scenario& scenario) {
  ClientTimes times = is_like_kafka(scenario) ? java_clients : quick_clients;
  if (spec_of(scenario).like == Like::kafka_3) times.linger = 0s;  // KIP-1030
  return times;
}

// Returns the value nearest to `wanted` that the brokers allow. `prefix` and `rest` surround "min."
// and "max." in the names of the limits.
std::int64_t allowed(const Scenario& scenario, std::int64_t wanted, const std::string& prefix,
                     const std::string& rest) {
  return std::min(std::max(wanted, server_range(scenario, prefix + "min." + rest).high),
                  server_range(scenario, prefix + "max." + rest).low);
}

Duration allowed_time(const Scenario& scenario, Duration wanted, const std::string& prefix,
                      const std::string& rest) {
  return 1ms * allowed(scenario, wanted / 1ms, prefix, rest);
}

// A share group takes a value that the scenario states for all share groups in place of `standard`.
std::int64_t share_default(const Scenario& scenario, const std::string& rest,
                           std::optional<Duration> standard = std::nullopt) {
  const std::string key = "group.share." + rest;
  const bool is_own = standard && !spec_of(scenario).cluster.config.contains(key);
  return allowed(scenario, is_own ? *standard / 1ms : server_number(scenario, key), "group.share.",
                 rest);
}

Duration transaction_time(const Scenario& scenario, std::optional<Duration> stated) {
  const Duration longest = 1ms * server_range(scenario, "transaction.max.timeout.ms").low;
  return stated.value_or(std::min(client_defaults(scenario).transaction, longest));
}

ClientTimes member_times(const Scenario& scenario, const Members& members,
                         const std::string& prefix = "group.") {
  ClientTimes times = client_defaults(scenario);
  times.request = members.request_timeout.value_or(times.request);
  if (members.heartbeat && *members.heartbeat >= times.session && !is_like_kafka(scenario))
    times.session = 3 * *members.heartbeat;
  times.session = members.session_timeout.value_or(
      allowed_time(scenario, times.session, prefix, "session.timeout.ms"));
  if (times.heartbeat >= times.session)
    times.heartbeat = std::max<Duration>(times.session / 3, 1ms);
  times.heartbeat = members.heartbeat.value_or(times.heartbeat);
  times.rebalance = members.max_poll_interval.value_or(times.rebalance);
  times.metadata_age = members.metadata_max_age.value_or(times.metadata_age);
  if (members.max_poll_interval) times.max_poll = members.max_poll_interval;
  return times;
}

// Returns by how much the scenario's timeouts exceed those of its profile.
Duration added_timeouts(const Scenario& scenario) {
  // No run waits for a timeout that is meant to be endless.
  constexpr Duration longest_wait = 10min;
  const KafkaSpec& spec = spec_of(scenario);
  Duration added{};
  const ConfigMap settings = server_settings(scenario);
  for (const auto& [key, standard] : server_defaults(scenario)) {
    const std::int64_t usual = integer_value<std::int64_t>(standard).value();
    const std::int64_t value =
        integer_value<std::int64_t>(settings.find(key)->second.text).value_or(0);
    if (key.ends_with(".ms") && value > usual)
      added += 1ms * std::min(value - usual, longest_wait / 1ms);
  }

  const auto total = [](const ClientTimes& times) {
    return times.request + times.delivery + times.linger + times.session + times.heartbeat +
           times.rebalance + times.transaction;
  };
  // A member learns of a new partition only when its metadata are due.
  Duration discovery{};
  for (const Members* members : groups_of(scenario)) {
    if (std::ranges::any_of(spec.topics, [](const Topic& one) {
          return first_partitions_of(one) < one.partitions.high;
        }))
      discovery =
          std::max(discovery, members->metadata_max_age.value_or(java_clients.metadata_age));
  }
  added += discovery;

  Duration longest = total(client_defaults(scenario));
  const auto consider = [&](const auto& clients) {
    for (const auto& client : clients)
      longest = std::max(longest, total(times_of(scenario, client)));
  };
  consider(spec.producers);
  consider(spec.groups);
  consider(spec.pipelines);
  consider(spec.share_groups);
  return std::min(added + longest - total(client_defaults(scenario)), longest_wait);
}

// Lists the scenario's timeouts that are shorter than Kafka's defaults, each as "key=value".
class ShortenedTimeouts {
 public:
  explicit ShortenedTimeouts(const Scenario& scenario)
      : scenario_(scenario), spec_(spec_of(scenario)) {}

  std::vector<std::string> list() && {
    for (const auto& [key, value] : kafka_servers)
      add_server_timeout(key, std::stoll(std::string(value)));
    for (const Producer& producer : spec_.producers)
      add_producer_timeouts(times_of(scenario_, producer));
    if (!spec_.consumers.empty())
      add("request.timeout.ms", client_defaults(scenario_).request, java_clients.request);
    for (const Group& group : spec_.groups) add_member_timeouts(times_of(scenario_, group));
    for (const Pipeline& pipeline : spec_.pipelines) {
      const ClientTimes times = times_of(scenario_, pipeline);
      add_producer_timeouts(times);
      add_member_timeouts(times);
      add("transaction.timeout.ms", times.transaction, java_clients.transaction);
    }
    for (const ShareGroup& group : spec_.share_groups) {
      add("share.session.timeout.ms", times_of(scenario_, group).session, java_clients.session);
      add("share.record.lock.duration.ms", lock_duration_of(scenario_, group), 30s);
    }
    return std::move(found_);
  }

 private:
  void add_server_timeout(std::string_view key, std::int64_t in_kafka) {
    const bool has_groups = !groups_of(scenario_).empty() || has_applications(scenario_);
    if (key.starts_with("log.") || (key.starts_with("group.") && !has_groups)) return;
    if (const auto knob = spec_.knobs.find(key); knob != spec_.knobs.end())
      return found_.push_back(fmt::format("{} (sampled)", key));
    const std::int64_t value = server_number(scenario_, key);
    if (server_settings(scenario_).contains(key) && value < in_kafka)
      found_.push_back(fmt::format("{}={}", key, value));
  }

  void add_producer_timeouts(const ClientTimes& times) {
    add("request.timeout.ms", times.request, java_clients.request);
    add("delivery.timeout.ms", times.delivery, java_clients.delivery);
  }

  void add_member_timeouts(const ClientTimes& times) {
    add("request.timeout.ms", times.request, java_clients.request);
    add("session.timeout.ms", times.session, java_clients.session);
    add("heartbeat.interval.ms", times.heartbeat, java_clients.heartbeat);
    add("max.poll.interval.ms", std::min(times.rebalance, times.max_poll.value_or(times.rebalance)),
        java_clients.rebalance);
  }

  void add(std::string_view key, Duration value, Duration in_kafka) {
    const std::string text = fmt::format("{}={}", key, value / 1ms);
    if (value < in_kafka && std::ranges::count(found_, text) == 0) found_.push_back(text);
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_;
  std::vector<std::string> found_;
};

}  // namespace

std::string_view product_of(Like like) {
  if (like == Like::faultline) return "Faultline's broker";
  return like == Like::kafka_3 ? "Apache Kafka 3.9" : "Apache Kafka 4.4";
}

std::span<const ServerDefault> server_defaults(const Scenario& scenario) {
  if (is_like_kafka(scenario)) return kafka_servers;
  // A program that cannot be given shorter timeouts has Kafka's. The last entry is no timeout.
  if (has_program_brokers(scenario) && !uses_template(spec_of(scenario).cluster.program, "config"))
    return std::span(kafka_servers).first(kafka_servers.size() - 1);
  return std::span(quick_servers)
      .first(is_cluster(scenario) ? quick_servers.size() : defaults_of_sole_broker);
}

ClientTimes times_of(const Scenario& scenario, const Producer& producer) {
  ClientTimes times = client_defaults(scenario);
  times.request = producer.request_timeout.value_or(times.request);
  times.delivery = producer.delivery_timeout.value_or(times.delivery);
  times.linger = producer.linger.value_or(times.linger);
  if (producer.transactional)
    times.transaction = transaction_time(scenario, producer.transaction_timeout);
  times.metadata_age = producer.metadata_max_age.value_or(times.metadata_age);
  return times;
}

ClientTimes times_of(const Scenario& scenario, const Group& group) {
  ClientTimes times = member_times(scenario, group);
  const CommitMode mode = commit_mode_of(scenario, group);
  const bool after_each_poll =
      mode == CommitMode::before || (mode == CommitMode::after && is_like_kafka(scenario));
  times.commit_every = group.commit_every.value_or(after_each_poll ? 0s : times.commit_every);
  return times;
}

ClientTimes times_of(const Scenario& scenario, const Pipeline& pipeline) {
  ClientTimes times = member_times(scenario, pipeline);
  times.delivery = pipeline.delivery_timeout.value_or(
      is_like_kafka(scenario) ? times.delivery : quick_pipeline_delivery);
  times.transaction = transaction_time(scenario, pipeline.transaction_timeout);
  return times;
}

ClientTimes times_of(const Scenario& scenario, const ShareGroup& group) {
  ClientTimes times = member_times(scenario, group, "group.share.");
  const Duration heartbeat = is_like_kafka(scenario) ? 5s : times.heartbeat;
  times.heartbeat =
      group.heartbeat.value_or(1ms * share_default(scenario, "heartbeat.interval.ms", heartbeat));
  const Duration session = times.session > times.heartbeat ? times.session : 3 * times.heartbeat;
  times.session =
      group.session_timeout.value_or(1ms * share_default(scenario, "session.timeout.ms", session));
  if (!group.heartbeat && times.heartbeat >= times.session)
    times.heartbeat =
        allowed_time(scenario, times.session / 3, "group.share.", "heartbeat.interval.ms");
  return times;
}

Duration lock_duration_of(const Scenario& scenario, const ShareGroup& group) {
  if (group.lock_duration) return *group.lock_duration;
  return 1ms *
         share_default(scenario, "record.lock.duration.ms", is_like_kafka(scenario) ? 30s : 1s);
}

std::int64_t delivery_limit_of(const Scenario& scenario, const ShareGroup& group) {
  return group.delivery_limit.value_or(share_default(scenario, "delivery.count.limit"));
}

std::int64_t max_locks_of(const Scenario& scenario, const ShareGroup& group) {
  return group.max_locks.value_or(share_default(scenario, "partition.max.record.locks"));
}

CommitMode commit_mode_of(const Scenario& scenario, const Group& group) {
  return group.commit.value_or(is_like_kafka(scenario) ? CommitMode::automatic : CommitMode::after);
}

std::optional<StartAt> reset_of(const Scenario& scenario, const Members& members) {
  return members.reset || !is_like_kafka(scenario) ? members.reset : StartAt::latest;
}

std::vector<std::int64_t> transaction_versions_of(const Scenario& scenario,
                                                  const Pipeline& pipeline) {
  if (!pipeline.versions.empty()) return pipeline.versions;
  return {spec_of(scenario).like == Like::kafka_3 ? 1 : 2};
}

bool is_idempotent(const Producer& producer) {
  return producer.idempotent && producer.acks == Acks::all && producer.retries > 0;
}

bool may_reorder(const Scenario& scenario, const Producer& producer) {
  return is_like_kafka(scenario) && !is_idempotent(producer) && producer.requests_in_flight > 1;
}

Duration longest_timeouts(const Scenario& scenario) {
  if (!is_like_kafka(scenario)) return added_timeouts(scenario);
  const KafkaSpec& spec = spec_of(scenario);
  const auto server_timeout = [&](std::string_view key) {
    return 1ms * std::min<std::int64_t>(server_number(scenario, key), 10min / 1ms);
  };

  Duration longest = server_timeout("group.consumer.session.timeout.ms");
  const auto consider = [&](const auto& clients) {
    for (const auto& client : clients) {
      const ClientTimes times = times_of(scenario, client);
      // A JoinGroup whose coordinator has gone silent waits for the whole rebalance timeout. A
      // pipeline then finds out in turn that its other three connections are silent too.
      Duration wait = std::max({times.session, times.transaction, times.rebalance});
      if constexpr (std::is_same_v<decltype(client), const Producer&>)
        wait = std::max(times.delivery, client.transactional ? times.transaction : Duration{});
      longest = std::max(longest, 4 * times.request + wait);
    }
  };

  consider(spec.producers);
  consider(spec.groups);
  consider(spec.pipelines);
  consider(spec.share_groups);
  return server_timeout("broker.session.timeout.ms") + std::min<Duration>(longest, 10min) +
         added_timeouts(scenario);
}

std::vector<reports::Row> KafkaSystem::conditions(const Scenario& scenario) const {
  if (spec_of(scenario).cluster.brokers.high == 0) return {};
  const Like like = spec_of(scenario).like;
  const std::string whose =
      like == Like::faultline
          ? "of Faultline's broker; like = \"kafka-4\" shows that of Apache Kafka"
          : fmt::format("of {}, simulated (like = \"{}\")", product_of(like), name_of(like));
  std::vector<reports::Row> rows{{"behaviour", whose, true}};
  if (has_program_brokers(scenario)) rows = {behaviour_row(spec_of(scenario).cluster.program)};
  if (scenario.real) rows = real_conditions(scenario, checks_inside_brokers);
  if (const std::optional<reports::Row> unlike = unlike_kafka_row(scenario))
    rows.push_back(*unlike);
  const std::vector<std::string> shortened = ShortenedTimeouts(scenario).list();
  if (!shortened.empty())
    rows.push_back(
        {"shortened", fmt::format("{}", fmt::join(shortened, ", ")), true,
         shortened.size() == 1
             ? ""
             : fmt::format("{} timeouts are shorter than Kafka's defaults (--verbose lists them)",
                           shortened.size())});
  return rows;
}

}  // namespace faultline::harness
