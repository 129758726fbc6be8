// Tests which controller receives requests, and which nodes vote.
#include <algorithm>

#include "broker/catalog/bugs.h"
#include "cluster.h"
#include "quorum/wire/convert.h"

namespace faultline::control::testing {
namespace {

TEST_CASE(
    "control: an inactive controller returns NOT_CONTROLLER for every part of every request") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  const auto follower = std::ranges::find_if(cluster.processes(), [&](const Cluster::Process& p) {
    return p.controls && &p != cluster.active();
  });
  cluster.on(*follower, [](Cluster::Process& self) {
    ControllerService& service = *self.service;
    const auto refused = [&](const auto& request) {
      return is_not_controller(service.handle(request));
    };
    CHECK_FALSE(service.active());
    CHECK(refused(protocol::BrokerRegistrationRequest{}));
    CHECK(refused(protocol::BrokerHeartbeatRequest{}));
    CHECK(refused(protocol::AlterPartitionRequest{}));
    CHECK(refused(protocol::AllocateProducerIdsRequest{}));
    CHECK(service.handle(protocol::EnvelopeRequest{}).error_code == ErrorCode::not_controller);
    CHECK(refused(protocol::UnregisterBrokerRequest{}));
    CHECK(refused(protocol::ElectLeadersRequest{}));
    CHECK(refused(protocol::AlterPartitionReassignmentsRequest{}));
    CHECK(refused(protocol::ListPartitionReassignmentsRequest{}));
    CHECK(refused(protocol::UpdateFeaturesRequest{}));
    CHECK(refused(protocol::DescribeQuorumRequest{}));
    CHECK(refused(protocol::RemoveRaftVoterRequest{}));
    protocol::AddRaftVoterRequest add;
    add.voter_directory_id = Uuid::of(1, 1);
    add.listeners = {{"CONTROLLER", "n9", 9093}};
    CHECK(refused(add));
    protocol::CreateTopicsRequest create;
    create.topics.push_back({"a", 1, 1, {}, {}});
    CHECK(refused(create));
    protocol::CreatePartitionsRequest grow;
    grow.topics.push_back({"a", 2, std::nullopt});
    CHECK(refused(grow));
    protocol::DeleteTopicsRequest remove;
    remove.topic_names = {"a"};
    CHECK(refused(remove));
    protocol::AlterConfigsRequest replace;
    replace.resources.push_back({2, "a", {}});
    CHECK(refused(replace));
    protocol::IncrementalAlterConfigsRequest alter;
    alter.resources.push_back({2, "a", {}});
    CHECK(refused(alter));
  });
}

TEST_CASE("control: both a broker and a former controller find the new controller by themselves") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  for (int round = 0; round < 3; ++round) {
    Cluster::Process& old = *cluster.active();
    cluster.world().kill(old.sim);
    // Without this pause, the broker could not be sure that its request reached no controller.
    cluster.world().run_for(1ms);
    const Time asked = cluster.world().now();
    cluster.topic(broker, "t" + std::to_string(round), {11});
    CHECK(cluster.world().now() - asked < 3s);
    cluster.world().restart(old.sim, 0ns);
    cluster.world().run_for(100ms);
    cluster.topic(old, "u" + std::to_string(round), {11});
  }
  CHECK(cluster.image().topics().size() == 6);
}

TEST_CASE(
    "control: the caller learns that its request was retried, so a duplicate may still be "
    "executed") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  const auto repeated = [&] {
    bool said = false;
    cluster.on(cluster.process(11), [&](Cluster::Process& self) {
      const Time deadline = after(self.env->clock.now(), 20s);
      CHECK(self.channel->call(protocol::AlterPartitionRequest{}, deadline, &said).has_value());
    });
    return said;
  };
  CHECK_FALSE(repeated());
  cluster.world().kill(cluster.active()->sim);
  CHECK(repeated());
}

