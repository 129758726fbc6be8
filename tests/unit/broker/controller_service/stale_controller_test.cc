// Tests isolated or paused controllers that have not noticed that they were replaced.
#include <algorithm>
#include <deque>
#include <optional>

#include "broker/catalog/bugs.h"
#include "cluster.h"

namespace faultline::control::testing {
namespace {

Cluster three_controllers(int brokers) {
  return Cluster({.controllers = 3, .brokers = brokers, .controller = controller_config()});
}

/// With the KAFKA-14154 bug enabled, a controller responds from its own possibly stale state, and
/// brokers keep asking their previous controller.
ArmedBugs armed_if(bool wrong) {
  return ArmedBugs(wrong ? std::vector{&bugs::kafka_14154} : std::vector<const Bug*>());
}

bool has_successor(Cluster& cluster, const Cluster::Process& old) {
  return std::ranges::any_of(cluster.processes(), [&](const Cluster::Process& process) {
    return process.controls && &process != &old && process.service->active();
  });
}

/// Sends a controller a series of requests that produce no records, without waiting for responses.
class Questions {
 public:
  explicit Questions(Cluster::Process& controller) : controller_(controller) {
    protocol::CreateTopicsRequest create;
    create.topics.push_back({"a", 1, 1, {}, {}});
    ask(create);  // The topic already exists.
    create.topics.front().name = "b";
    create.validate_only = true;
    ask(create);
    ask(protocol::UnregisterBrokerRequest{99});
    ask(protocol::ListPartitionReassignmentsRequest{});
    protocol::DescribeQuorumRequest describe;
    describe.topics = {{"__cluster_metadata", {{0}}}};
    ask(describe);
    ask(protocol::RemoveRaftVoterRequest{{}, 9, Uuid::of(9, 9)});
    protocol::BrokerHeartbeatRequest heartbeat;
    heartbeat.broker_id = 99;
    ask(heartbeat);
  }

  std::size_t count() const { return said_.size(); }
  std::size_t on_response() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(said_, [](const Said& said) { return said.responded; }));
  }
  std::size_t refused() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(said_, [](const Said& said) { return said.not_controller; }));
  }

 private:
  struct Said {
    bool responded = false;
    bool not_controller = false;
  };

  template <class Request>
  void ask(const Request& request) {
    Said& said = said_.emplace_back();
    controller_.env->tasks.spawn_root("test", [&said, request, &service = *controller_.service] {
      said.not_controller = is_not_controller(service.handle(request));
      said.responded = true;
    });
  }

  Cluster::Process& controller_;
  std::deque<Said> said_;
};

std::uint64_t read_rounds(Cluster& cluster) {
  return std::get<raft::Leader>(cluster.active()->node->core().role()).read_round;
}

TEST_CASE("control: a controller that has a successor serves no read from its own state") {
  const bool wrong = GENERATE(false, true);
  const ArmedBugs armed = armed_if(wrong);
  Cluster cluster = three_controllers(1);
  cluster.settle();
  cluster.topic(cluster.process(11), "a", {11});
  Cluster::Process& old = *cluster.active();
  Questions before(old);
  cluster.world().run_for(100ms);
  CHECK(before.on_response() == before.count());
  CHECK(before.refused() == 0);

  std::vector<sim::NodeId> others;
  for (const Cluster::Process& process : cluster.processes()) {
    if (&process != &old) others.push_back(process.sim);
  }
  // The frozen clock keeps the old controller from noticing that no voter responds.
  cluster.world().freeze_clock(old.sim);
  cluster.world().partition({old.sim}, others);
  REQUIRE(cluster.run_until([&] { return has_successor(cluster, old); }, 10s));
  CHECK(old.service->active());
  Questions after(old);
  cluster.world().run_for(5s);
  CHECK(after.on_response() == (wrong ? after.count() : 0));
  cluster.world().heal_all();
  cluster.world().unfreeze_clock(old.sim);
  REQUIRE(cluster.run_until([&] { return after.on_response() == after.count(); }, 10s));
  CHECK(after.refused() == (wrong ? 0 : after.count()));
}

