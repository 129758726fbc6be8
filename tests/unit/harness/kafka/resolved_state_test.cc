// The values that a run keeps in place of a search must equal the result of that search.
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/history.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/topics/topic_table.h"
#include "harness/systems/kafka/workloads/recent_work.h"

namespace faultline::harness {
namespace {

Scenario with_changing_topics() {
  const ReadScenario read = read_scenario(kafka_system(), R"(duration = "3s"
producer = [{ name = "w" }]
[cluster]
brokers = 3
config = { "log.retention.minutes" = 2, "min.insync.replicas" = 2 }
[[topic]]
name = "plain"
partitions = 2
[[topic]]
name = "altered"
config = { "retention.ms" = 9000 }
[[action]]
at = "1s"
do = "alter_config"
topic = "altered"
config = { "retention.ms" = 4000, "min.insync.replicas" = 1, "flush.messages" = 5 })",
                                          "topics", {});
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "topics"));
  REQUIRE(read.problems.empty());
  return read.scenario;
}

TEST_CASE("topic table: a topic promises only what all values of its settings promise") {
  const Scenario scenario = with_changing_topics();
  const TopicTable topics(scenario);

  CHECK(topics["plain"].syncs);
  CHECK(topics["plain"].min_insync_replicas == 2);
  CHECK(topics["plain"].retention_age == Duration(2min));
  CHECK_FALSE(topics["altered"].syncs);
  CHECK(topics["altered"].min_insync_replicas == 1);
  CHECK(topics["altered"].retention_age == Duration(4s));
  CHECK(topics.partitions_of({"altered", "plain"}) ==
        std::vector<TopicPartition>{{"plain", 0}, {"plain", 1}, {"altered", 0}});
}

TEST_CASE("topic table: a topic is resolved again when a client makes or changes it") {
  const Scenario scenario = with_changing_topics();
  TopicTable topics(scenario);
  const ResolvedTopic& made = topics["made"];
  CHECK(made.syncs);
  CHECK_FALSE(made.allows_unclean_election);

  topics.note_made("made", {{"unclean.leader.election.enable", "true"}, {"retention.bytes", "7"}});
  CHECK(made.may_lose_committed);
  CHECK(made.retention_bytes == 7);

  topics.note_made("made", {{"flush.messages", "1"}});
  CHECK_FALSE(made.syncs);
  CHECK_FALSE(made.allows_unclean_election);
  CHECK_FALSE(made.retention_bytes.has_value());
}

TEST_CASE("topic table: each setting of a topic that a client has made replaces the brokers'") {
  const Scenario scenario = with_changing_topics();
  TopicTable topics(scenario);
  topics.note_made("made", {{"cleanup.policy", "compact"},
                            {"min.insync.replicas", "1"},
                            {"message.timestamp.type", "LogAppendTime"},
                            {"max.message.bytes", "700"},
                            {"segment.bytes", "500"}});
  const ResolvedTopic& made = topics["made"];
  CHECK(made.compacts);
  CHECK(made.min_insync_replicas == 1);
  CHECK(made.has_append_time);
  CHECK_FALSE(made.has_create_time);
  CHECK(made.message_limit == 700);
  CHECK(made.batch_limit == 500);
}

TEST_CASE("topic table: a topic still counts as compacted after a client has changed its policy") {
  const Scenario scenario = with_changing_topics();
  TopicTable topics(scenario);
  topics.note_made("made", {{"cleanup.policy", "delete"}});
  CHECK_FALSE(topics["made"].compacts);
  topics.note_made("made", {{"cleanup.policy", "compact"}});
  topics.note_made("made", {{"cleanup.policy", "delete"}});
  topics.resolve_again();
  CHECK(topics["made"].compacts);
}

TEST_CASE("topic table: a fault that takes the position of a removed one is noticed") {
  Scenario scenario = with_changing_topics();
  const TopicTable topics(scenario);
  FaultSpec& fault = scenario.faults.emplace_back();
  fault.id = "first";
  fault.kind = FaultKind::kill;
  CHECK_FALSE(topics["plain"].may_lose_committed);

  fault.id = "second";
  fault.kind = FaultKind::lying_flush;
  CHECK(topics["plain"].may_lose_committed);
}

TEST_CASE("recent work: after each step it knows what a search of the whole history finds") {
  using checkers::Outcome;
  int with_writes = 0;
  constexpr int seeds = 200;
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStream random(static_cast<std::uint64_t>(seed));
    checkers::HistoryRecorder recorder;
    const checkers::LogHistory& history = recorder.history();
    const checkers::LogRecord record{recorder.partition(TopicPartition{"t", 0}), 0, 1};
    std::vector<checkers::OperationId> open;
    Time now{};
    const auto step = [&] {
      now += random.chance({1, 2}) ? 1ms : 0ms;
      if (open.empty() || random.chance({1, 2})) {
        if (random.chance({1, 3}))
          return open.push_back(recorder.invoke_send(0, now, std::span(&record, 1)));
        open.push_back(recorder.invoke_positioning(checkers::OperationKind::commit, 0, now,
                                                   std::span(&record, 1)));
        return recorder.set_group(open.back(), "g" + std::to_string(random.below(3)));
      }
      const auto ended = open.begin() + random.between(std::int64_t{0}, std::ssize(open) - 1);
      const Outcome outcome = random.chance({1, 2}) ? Outcome::ok : Outcome::indefinite;
      if (history.operations[ended->value()].kind == checkers::OperationKind::send) {
        recorder.complete_send(*ended, now, outcome, {});
      } else {
        recorder.complete(*ended, now, outcome);
      }
      open.erase(ended);
    };

    for (int i = 0; i < 10; ++i) step();
    const Time since = now;
    RecentWork work(history, since);
    for (int i = 0; i < 20; ++i) {
      step();
      work.update();
      bool has_written = false;
      std::set<std::uint32_t> groups;
      for (const checkers::LogOperation& one : history.operations) {
        if (one.invoked < since || one.told() != Outcome::ok) continue;
        has_written |= one.kind == checkers::OperationKind::send;
        if (one.kind == checkers::OperationKind::commit)
          groups.insert(history.details_of(one).group);
      }
      INFO("seed " << seed << ", step " << i);
      REQUIRE(work.has_written() == has_written);
      REQUIRE(work.committing_groups() == groups.size());
    }
    with_writes += work.has_written() ? 1 : 0;
  }
  CHECK(with_writes > seeds / 4);
  CHECK(with_writes < seeds);
}

}  // namespace
}  // namespace faultline::harness