TEST_CASE(
    "control: with the KAFKA-14154 bug, a broker keeps using the old controller despite knowing "
    "the new one") {
  const bool wrong = GENERATE(false, true);
  const ArmedBugs armed(wrong ? std::vector{&bugs::kafka_14154} : std::vector<const Bug*>());
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  Cluster::Process& old = *cluster.active();
  std::vector<sim::NodeId> voters;
  for (const Cluster::Process& process : cluster.processes()) {
    if (process.controls && &process != &old) voters.push_back(process.sim);
  }
  // The frozen clock keeps the old controller from noticing that no voter responds.
  cluster.world().freeze_clock(old.sim);
  cluster.world().partition({old.sim}, voters);
  const auto leader = [&] { return broker.node->core().leader(); };
  REQUIRE(cluster.run_until([&] { return leader() && *leader() != old.key; }, 10s));
  CHECK(old.service->active());
  protocol::DescribeClusterRequest request;
  request.endpoint_type = 2;  // Ask which controller the receiver considers active.
  const BrokerId said = cluster.ask(broker, request).controller_id;
  CHECK(said == (wrong ? old.id() : leader()->node.value()));
}

TEST_CASE(
    "control: a call fails at its deadline without a controller, and at once on a closed channel") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  for (const BrokerId id : {1, 2, 3}) cluster.world().kill(cluster.process(id).sim);
  cluster.world().run_for(1ms);
  cluster.on(cluster.process(11), [](Cluster::Process& self) {
    const Time deadline = after(self.env->clock.now(), 5s);
    const auto response = self.channel->call(protocol::CreateTopicsRequest{}, deadline);
    REQUIRE_FALSE(response.has_value());
    CHECK(response.error() == Errc::timed_out);
    CHECK(self.env->clock.now() <= deadline);
    self.channel->close();
    CHECK(self.channel->call(protocol::CreateTopicsRequest{}, no_deadline).error() == Errc::closed);
  });
}

TEST_CASE(
    "control: leadership is handed over with the controller's role, and kept if the successor is "
    "down") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& old = *cluster.active();
  Cluster::Process& next = cluster.process(old.id() % 3 + 1);
  cluster.on(old, [&](Cluster::Process& self) {
    CHECK(self.node->transfer_leadership(next.key).rejection == raft::Rejection::none);
  });
  REQUIRE(cluster.run_until([&] { return next.service->active(); }, 5s));
  CHECK_FALSE(old.service->active());

  cluster.world().kill(old.sim);
  cluster.on(next, [&](Cluster::Process& self) {
    CHECK(self.node->transfer_leadership(old.key).rejection == raft::Rejection::none);
    protocol::CreateTopicsRequest request;
    request.topics.push_back({"early", 1, 1, {}, {}});
    CHECK(is_not_controller(self.service->handle(request)));  // The log takes no entries now.
    CHECK(sleep_until(after(self.env->clock.now(), 50ms)).has_value());
    CHECK_FALSE(self.service->active());
  });
  cluster.topic(cluster.process(11), "a", {11});
  CHECK(cluster.active() == &next);
  CHECK(cluster.image().topic("early") == nullptr);
}

TEST_CASE("control: the leader describes the quorum's voters and observers, and their progress") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  cluster.world().run_for(2s);
  protocol::DescribeQuorumRequest request;
  request.topics = {{"__cluster_metadata", {{0}, {0}, {1}}}, {"other", {{0}}}};
  const auto response = cluster.ask(cluster.process(11), request);
  REQUIRE(response.error_code == ErrorCode::none);
  REQUIRE(response.topics[0].partitions.size() == 2);  // Each partition appears once.
  CHECK(response.topics[0].partitions[1].error_code == ErrorCode::unknown_topic_or_partition);
  CHECK(response.topics[1].partitions[0].error_code == ErrorCode::unknown_topic_or_partition);
  const auto& quorum = response.topics[0].partitions[0];
  const Cluster::Process& leader = *cluster.active();
  CHECK(quorum.leader_id == leader.id());
  CHECK(quorum.leader_epoch == leader.node->core().term().value());
  CHECK(quorum.high_watermark == leader.node->core().commit_index().value() + 1);
  REQUIRE(quorum.current_voters.size() == 3);
  for (const auto& voter : quorum.current_voters) {
    CHECK(voter.log_end_offset == quorum.high_watermark);
    CHECK(voter.last_caught_up_timestamp > 0);
    CHECK(voter.replica_directory_id == Uuid::of(1, static_cast<std::uint64_t>(voter.replica_id)));
  }
  REQUIRE(quorum.observers.size() == 1);
  CHECK(quorum.observers[0].replica_id == 11);
  REQUIRE(response.nodes.size() == 3);
  CHECK(response.nodes[0].listeners[0].host == "n1");
  CHECK(response.nodes[0].listeners[0].port == 9093);

  const auto describe = [&](std::int8_t type) {
    protocol::DescribeClusterResponse described;
    cluster.on(cluster.process(2), [&](Cluster::Process& self) {
      described = self.service->handle(protocol::DescribeClusterRequest{false, type, false});
    });
    return described;
  };
  CHECK(describe(1).error_code == ErrorCode::mismatched_endpoint_type);
  CHECK(describe(3).error_code == ErrorCode::unsupported_endpoint_type);
  const auto controllers = describe(2);
  CHECK(controllers.controller_id == leader.id());
  CHECK(controllers.cluster_id == "test");
  CHECK(controllers.brokers.size() == 3);
}

