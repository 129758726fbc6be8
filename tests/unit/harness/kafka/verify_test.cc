// Tests the workload of `faultline verify` on simulated brokers.
#include <functional>

#include "catch2.h"
#include "checkers/log/check_log.h"
#include "cluster_world.h"
#include "harness/systems/kafka/clients/final_reader.h"
#include "harness/systems/kafka/verify/outages.h"
#include "harness/systems/kafka/verify/verification.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

struct Verified {
  checkers::Verdict verdict;
  verify::FinalRead final_read;
  std::vector<verify::Outage> outages;
  std::size_t left = 0;
  bool have_groups_caught_up = false;
};

verify::Plan plan_to_verify() {
  verify::Plan plan{.name = "v", .records_per_second = 30, .wait_max = 20s};
  for (std::int32_t id = 1; id <= brokers; ++id)
    plan.cluster.bootstrap.push_back(ClusterWorld::address(id));
  plan.cluster.connection.request_timeout = 2s;
  return plan;
}

/// Runs a verification whose load lasts until `drill` returns.
Verified verified_during(const verify::Plan& plan,
                         const std::function<void(ClusterWorld&)>& drill) {
  ClusterWorld cluster(brokers);
  Verified verified;
  bool started = false;
  bool over = false;
  const sim::NodeId node = cluster.world.add_node("verify", {}, [&](Env& env) {
    verify::Verification verification(env, plan);
    verify::Recording& recording = verification.recording();
    REQUIRE(verification.connect().has_value());
    REQUIRE(verification.create_topics().has_value());
    REQUIRE(verification.start().has_value());
    started = true;
    while (!over && recording.sleep(10ms)) continue;
    const Time load_end = recording.now();
    verified.have_groups_caught_up = verification.let_groups_catch_up().has_value();
    verification.stop();
    verified.final_read = verification.read_to_end();
    verified.left = verification.remove().size();
    checkers::LogPromises promises = checkers::LogPromises::idempotent();
    promises.require_final_reads = true;
    promises.at_least_once_groups = {plan.reading_group()};
    promises.exactly_once_groups = {plan.copying_group()};
    if (plan.group_protocol == client::GroupProtocol::consumer)
      promises.member_epoch_groups = {plan.reading_group(), plan.copying_group()};
    verified.verdict = checkers::check_run_log(recording.recorder.history(), promises);
    verified.outages = verify::write_outages(recording.recorder.history(), load_end, 1s);
  });
  cluster.run_until([&] { return started; }, 1min);
  drill(cluster);
  over = true;
  cluster.run_until([&] { return !cluster.world.is_running(node); }, 5min);
  return verified;
}

}  // namespace

TEST_CASE(
    "verify: groups and transactions of each protocol lose nothing while one broker after the "
    "other loses power") {
  using enum client::GroupProtocol;
  verify::Plan plan = plan_to_verify();
  plan.groups = plan.transactions = true;
  plan.group_protocol = GENERATE(classic, cooperative, consumer);
  const Verified verified = verified_during(plan, [](ClusterWorld& cluster) {
    for (std::int32_t id = 1; id <= brokers; ++id) {
      cluster.crash(id);
      cluster.world.run_for(3s);
      cluster.start(id);
      cluster.world.run_for(5s);
    }
  });
  CHECK(verified.verdict.outcome == checkers::Verdict::Outcome::valid);
  CHECK_FALSE(verified.verdict.impact.any());
  CHECK(verified.verdict.impact.by_groups.records > 100);
  CHECK(verified.have_groups_caught_up);
  CHECK(verified.verdict.impact.by_groups.unknown == 0);
  CHECK(verified.final_read.unread.empty());
  CHECK_FALSE(verified.outages.empty());
  CHECK(verified.left == 0);
}

TEST_CASE("verify: a cluster without faults has no outage") {
  const Verified verified =
      verified_during(plan_to_verify(), [](ClusterWorld& cluster) { cluster.world.run_for(3s); });
  CHECK(verified.verdict.counts.empty());
  CHECK(verified.outages.empty());
}

TEST_CASE(
    "verify: if the cluster stays down, the outage has no end, there is no final read, and the "
    "topic remains") {
  const Verified verified = verified_during(plan_to_verify(), [](ClusterWorld& cluster) {
    for (std::int32_t id = 1; id <= brokers; ++id) cluster.crash(id);
    cluster.world.run_for(3s);
  });
  CHECK(verified.verdict.outcome == checkers::Verdict::Outcome::unknown);
  CHECK(verified.final_read.unread.size() == 3);
  REQUIRE(verified.outages.size() == 1);
  CHECK_FALSE(verified.outages.front().ended);
  CHECK(verified.left == 1);
}

TEST_CASE("verify: an existing topic of the same name is neither used nor removed") {
  ClusterWorld cluster(brokers);
  cluster.as_client([](Env& env) {
    const verify::Plan plan = plan_to_verify();
    client::Admin admin(env, plan.cluster, "owner");
    REQUIRE(admin.create_topic({plan.name, 1, 1, {}}, env.clock.now() + 10s).has_value());
    verify::Verification verification(env, plan);
    REQUIRE(verification.connect().has_value());
    CHECK_FALSE(verification.create_topics().has_value());
    CHECK(verification.made().empty());
  });
}

TEST_CASE("verify: a final read that has failed does not excuse what the next one lacks") {
  ClusterWorld cluster(brokers);
  cluster.as_client([](Env& env) {
    verify::Verification verification(env, plan_to_verify());
    REQUIRE(verification.connect().has_value());
    REQUIRE(verification.create_topics().has_value());

    struct FailsOnce : FinalReader {
      using FinalReader::FinalReader;
      client::ClientResult<> on_end_reached(const TopicPartition&) override {
        return std::exchange(has_failed, true) ? client::ClientResult<>() : Error(Errc::closed);
      }
      bool has_failed = false;
    };
    std::string error;
    FailsOnce reader(env, verification.recording(), "final-reader", 1,
                     verification.recording().cluster_config(
                         "final-reader", verification.recording().own_timeout()),
                     error);
    const auto& operations = verification.recording().recorder.history().operations;
    REQUIRE(reader.write({"v", 0}));
    REQUIRE_FALSE(reader.read({"v", 0}));
    const std::int32_t failed = operations.back().process;
    REQUIRE(reader.read({"v", 0}));
    CHECK(operations.back().process != failed);
  });
}

TEST_CASE("verify: the final read does not wait between partitions") {
  ClusterWorld cluster(brokers);
  cluster.as_client([](Env& env) {
    verify::Plan plan = plan_to_verify();
    plan.partitions = 30;
    verify::Verification verification(env, plan);
    REQUIRE(verification.connect().has_value());
    REQUIRE(verification.create_topics().has_value());
    REQUIRE(verification.start().has_value());
    verification.stop();
    const Time began = env.clock.now();
    CHECK(verification.read_to_end().unread.empty());
    CHECK(env.clock.now() - began < 2s);
  });
}
