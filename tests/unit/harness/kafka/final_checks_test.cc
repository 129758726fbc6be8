// Tests the final checks against real brokers. The brokers respond correctly, so the tests create
// mismatches by changing what the reader has seen.
#include "harness/systems/kafka/workloads/final_checks.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <string>
#include <vector>

#include "bare_run.h"
#include "broker/client/admin/admin.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "catch2.h"
#include "cluster_world.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

using Records = std::vector<client::ConsumerRecord>;

constexpr std::size_t sent = 6;
const TopicPartition asked_about{"t", 0};

void write(Env& env, const client::ClusterConfig& config) {
  client::Admin admin(env, config);
  const client::NewTopic topic{
      .name = asked_about.topic, .partitions = 1, .replication_factor = brokers, .configs = {}};
  REQUIRE(admin.create_topic(topic, env.clock.now() + 10s).has_value());
  client::ProducerConfig settings;
  settings.cluster = config;
  client::Producer producer(env, settings);
  for (std::size_t i = 0; i < sent; ++i) {
    client::ProducerRecord record;
    record.topic = asked_about.topic;
    record.value = Slice::copy_of(std::to_string(i));
    record.timestamp_ms = static_cast<std::int64_t>(1'000 * i);
    REQUIRE(producer.send_and_wait(record).has_value());
  }
}

Records read(Env& env, const client::ClusterConfig& config) {
  client::ConsumerConfig settings;
  settings.cluster = config;
  client::Consumer consumer(env, settings);
  consumer.assign({asked_about});
  consumer.seek(asked_about, client::Position::earliest());
  Records records;
  while (records.size() < sent) {
    auto polled = consumer.poll(1s);
    REQUIRE(polled.has_value());
    std::ranges::move(polled->records, std::back_inserter(records));
  }
  return records;
}

/// Returns the anomalies found after `mislead` has altered the records read and the harness's
/// state.
std::vector<std::string> found_after(const std::function<void(Records&, RunState&)>& mislead) {
  ClusterWorld cluster(brokers);
  Scenario scenario(harness::kafka_system());
  // The scenario numbers its brokers from 0, but this cluster numbers them from 1.
  spec_of(scenario).cluster.brokers = {brokers + 1, brokers + 1};
  BareRun bare(scenario, 1, cluster.world);
  RunState& state = bare.state;
  cluster.as_client([&](Env& env) {
    const client::ClusterConfig config = state.cluster_config("reader", 2s);
    write(env, config);
    REQUIRE(sleep_until(env.clock.now() + 1s).has_value());  // Followers learn the watermark.
    Records records = read(env, config);
    mislead(records, state);
    FinalChecks final_checks(env, state);
    while (!final_checks.ask(asked_about, records))
      REQUIRE(sleep_until(env.clock.now() + 50ms).has_value());
  });
  checkers::Verdict found;
  std::move(state.seen_inside).into(found);
  std::vector<std::string> anomalies;
  for (const checkers::Finding& finding : found.findings) anomalies.push_back(finding.anomaly);
  return anomalies;
}

using Anomalies = std::vector<std::string>;

}  // namespace

TEST_CASE("final checks: brokers that return what was read are not blamed") {
  CHECK(found_after([](Records&, RunState&) {}) == Anomalies{});
}

TEST_CASE("final checks: a record that ListOffsets cannot find by its timestamp is reported") {
  CHECK(found_after([](Records& records, RunState&) {
          records[sent / 2 - 1].timestamp_ms = records[sent / 2].timestamp_ms;
        }) == Anomalies{std::string(checkers::anomaly::wrong_time_lookup)});
}

TEST_CASE("final checks: a leader epoch that the leader has forgotten is reported") {
  CHECK(found_after([](Records& records, RunState&) { records.front().leader_epoch += 5; }) ==
        Anomalies{std::string(checkers::anomaly::wrong_epoch_end)});
}

TEST_CASE("final checks: each follower whose records differ from the leader's is reported") {
  const std::string anomaly(checkers::anomaly::wrong_follower_read);
  CHECK(found_after([](Records& records, RunState&) {
          records.back().value = Slice::copy_of("else");
        }) == Anomalies{anomaly, anomaly});
}

TEST_CASE("final checks: a log that has deleted more than was requested is reported") {
  CHECK(found_after([](Records& records, RunState&) { records.erase(records.begin()); }) ==
        Anomalies{std::string(checkers::anomaly::deleted_unasked)});
}

TEST_CASE("final checks: a deleted record that reappears is reported") {
  CHECK(found_after([](Records& records, RunState& state) {
          state.gone_below[asked_about] = records.front().offset + 1;
        }) == Anomalies{std::string(checkers::anomaly::deleted_record_returned)});
}
