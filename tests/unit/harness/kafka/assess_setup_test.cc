// Tests how a user's properties become the scenario that `faultline assess` runs.

#include "broker/config/kafka_keys.h"
#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/assess/input/setup_reader.h"
#include "harness/systems/broker/assess/model.h"
#include "harness/systems/broker/assess/runs.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/like.h"

using namespace faultline;
using namespace faultline::harness;
using assess::Scope;

namespace {

Result<assess::Setup> read_as(std::optional<Scope> role, std::string_view text,
                              const std::vector<std::string>& options = {},
                              const std::string& topic = {}) {
  assess::SetupReader reader(topic);
  const assess::SettingsFile file = TRY(assess::read_settings_file("file", text, role));
  TRY(reader.add_file("file", file, role));
  for (const std::string& option : options) TRY(reader.add_option("--set", option, std::nullopt));
  return TRY(std::move(reader).finish()).setup;
}

assess::Setup setup_with(std::optional<Scope> role, std::string_view text) {
  const Result<assess::Setup> setup = read_as(role, text);
  INFO((setup ? "" : setup.error().detail));
  REQUIRE(setup.has_value());
  return *setup;
}

KafkaSpec assessed(Scope scope, std::string_view properties) {
  return spec_of(model_of(setup_with(scope, properties)).value());
}

std::string refusal_of(Scope scope, std::string_view properties) {
  const Result<assess::Setup> setup = read_as(scope, properties);
  if (!setup) return setup.error().detail;
  const Result<Scenario> model = model_of(*setup);
  return model ? "" : model.error().detail;
}

}  // namespace

TEST_CASE(
    "assess: Java turns idempotence off where the other settings forbid it, and librdkafka has it "
    "off") {
  const auto idempotent = [](std::string_view text) {
    return is_idempotent(assessed(Scope::producer, text).producers.front());
  };
  CHECK(idempotent("client.id=a"));
  CHECK_FALSE(idempotent("acks=1"));
  CHECK_FALSE(idempotent("retries=0"));
  CHECK_THAT(refusal_of(Scope::producer, "max.in.flight.requests.per.connection=6"),
             Catch::Matchers::ContainsSubstring("Kafka 4"));
  CHECK_FALSE(idempotent("request.required.acks=-1"));
  CHECK(idempotent("request.required.acks=-1\nenable.idempotence=true"));
}

TEST_CASE("assess: librdkafka's setting names are equivalent to Java's") {
  const Producer writer =
      assessed(Scope::producer,
               "request.required.acks=1\nqueue.buffering.max.ms=20.5\nmessage.timeout.ms=9000")
          .producers.front();
  CHECK(writer.acks == Acks::leader);
  CHECK(writer.linger == 20ms);
  CHECK(writer.delivery_timeout == 9s);
  CHECK(assessed(Scope::consumer, "fetch.wait.max.ms=10").groups.front().commit ==
        CommitMode::background);
  CHECK(assessed(Scope::consumer, "enable.auto.offset.store=false").groups.front().commit ==
        std::nullopt);
}

TEST_CASE("assess: a setting is recognised however it is written") {
  const std::string text = GENERATE(
      "\xef\xbb\xbf"
      "acks=0\r\n",
      "acks: 0", "acks 0", "acks : 0 ", "password=a\\ \nacks=0", "producer.override.acks=0",
      "spring.kafka.producer.acks=0");
  CHECK(assessed(Scope::producer, text).producers.front().acks == Acks::none);
  CHECK_THAT(refusal_of(Scope::producer, "ACKS=0"),
             Catch::Matchers::ContainsSubstring("did you mean acks?"));
}

