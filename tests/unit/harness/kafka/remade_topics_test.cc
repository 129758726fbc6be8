#include "harness/systems/kafka/topics/remade_topics.h"

#include "bare_run.h"
#include "catch2.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/spec/spec.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

const Uuid first = Uuid::of(0x1111111100000000, 1);
const Uuid second = Uuid::of(0x2222222200000000, 2);
const TopicPartition partition{"t", 0};

}  // namespace

TEST_CASE(
    "remade topics: each incarnation has its own name and number, and there is no number during "
    "recreation") {
  RemadeTopics topics;
  REQUIRE(topics.life("t") == 0);
  REQUIRE(topics.subject(partition, second).name == "t-0");
  topics.stands("t", first);
  const auto life = topics.life("t");
  REQUIRE(topics.subject(partition).name == "t-0");
  topics.goes("t", "admin-0");
  REQUIRE_FALSE(topics.life("t").has_value());
  REQUIRE_FALSE(topics.standing("t").has_value());
  REQUIRE(topics.unfinished("admin-0").at("t") == first);
  REQUIRE(topics.unfinished("admin-1").empty());
  topics.stands("t", second);
  REQUIRE(topics.unfinished("admin-0").empty());
  REQUIRE(topics.life("t").has_value());
  REQUIRE(topics.life("t") != life);
  REQUIRE(topics.count() == 1);
  REQUIRE(topics.subject(partition).name == "t-0 (22222222)");
  REQUIRE(topics.subject(partition, first).name == "t-0");
  REQUIRE_FALSE(topics.is_newest("t", first));
}

TEST_CASE(
    "remade topics: a record with an unknown outcome may appear in the next incarnation, but an "
    "acknowledged record may not") {
  const Scenario scenario(harness::kafka_system());
  sim::World world({});
  BareRun bare(scenario, 1, world);
  RunState& state = bare.state;
  state.remade.stands("t", first);
  const checkers::PartitionIndex old_log = state.history_partition(partition, first);
  const checkers::PartitionIndex new_log = state.history_partition(partition, second);
  REQUIRE(old_log != new_log);
  state.note_sent(old_log, 7);
  state.note_sent(old_log, 8);
  state.note_settled(8);
  state.note_read(old_log, 7);
  REQUIRE(state.recorder.history().operations.empty());
  for (int times = 0; times < 2; ++times) {
    state.note_read(new_log, 7);
    state.note_read(new_log, 8);
  }
  const checkers::LogHistory& history = state.recorder.history();
  REQUIRE(history.operations.size() == 1);
  REQUIRE(history.records.size() == 1);
  REQUIRE(history.records.front().partition == new_log);
  REQUIRE(history.records.front().value == 7);
}

TEST_CASE(
    "remade topics: a topic's state ends with its incarnation, but a consumer's position applies "
    "to all incarnations") {
  const Scenario scenario(harness::kafka_system());
  sim::World world({});
  BareRun bare(scenario, 1, world);
  RunState& state = bare.state;
  state.remade.stands("t", first);
  const checkers::PartitionIndex old_log = state.history_partition(partition);
  state.acknowledged[partition][3] = 7;
  state.deleted_below[partition] = 2;
  state.acknowledged[{"other", 0}][3] = 8;
  state.topic_goes("t", "admin-0");
  REQUIRE(state.acknowledged.size() == 1);
  REQUIRE(state.deleted_below.empty());
  state.remade.stands("t", second);
  const std::vector<checkers::LogRecord> positions = state.positions_in(partition, 5);
  REQUIRE(positions.size() == 2);
  REQUIRE(positions[0].partition == state.history_partition(partition));
  REQUIRE(positions[1].partition == old_log);
}
