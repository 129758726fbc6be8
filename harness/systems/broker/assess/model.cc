#include "harness/systems/broker/assess/model.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/config/broker_config.h"
#include "harness/faults/words.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness::assess {
namespace {

using enum Scope;

// The defaults of librdkafka that differ from Java's.
constexpr Duration librdkafka_socket_timeout = 60s;
constexpr Duration librdkafka_message_timeout = 300s;
constexpr std::int64_t librdkafka_in_flight = 1'000'000;

constexpr std::int64_t idempotent_in_flight_max = 5;

Error contradiction(std::string what) { return {Errc::invalid_argument, std::move(what)}; }

std::optional<Duration> time_in(const Setup& setup, Scope scope, std::string_view name) {
  const std::optional<std::int64_t> count = setup.number(scope, name);
  return count ? std::optional<Duration>(std::chrono::milliseconds(*count)) : std::nullopt;
}

std::optional<Duration> request_timeout_of(const Setup& setup, Scope client) {
  if (!setup.librdkafka.contains(client)) return time_in(setup, client, "request.timeout.ms");
  return time_in(setup, client, "socket.timeout.ms").value_or(librdkafka_socket_timeout);
}

// Returns 0 if no setting says how many replicas the topic has.
std::int64_t stated_replication(const Setup& setup) {
  const std::int64_t of_brokers = setup.number(broker, "default.replication.factor")
                                      .value_or(setup.has_broker_settings ? 1 : 0);
  return setup.number(topic, "replication.factor").value_or(std::max<std::int64_t>(of_brokers, 0));
}

std::int64_t partitions_of(const Setup& setup) {
  const std::int64_t unstated = setup.has_broker_settings ? 1 : setup.brokers;
  return setup.number(topic, "partitions")
      .value_or(setup.number(broker, "num.partitions").value_or(unstated));
}

Result<> add_cluster(const Setup& setup, KafkaSpec& spec) {
  const std::int64_t brokers = std::min(setup.brokers, most_simulated);
  if (setup.racks > setup.brokers) return contradiction("there are more racks than brokers");
  if (stated_replication(setup) > brokers)
    return contradiction(fmt::format("the topic has {} replicas, and there are {} brokers",
                                     stated_replication(setup), brokers));

  const bool is_dedicated = setup.text(broker, "process.roles") != "broker,controller";
  const std::int64_t racks = std::min(setup.racks, brokers);
  spec.cluster.brokers = {brokers, brokers};
  spec.cluster.racks = {racks, racks};
  const std::int64_t voters = std::min<std::int64_t>(setup.controllers, is_dedicated ? 5 : brokers);
  spec.cluster.voters = {voters, voters};
  spec.cluster.dedicated_controllers = {is_dedicated, is_dedicated};

  const std::int64_t partitions = std::min(partitions_of(setup), most_simulated);
  Topic& orders = spec.topics.emplace_back(
      Topic{topic_name, {partitions, partitions}, stated_replication(setup), {}});
  for (const auto& [key, value] : setup.values) {
    const auto is_used_above = key.name == "process.roles" || key.name.ends_with("partitions") ||
                               key.name == "replication.factor" ||
                               key.name == "default.replication.factor";
    // risks.h warns about a replication factor that exceeds the number of brokers.
    const bool is_moot =
        key.name == "offsets.topic.replication.factor" && std::stoll(value) > brokers;
    if (is_used_above || is_moot || !is_simulated(key) || key.name == "controlled.shutdown.enable")
      continue;
    if (key.scope == broker) spec.cluster.config[key.name] = {value};
    if (key.scope == topic) orders.config[key.name] = {value};
  }

  // Without controlled shutdown, a broker closes its logs cleanly but does not hand its partitions
  // over first.
  if (setup.text(broker, "controlled.shutdown.enable") == "false")
    spec.cluster.config["controlled.shutdown.max.wait.ms"] = {"0"};
  return {};
}

Result<Producer> producer_of(const Setup& setup) {
  const bool is_librdkafka = setup.librdkafka.contains(producer);
  Producer writer{
      .name = "writer", .topics = {}, .every = {20ms, 80ms}, .batch = {1, 2}, .in_flight = 1000};
  const std::string acks = setup.text(producer, "acks").value_or("all");
  writer.acks = Acks::none;
  if (acks == "all") writer.acks = Acks::all;
  if (acks == "1") writer.acks = Acks::leader;

  writer.retries = setup.number(producer, "retries").value_or(writer.retries);
  writer.codecs = {*named<Codec>(setup.text(producer, "compression.type").value_or("none"))};
  writer.linger = time_in(setup, producer, "linger.ms");
  writer.request_timeout = request_timeout_of(setup, producer);
  writer.metadata_max_age = time_in(setup, producer, "metadata.max.age.ms");
  writer.delivery_timeout = time_in(setup, producer, "delivery.timeout.ms");

  if (is_librdkafka) {
    // For librdkafka, 0 means no timeout. librdkafka also ends a request when the request's records
    // expire.
    if (writer.delivery_timeout == 0s)
      writer.delivery_timeout = std::chrono::milliseconds(INT32_MAX);
    writer.delivery_timeout = writer.delivery_timeout.value_or(librdkafka_message_timeout);
    writer.request_timeout = std::min(*writer.request_timeout, *writer.delivery_timeout);
  }

  // The Java client turns idempotence off if the other settings do not allow it. In librdkafka,
  // idempotence is off by default.
  const std::optional<std::int64_t> in_flight =
      setup.number(producer, "max.in.flight.requests.per.connection");
  const bool may_be_idempotent =
      writer.acks == Acks::all && writer.retries > 0 && in_flight <= idempotent_in_flight_max;
  const std::optional<std::string> idempotence = setup.text(producer, "enable.idempotence");
  if (idempotence == "true" && !may_be_idempotent)
    return contradiction(
        "enable.idempotence=true needs acks=all, retries above 0, and at most 5 requests in "
        "flight");

  const bool only_in_flight_forbids =
      !may_be_idempotent && writer.acks == Acks::all && writer.retries > 0;
  if (!idempotence && only_in_flight_forbids && !is_librdkafka && setup.like != Like::kafka_3)
    return contradiction(
        "with more than 5 requests in flight, the producer of Kafka 4 needs "
        "enable.idempotence=false");

  writer.idempotent = idempotence ? idempotence == "true" : may_be_idempotent && !is_librdkafka;
  const std::int64_t usual_in_flight =
      is_librdkafka && !writer.idempotent ? librdkafka_in_flight : writer.requests_in_flight;
  writer.requests_in_flight = std::min(in_flight.value_or(usual_in_flight), librdkafka_in_flight);
  return writer;
}

Group group_of(const Setup& setup) {
  Group group;
  group.name = group_name;
  group.count = 2;
  group.every = {1ms, 5ms};
  group.work = setup.work;
  if (setup.librdkafka.contains(consumer)) group.library = ClientLibrary::librdkafka;

  group.batch =
      std::min<std::int64_t>(setup.number(consumer, "max.poll.records").value_or(500), 10'000);
  group.is_static = setup.text(consumer, "group.instance.id").has_value();
  group.request_timeout = request_timeout_of(setup, consumer);
  group.metadata_max_age = time_in(setup, consumer, "metadata.max.age.ms");
  group.max_poll_interval = time_in(setup, consumer, "max.poll.interval.ms");
  if (setup.text(consumer, "auto.offset.reset") == "earliest") group.reset = StartAt::earliest;

  if (setup.text(consumer, "group.protocol") == "consumer") {
    group.protocols = {GroupProtocol::consumer};
  } else {
    if (setup.text(consumer, "partition.assignment.strategy") == "cooperative")
      group.protocols = {GroupProtocol::cooperative};
    group.session_timeout = time_in(setup, consumer, "session.timeout.ms");
    group.heartbeat = time_in(setup, consumer, "heartbeat.interval.ms");
  }

  if (setup.text(consumer, "enable.auto.commit") == "false") {
    group.commit = setup.commits_first ? CommitMode::before : CommitMode::after;
  } else {
    const bool stores_early = setup.librdkafka.contains(consumer) &&
                              setup.text(consumer, "enable.auto.offset.store") != "false";
    if (stores_early) group.commit = CommitMode::background;
    group.commit_every = time_in(setup, consumer, "auto.commit.interval.ms");
  }
  return group;
}

// Replaces the shortened timeouts of Faultline's simulation profile with realistic ones: the
// broker's defaults for the cluster, and Java's defaults for the clients.
void state_real_timeouts(Scenario& model) {
  Scenario java = model;
  spec_of(java).like = Like::kafka_4;
  KafkaSpec& spec = spec_of(model);
  for (const auto& [key, value] : server_defaults(model)) {
    spec.cluster.config.try_emplace(
        std::string(key),
        broker_config_table().get(BrokerConfig(), *broker_config_table().find(key)));
  }

  Producer& writer = spec.producers.front();
  const ClientTimes sending = times_of(java, writer);
  writer.request_timeout = sending.request;
  writer.delivery_timeout = std::max(sending.delivery, sending.request + sending.linger);
  writer.linger = sending.linger;

  Group& group = spec.groups.front();
  const ClientTimes reading = times_of(java, group);
  group.commit = commit_mode_of(java, group);
  group.commit_every = reading.commit_every;
  group.reset = reset_of(java, group);
  group.request_timeout = reading.request;
  group.max_poll_interval = reading.max_poll;
  model.liveness_bound = catch_up_bound(java);
  if (group.protocols.front() == GroupProtocol::consumer) return;
  group.session_timeout = reading.session;
  group.heartbeat = reading.heartbeat;
}

Result<> check_times(const Setup& setup, const Scenario& model) {
  const Producer& writer = spec_of(model).producers.front();
  const ClientTimes sending = times_of(model, writer);
  if (writer.delivery_timeout && sending.delivery < sending.request + sending.linger &&
      !setup.librdkafka.contains(producer))
    return contradiction("delivery.timeout.ms must be at least linger.ms + request.timeout.ms");

  const ClientTimes reading = times_of(model, spec_of(model).groups.front());
  if (reading.heartbeat >= reading.session)
    return contradiction("heartbeat.interval.ms must be less than session.timeout.ms");
  if (setup.work.low >= reading.max_poll)
    return contradiction(
        "--work is longer than max.poll.interval.ms: each consumer leaves its group before it can "
        "commit");

  const Duration shortest = time_in(setup, broker, "group.min.session.timeout.ms").value_or(6s);
  const Duration longest = time_in(setup, broker, "group.max.session.timeout.ms").value_or(30min);
  if (spec_of(model).groups.front().protocols.front() == GroupProtocol::consumer) return {};
  if (reading.session < shortest || reading.session > longest)
    return contradiction(
        "session.timeout.ms must lie between group.min.session.timeout.ms and "
        "group.max.session.timeout.ms");
  return {};
}

std::string commit_text(const Scenario& model, const Group& group) {
  const std::string every = in_seconds(times_of(model, group).commit_every);
  switch (commit_mode_of(model, group)) {
    case CommitMode::after: return "commits each poll after processing it";
    case CommitMode::before: return "commits each poll before processing it";
    case CommitMode::automatic: return "auto-commit of what it has processed, every " + every;
    case CommitMode::background: return "auto-commit of what it has polled, every " + every;
  }
  return {};
}

}  // namespace

Result<Scenario> model_of(const Setup& setup) {
  Scenario model(kafka_system());
  model.name = "assess";
  KafkaSpec& spec = spec_of(model);
  spec.like = setup.like;
  TRY(add_cluster(setup, spec));
  spec.producers.push_back(TRY(producer_of(setup)));
  spec.groups.push_back(group_of(setup));
  if (setup.like == Like::faultline) state_real_timeouts(model);

  TRY(check_times(setup, model));
  const std::vector<Problem> problems = problems_of(model);
  if (!problems.empty()) return contradiction(problems.front().message);
  return model;
}

std::vector<reports::Row> model_rows(const Setup& setup, const Scenario& model) {
  const KafkaSpec& spec = spec_of(model);
  const Topic& orders = spec.topics.front();
  const Producer& writer = spec.producers.front();
  const Group& group = spec.groups.front();

  const auto library = [&](Scope client) {
    if (setup.librdkafka.contains(client)) return "librdkafka's defaults";
    return setup.like == Like::faultline ? "Faultline's client with Java's defaults" : "Java";
  };
  const auto of = [](std::int64_t simulated, std::int64_t real, std::string_view noun) {
    return counted(simulated, noun) + (real > simulated ? fmt::format(" instead of {}", real) : "");
  };
  const auto row_of = [](Scope scope, std::string text) {
    return reports::Row{std::string(to_string(scope)), std::move(text)};
  };

  return {row_of(broker,
                 fmt::format(
                     "{}, {}, {}", of(spec.cluster.brokers.high, setup.brokers, "broker"),
                     setup.racks == 0 ? "no broker.rack" : counted(spec.cluster.racks.high, "rack"),
                     counted(std::ssize(voter_names(model)), spec.cluster.dedicated_controllers.high
                                                                 ? "dedicated controller"
                                                                 : "controller"))),
          row_of(topic,
                 fmt::format("{}, replication.factor={}, min.insync.replicas={}, {}",
                             of(orders.partitions.high, partitions_of(setup), "partition"),
                             replication_of(model, orders), min_insync_replicas(model, topic_name),
                             syncs(model, topic_name) ? "fsync before each acknowledgement"
                                                      : "no fsync before an acknowledgement")),
          row_of(producer,
                 fmt::format("{}, acks={}, enable.idempotence={}", library(producer),
                             setup.text(producer, "acks").value_or("all"), is_idempotent(writer))),
          row_of(consumer,
                 fmt::format("{}, 2 members, {}, auto.offset.reset={}", library(consumer),
                             commit_text(model, group),
                             reset_of(model, group) == StartAt::earliest ? "earliest" : "latest"))};
}

std::vector<std::string> assumptions_of(const Setup& setup) {
  if (setup.text(topic, "replication.factor") ||
      setup.number(broker, "default.replication.factor") > 0)
    return {};
  if (stated_replication(setup) == 1)
    return {
        "the topic has one replica, which is Kafka's default. If it was created with more, give "
        "--replication-factor"};
  if (setup.brokers == 1) return {};
  return {fmt::format(
      "the topic has {} replicas. An auto-created topic has one: --replication-factor 1",
      std::min<std::int64_t>(setup.brokers, 3))};
}

}  // namespace faultline::harness::assess
