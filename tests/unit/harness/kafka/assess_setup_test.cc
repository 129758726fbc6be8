// From a user's properties to the scenario that `faultline assess` runs.
#include <catch2/catch.hpp>

#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/assess/model.h"
#include "harness/systems/kafka/assess/remedies.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/system.h"

using namespace faultline;
using namespace faultline::harness;
using assess::Scope;

namespace {

assess::Setup setup_with(Scope scope, std::string_view properties) {
  assess::Setup setup;
  REQUIRE(add_properties(setup, scope, "file", properties).has_value());
  return setup;
}

KafkaSpec assessed(Scope scope, std::string_view properties) { return spec_of(model_of(setup_with(scope, properties)).value()); }

std::string refusal_of(Scope scope, std::string_view properties) {
  assess::Setup setup;
  const Result<> read = add_properties(setup, scope, "file", properties);
  if (!read) return read.error().detail;
  const Result<Scenario> model = model_of(setup);
  return model ? "" : model.error().detail;
}

}  // namespace

TEST_CASE("assess: Java turns idempotence off where the other settings forbid it, and librdkafka has it off") {
  const auto idempotent = [](std::string_view text) { return is_idempotent(assessed(Scope::producer, text).producers.front()); };
  CHECK(idempotent(""));
  CHECK_FALSE(idempotent("acks=1"));
  CHECK_FALSE(idempotent("retries=0"));
  CHECK_THAT(refusal_of(Scope::producer, "max.in.flight.requests.per.connection=6"), Catch::Contains("Kafka 4"));
  CHECK_FALSE(idempotent("request.required.acks=-1"));
  CHECK(idempotent("request.required.acks=-1\nenable.idempotence=true"));
}

TEST_CASE("assess: librdkafka's names mean what Java's do") {
  const Producer writer =
      assessed(Scope::producer, "request.required.acks=1\nqueue.buffering.max.ms=20.5\nmessage.timeout.ms=9000")
          .producers.front();
  CHECK(writer.acks == Acks::leader);
  CHECK(writer.linger == 20ms);
  CHECK(writer.delivery_timeout == 9s);
  CHECK(assessed(Scope::consumer, "fetch.wait.max.ms=10").groups.front().commit == CommitMode::background);
  CHECK(assessed(Scope::consumer, "enable.auto.offset.store=false").groups.front().commit == std::nullopt);
}

TEST_CASE("assess: no way to write a setting lets it pass unseen") {
  const std::string text = GENERATE(
      "\xef\xbb\xbf"
      "acks=0\r\n",
      "acks: 0", "acks 0", "acks : 0 ", "password=a\\ \nacks=0", "producer.override.acks=0", "spring.kafka.producer.acks=0");
  CHECK(assessed(Scope::producer, text).producers.front().acks == Acks::none);
  CHECK_THAT(refusal_of(Scope::producer, "ACKS=0"), Catch::Contains("small letters"));
}

TEST_CASE("assess: what Kafka would refuse is refused, and no message has a value of the file") {
  CHECK(refusal_of(Scope::producer, "# a comment\nacks=hunter2") == "file:2: acks: expected one of all, 1, 0");
  CHECK_THAT(refusal_of(Scope::producer, "hunter2"), Catch::StartsWith("file:1:") && !Catch::Contains("hunter2"));
  CHECK_THAT(refusal_of(Scope::producer, "acks=1\nenable.idempotence=true"), Catch::Contains("needs acks=all"));
  CHECK_THAT(refusal_of(Scope::producer, "delivery.timeout.ms=100"), Catch::Contains("request.timeout.ms"));
  CHECK_THAT(refusal_of(Scope::consumer, "session.timeout.ms=5000"), Catch::Contains("group.min.session.timeout.ms"));
  CHECK_THAT(refusal_of(Scope::topic, "replication.factor=4"), Catch::Contains("3 brokers"));
}

TEST_CASE("assess: each setting without an effect is listed, and a misspelt one with the name that was meant") {
  const assess::Setup setup =
      setup_with(Scope::broker, "min.insync.replica=2\nssl.key.password=hunter2\nSGVsbG8=\nnum.partitions=2");
  CHECK(not_modelled(setup, Scope::broker) == std::vector<std::string>{"(lines that are no settings)",
                                                                       "min.insync.replica (min.insync.replicas?)",
                                                                       "ssl.key.password"});
  CHECK(not_modelled(setup_with(Scope::consumer, "group.protocol=consumer\nsession.timeout.ms=9000"), Scope::consumer) ==
        std::vector<std::string>{"session.timeout.ms"});
}

TEST_CASE("assess: each standard fault strikes six brokers in three racks, and its scenario can be written and read") {
  const assess::Setup setup{.like = GENERATE(Like::kafka_4, Like::faultline), .brokers = 6, .racks = 3};
  for (const assess::StandardFault& fault : assess::standard_faults()) {
    CAPTURE(fault.name);
    const Scenario scenario = scenario_of(assess::PlannedRun{setup, &fault, 1}).value();
    const ReadScenario again = read_scenario(kafka_system(), write_scenario(scenario), "assess");
    CHECK(again.problems.empty());
    CHECK(again.scenario == scenario);
  }
}