TEST_CASE(
    "assess: settings that Kafka refuses are refused, and no message quotes a value from the "
    "file") {
  CHECK(refusal_of(Scope::producer, "# a comment\nacks=hunter2") ==
        "file:2: acks: expected one of all, 1, 0. Correct the file, or add --set "
        "producer.acks=VALUE");
  CHECK_THAT(
      refusal_of(Scope::producer, "hunter2"),
      Catch::Matchers::StartsWith("file:1:") && !Catch::Matchers::ContainsSubstring("hunter2"));
  CHECK_THAT(refusal_of(Scope::producer, "acks=1\nenable.idempotence=true"),
             Catch::Matchers::ContainsSubstring("needs acks=all"));
  CHECK_THAT(refusal_of(Scope::producer, "delivery.timeout.ms=100"),
             Catch::Matchers::ContainsSubstring("request.timeout.ms"));
  CHECK_THAT(refusal_of(Scope::consumer, "session.timeout.ms=5000"),
             Catch::Matchers::ContainsSubstring("group.min.session.timeout.ms"));
  CHECK_THAT(refusal_of(Scope::topic, "replication.factor=4"),
             Catch::Matchers::ContainsSubstring("3 brokers"));
}

TEST_CASE(
    "assess: each setting without an effect is listed by its name, unless that may be a secret") {
  const assess::Setup setup =
      setup_with(Scope::broker, "ssl.key.password=hunter2\nSGVsbG8=\nnum.partitions=2");
  CHECK(ignored_names(setup, Scope::broker) ==
        std::vector<std::string>{"(other lines)", "ssl.key.password"});
  CHECK(
      ignored_names(setup_with(Scope::consumer, "group.protocol=consumer\nsession.timeout.ms=9000"),
                    Scope::consumer) == std::vector<std::string>{"session.timeout.ms"});
}

TEST_CASE("assess: min.insync.replicas and the broker count are read from each broker format") {
  const auto [text, brokers] = GENERATE(table<std::string, int>({
      {"export KAFKA_MIN_INSYNC_REPLICAS='2' # two\n", 3},
      {"KAFKA_CFG_MIN_INSYNC_REPLICAS=2\r\n", 3},
      {"{\n\t\"min.insync.replicas\": 2\n}", 3},
      {R"({"configs": [{"name": "min.insync.replicas", "value": "2"}]})", 3},
      {"kafka_min_insync_replicas: 2\n", 3},
      {"All configs for broker 1 are:\n  min.insync.replicas=2 sensitive=false "
       "synonyms={DEFAULT_CONFIG:min.insync.replicas=1}",
       3},
      {"x: &x {KAFKA_MIN_INSYNC_REPLICAS: 2}\nservices:\n  a: {image: apache/kafka, environment: "
       "{<<: *x}}\n"
       "  b: {image: apache/kafka, environment: [KAFKA_MIN_INSYNC_REPLICAS=2]}\n"
       "  c: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller}}\n"
       "  d: {image: apache/kafka, command: kafka-topics.sh, healthcheck: {retries: 0}}",
       2},
      {"apiVersion: v\nkind: Kafka\nspec: {kafka: {replicas: 9, config: {min.insync.replicas: "
       "2}}}\n---\n"
       "apiVersion: v\nkind: KafkaNodePool\nspec: {replicas: 4, roles: [broker]}\n---\n"
       "apiVersion: v\nkind: KafkaNodePool\nspec: {replicas: 3, roles: [controller]}",
       4},
      {"apiVersion: v\nkind: StatefulSet\nspec:\n  replicas: 5\n"
       "  template: {spec: {containers: [{args: [start --override min.insync.replicas=2]}]}}",
       5},
      {"controller:\n  replicaCount: 3\nbroker:\n  replicaCount: 1\nextraConfig: |\n  "
       "min.insync.replicas = 2\n",
       4},
      {"cp-kafka:\n  brokers: 6\n  configurationOverrides:\n    min.insync.replicas: 2\n", 6},
  }));
  CAPTURE(text);
  const assess::Setup setup = setup_with(Scope::broker, text);
  CHECK(setup.text(Scope::broker, "min.insync.replicas") == "2");
  CHECK(setup.brokers == brokers);
  CHECK(spec_of(model_of(setup).value()).topics.front().replication == 1);
}