TEST_CASE("control: controllers can be added to and removed from the voters") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& client = cluster.process(11);
  Cluster::Process& fourth = cluster.add_controller(4);
  protocol::AddRaftVoterRequest add;
  add.cluster_id = "test";
  add.timeout_ms = 10'000;
  add.voter_id = 4;
  add.voter_directory_id = quorum::wire::uuid_of(fourth.key.directory);
  add.listeners = {{"CONTROLLER", "n4", 9093}};
  const auto added = [&](auto&& spoil) {
    protocol::AddRaftVoterRequest request = add;
    spoil(request);
    return cluster.ask(client, request).error_code;
  };
  CHECK(added([](auto& r) { r.cluster_id = "other"; }) == ErrorCode::inconsistent_cluster_id);
  CHECK(added([](auto& r) { r.voter_directory_id = {}; }) == ErrorCode::invalid_request);
  CHECK(added([](auto& r) { r.listeners.clear(); }) == ErrorCode::invalid_request);
  for (const char* wildcard : {"0.0.0.0", "::"}) {
    protocol::AddRaftVoterRequest request = add;
    request.listeners[0].host = wildcard;
    CHECK_THAT(cluster.ask(client, request).error_message.value_or(""),
               Catch::Matchers::ContainsSubstring("names no machine"));
  }
  CHECK(added([](auto&) {}) == ErrorCode::none);  // The call waits for the new voter to catch up.
  CHECK(cluster.active()->node->core().voters().size() == 4);
  CHECK(added([](auto&) {}) == ErrorCode::duplicate_voter);
  const auto outsider = [](auto& r) {
    r.voter_id = 5;
    r.timeout_ms = 300;
  };
  CHECK(added(outsider) == ErrorCode::request_timed_out);

  // When the leader itself is removed, another voter takes over.
  const Cluster::Process& old = *cluster.active();
  protocol::RemoveRaftVoterRequest remove{"other", old.id(),
                                          quorum::wire::uuid_of(old.key.directory)};
  CHECK(cluster.ask(client, remove).error_code == ErrorCode::inconsistent_cluster_id);
  remove.cluster_id.reset();
  const ErrorCode first = cluster.ask(client, remove).error_code;
  CHECK((first == ErrorCode::none || first == ErrorCode::voter_not_found));
  REQUIRE(cluster.run_until([&] { return cluster.active() != nullptr && cluster.active() != &old; },
                            10s));
  CHECK(cluster.active()->node->core().voters().size() == 3);
  CHECK_FALSE(cluster.active()->node->core().voters().contains(old.key));
  CHECK(cluster.ask(client, remove).error_code == ErrorCode::voter_not_found);
  cluster.topic(client, "a", {11});
}

TEST_CASE(
    "control: right after a crash, the removal of a running voter is refused with the reason") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  const std::int32_t leader = cluster.active()->id();
  Cluster::Process& dead = cluster.process(leader % 3 + 1);
  const Cluster::Process& alive = cluster.process(dead.id() % 3 + 1);
  const auto remove = [&](const Cluster::Process& voter) {
    return cluster.ask(cluster.process(11),
                       protocol::RemoveRaftVoterRequest{
                           {}, voter.id(), quorum::wire::uuid_of(voter.key.directory)});
  };

  cluster.world().kill(dead.sim);
  const Time asked_at = cluster.world().now();
  const protocol::RemoveRaftVoterResponse response = remove(alive);
  CHECK(response.error_code == ErrorCode::invalid_request);
  CHECK(response.error_message.value_or("").starts_with("no response from node " +
                                                        std::to_string(dead.id())));
  CHECK(cluster.world().now() < asked_at + 2s);
  CHECK(remove(dead).error_code == ErrorCode::none);
  cluster.topic(cluster.process(11), "a", {11});
}