TEST_CASE(
    "control: idle heartbeats need no quorum round trip, and concurrent reads share a round trip") {
  Cluster cluster = three_controllers(3);
  cluster.settle();
  cluster.world().run_for(1s);
  const std::uint64_t before = read_rounds(cluster);
  cluster.world().run_for(10s);
  CHECK(read_rounds(cluster) == before);
  std::deque<Questions> questions;
  for (int i = 0; i < 20; ++i) questions.emplace_back(*cluster.active());
  cluster.world().run_for(1s);
  CHECK(std::ranges::all_of(
      questions, [](const Questions& asked) { return asked.on_response() == asked.count(); }));
  CHECK(read_rounds(cluster) - before <= 2);
}

TEST_CASE("control: a call to a paused controller gets a response from its successor") {
  const bool wrong = GENERATE(false, true);
  const ArmedBugs armed = armed_if(wrong);
  Cluster cluster = three_controllers(2);
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  cluster.topic(broker, "a", {11, 12});
  Cluster::Process& old = *cluster.active();
  const metadata::PartitionRecord partition = cluster.partition("a");
  cluster.world().pause(old.sim);

  int responded = 0;
  const auto ask = [&](const auto& request) {
    broker.env->tasks.spawn_root("test", [&, request] {
      bool repeated = false;
      const auto response =
          broker.channel->call(request, after(broker.env->clock.now(), 30s), &repeated);
      REQUIRE(response.has_value());
      CHECK_FALSE(is_not_controller(*response));
      CHECK(repeated);
      ++responded;
    });
  };
  protocol::BrokerHeartbeatRequest heartbeat;
  heartbeat.broker_id = 11;
  heartbeat.broker_epoch = broker.broker_epoch;
  ask(heartbeat);
  protocol::AlterPartitionRequest::Topic::Partition smaller;
  smaller.leader_epoch = partition.leader_epoch;
  smaller.partition_epoch = partition.partition_epoch;
  smaller.new_isr_with_epochs = {{11, broker.broker_epoch}};
  ask(protocol::AlterPartitionRequest{11, broker.broker_epoch, {{partition.topic_id, {smaller}}}});
  REQUIRE(cluster.run_until([&] { return has_successor(cluster, old); }, 10s));
  CHECK(responded == 0);
  CHECK(cluster.run_until([&] { return responded == 2; }, 200ms) == !wrong);
  CHECK(cluster.run_until([&] { return responded == 2; }, 10s));
}

// If the change were resent, its delayed first copy could take effect again and undo later changes.
TEST_CASE("control: a change that may have reached a controller is not sent to its successor") {
  Cluster cluster = three_controllers(1);
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  cluster.topic(broker, "a", {11});
  Cluster::Process& old = *cluster.active();
  cluster.world().pause(old.sim);

  std::optional<Errc> error;
  bool repeated = false;
  broker.env->tasks.spawn_root("test", [&] {
    protocol::IncrementalAlterConfigsRequest change;
    change.resources.push_back({2, "a", {{"segment.bytes", 0, "20000"}}});
    const auto response =
        broker.channel->call(change, after(broker.env->clock.now(), 30s), &repeated);
    REQUIRE_FALSE(response.has_value());
    error = response.error().code;
  });
  REQUIRE(cluster.run_until([&] { return has_successor(cluster, old); }, 10s));
  CHECK_FALSE(error);
  REQUIRE(cluster.run_until([&] { return error.has_value(); }, 200ms));
  CHECK(*error == Errc::closed);
  CHECK_FALSE(repeated);
  CHECK(cluster.image().config(metadata::ConfigScope::topic, "a").empty());
}

}  // namespace
}  // namespace faultline::control::testing