TEST_CASE(
    "assess: the topic and the offsets topic get the replica count of their least replicated "
    "partition") {
  const std::string text =
      "Topic: a\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: "
      "cleanup.policy=delete,compact,flush.ms=5\n"
      "\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1\n"
      "\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1,2\tIsr: 1\n"
      "Topic: b\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n"
      "Topic: __consumer_offsets\tPartitionCount: 50\tReplicationFactor: 1\tConfigs: \n";
  CHECK_THAT(refusal_of(Scope::topic, text),
             Catch::Matchers::ContainsSubstring("a and b. Choose one with --topic"));
  const assess::Setup setup = read_as(Scope::topic, text, {}, "a").value();
  CHECK(setup.number(Scope::topic, "replication.factor") == 2);
  CHECK(setup.text(Scope::topic, "cleanup.policy") == "compact");
  CHECK(setup.text(Scope::topic, "min.insync.replicas") == std::nullopt);
  CHECK(setup.number(Scope::broker, "offsets.topic.replication.factor") == 1);
}

TEST_CASE("assess: KAFKA_ overrides KAFKA_CFG_, as in our broker and in Bitnami's image") {
  const std::string text = GENERATE(
      "KAFKA_DEFAULT_REPLICATION_FACTOR=1\nKAFKA_CFG_DEFAULT_REPLICATION_FACTOR=3\n",
      "services:\n  a: {image: bitnami/kafka, environment: [KAFKA_DEFAULT_REPLICATION_FACTOR=1, "
      "KAFKA_CFG_DEFAULT_REPLICATION_FACTOR=3]}");
  CAPTURE(text);
  CHECK(setup_with(Scope::broker, text).text(Scope::broker, "default.replication.factor") == "1");
}

TEST_CASE("assess: Spring's names, their precedence and Spring's own defaults") {
  const std::string text =
      GENERATE("spring.kafka.properties.acks=1",
               "spring.kafka.producer.properties[acks]=1\nspring.kafka.producer.acks=all",
               "SPRING_KAFKA_PRODUCER_ACKS=1",
               "spring:\n  kafka:\n    producer:\n      properties:\n        \"[acks]\": 1\n",
               "spring.cloud.stream.kafka.binder.brokers=kafka");
  CAPTURE(text);
  const assess::Setup setup = setup_with(Scope::producer, text);
  CHECK(setup.text(Scope::producer, "acks") == "1");
  CHECK(setup.text(Scope::consumer, "enable.auto.commit") == "false");
  CHECK(assessed(Scope::consumer,
                 "spring.kafka.consumer.enableAutoCommit=true\nspring.kafka.consumer.auto-commit-"
                 "interval=2S")
            .groups.front()
            .commit_every == 2s);
}