TEST_CASE("control: a process without the controller role cannot become a voter") {
  Cluster cluster({.controllers = 3, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  protocol::AddRaftVoterRequest add;
  add.timeout_ms = 10'000;
  add.voter_id = broker.id();
  add.voter_directory_id = quorum::wire::uuid_of(broker.key.directory);
  add.listeners = {{"CONTROLLER", "n11", 9093}};
  const protocol::AddRaftVoterResponse response = cluster.ask(broker, add);
  CHECK(response.error_code == ErrorCode::invalid_request);
  CHECK(response.error_message.value_or("").find("process.roles") != std::string::npos);
  CHECK(cluster.active()->node->core().voters().size() == 3);
}

TEST_CASE(
    "control: a controller that briefly loses its role resumes with all of its earlier decisions") {
  Cluster cluster({.controllers = 2, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& leader = *cluster.active();
  Cluster::Process& other = cluster.process(3 - leader.id());
  const raft::Term term = leader.node->core().term();
  // The other voter stays reachable, but its disk stalls. So nothing is committed, and leadership
  // cannot be handed over.
  cluster.world().stall_disk(other.sim, 1s);
  cluster.on(leader, [&](Cluster::Process& self) {
    protocol::CreateTopicsRequest request;
    request.topics.push_back({"early", 1, 1, {}, {}});
    request.timeout_ms = 50;
    CHECK(self.service->handle(request).topics.front().error_code == ErrorCode::request_timed_out);
    CHECK(self.node->transfer_leadership(other.key).rejection == raft::Rejection::none);
    request.topics.front().name = "late";
    CHECK(is_not_controller(self.service->handle(request)));
    CHECK_FALSE(self.service->active());
  });
  REQUIRE(cluster.run_until([&] { return leader.service->active(); }, 5s));
  CHECK(leader.node->core().term() == term);
  CHECK(cluster.image().topic("early") != nullptr);
  CHECK(cluster.image().topic("late") == nullptr);
  cluster.topic(cluster.process(11), "a", {11});
}

TEST_CASE("control: a process that comes late gets the metadata as a snapshot") {
  Cluster cluster({.controllers = 3,
                   .brokers = 1,
                   .controller = controller_config(),
                   .snapshot_after_bytes = 1000});
  cluster.settle();
  for (int i = 0; i < 40; ++i) cluster.topic(cluster.process(11), "t" + std::to_string(i), {11});
  cluster.add_controller(4);
  REQUIRE(cluster.run_until(
      [&] {
        const Cluster::Process& late = cluster.process(4);
        return late.log != nullptr && late.log->image().applied() == cluster.image().applied();
      },
      10s));
  CHECK(cluster.process(4).log->image() == cluster.image());
  CHECK(cluster.process(4).node->core().log().base().index > raft::Index(1));
  cluster.on(cluster.process(4), [](Cluster::Process& late) {
    const std::int64_t applied = late.log->image().applied();
    CHECK(late.log->wait_applied(applied, late.env->clock.now()).has_value());
    CHECK(late.log->wait_applied(applied + 1, after(late.env->clock.now(), 10ms)).error() ==
          Errc::timed_out);
  });
}

TEST_CASE("control: a stale broker epoch gets no producer ids") {
  Cluster cluster({.controllers = 1, .brokers = 1, .controller = controller_config()});
  cluster.settle();
  Cluster::Process& broker = cluster.process(11);
  for (const int age : {1, 0}) {
    const auto block =
        cluster.ask(broker, protocol::AllocateProducerIdsRequest{11, broker.broker_epoch - age});
    CHECK(block.error_code == (age == 0 ? ErrorCode::none : ErrorCode::stale_broker_epoch));
    CHECK((block.producer_id_len > 0) == (age == 0));
  }
}

}  // namespace
}  // namespace faultline::control::testing