TEST_CASE("assess: a setting that a file tries to state never falls back to its default") {
  const auto [role, text, words] = GENERATE(table<Scope, std::string, std::string>({
      {Scope::broker, "min.insync.replica=2",
       "file:1: a broker has no setting 'min.insync.replica'; did you mean"},
      {Scope::broker, "KAFKA_NODE_ID=1\nKAFKA_REPLICATION_FACTOR=3",
       "file:2: a broker has no setting"},
      {Scope::broker, "node.id=1\nacks=1", "file:2: acks is a setting of a producer"},
      {Scope::broker, "\n\nmin.insync.replicas=${ISR:-2}",
       "file:3: min.insync.replicas has a placeholder"},
      {Scope::broker, "kafka:\n  min.insync.replicas: {{ isr }}\n", "placeholder"},
      {Scope::broker, "colour=red", "no setting of a broker"},
      {Scope::broker, "", "no setting of a broker"},
      {Scope::broker, "a: &a [*a]\nb:\n", "too large"},
      {Scope::broker, "services:\n  a: {image: apache/kafka, env_file: a.env}",
       "docker compose config"},
      {Scope::broker,
       "services:\n  a: {image: apache/kafka, environment: [KAFKA_CFG_MIN_INSYNC_REPLICAS=2]}",
       "does not read"},
      {Scope::broker,
       "services:\n  a: {environment: [KAFKA_MIN_INSYNC_REPLICAS=2]}\n  b: {environment: "
       "[KAFKA_MIN_INSYNC_REPLICAS=1]}",
       "file:3: min.insync.replicas has another value in line 2"},
      {Scope::topic, "replicas=1", "did you mean replication.factor?"},
      {Scope::consumer, "acks=1", "give the file with --producer"},
      {Scope::producer, "spring.kafka.producer.enable-idempotence=true",
       "belongs under `properties`"},
      {Scope::producer, "spring:\n  profiles: prod\n  kafka.producer.acks: 1\n",
       "only under a profile"},
      {Scope::producer, "spring.kafka.client-id=a\napp.producer.acks=1",
       "file:2: acks has a risky value"},
      {Scope::producer,
       "spring.kafka.producer.acks=1\n#---\nspring.profiles=a\nspring.kafka.producer.acks=all",
       "acks"},
      {Scope::broker, "ENV KAFKA_NODE_ID=1\nENV KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE true",
       "file:2: unclean"},
      {Scope::broker,
       "services:\n  a: {image: apache/kafka, environment: [KAFKA_MIN_INSYNC_REPLICAS]}",
       "placeholder"},
      {Scope::producer, "client.id=a\nshop.acks=1", "prefix that is not understood"},
  }));
  CAPTURE(text);
  CHECK_THAT(refusal_of(role, text), Catch::Matchers::ContainsSubstring(words));
}

TEST_CASE("assess: one replica is found in a file of any role") {
  const std::string text =
      GENERATE("broker.id=1", "topic.replication.factor=1", "KAFKA_CREATE_TOPICS=a:3:1",
               "services:\n  a: {image: apache/kafka, command: kafka-topics --create --topic a "
               "--replication-factor 1}");
  CAPTURE(text);
  CHECK(spec_of(model_of(setup_with(std::nullopt, text)).value()).topics.front().replication == 1);
}

TEST_CASE("assess: the files of Quarkus and of .NET get the defaults of their libraries") {
  CHECK(assessed(Scope::producer, "kafka.bootstrap.servers=a\nmp.messaging.outgoing.b.topic=c")
            .producers[0]
            .acks == Acks::leader);
  CHECK(assessed(Scope::consumer,
                 R"({"Consumer": {"BootstrapServers": "a", "AutoOffsetReset": "earliest"}})")
            .groups[0]
            .commit == CommitMode::background);
}

TEST_CASE("assess: an option supplies a value that a file leaves open") {
  CHECK(
      read_as(Scope::producer, "acks=${ACKS}", {"acks=1"}).value().text(Scope::producer, "acks") ==
      "1");
  CHECK(
      read_as(Scope::broker, "min.insync.replica=2", {"broker.min.insync.replicas=2"}).has_value());
}

TEST_CASE("assess: no Kafka setting name looks like a misspelling of another") {
  for (const std::string_view name : all_broker_keys())
    CHECK(assess::find_near_miss(Scope::broker, name) == nullptr);
  for (const char* name :
       {"metadata.max.idle.ms", "client.rack", "max.block.ms", "retry.backoff.max.ms"})
    CHECK(assess::find_near_miss(Scope::producer, name) == nullptr);
}

TEST_CASE(
    "assess: each standard fault hits six brokers in three racks, and its scenario can be written "
    "and read") {
  const assess::Setup setup{
      .like = GENERATE(Like::kafka_4, Like::faultline), .brokers = 6, .racks = 3};
  for (const assess::StandardFault& fault : assess::standard_faults()) {
    CAPTURE(fault.name);
    const Scenario scenario = scenario_of(assess::PlannedRun{setup, &fault, 1}).value();
    const ReadScenario again = read_scenario(kafka_system(), write_scenario(scenario), "assess");
    CHECK(again.problems.empty());
    CHECK(again.scenario == scenario);
  }
}
