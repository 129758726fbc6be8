// A controller and the brokers that talk to it, without a network between them.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "broker/controller/controller.h"
#include "catch2.h"

namespace faultline::controller::testing {

using metadata::ConfigScope;
using metadata::contains;
using metadata::no_broker;

inline ControllerConfig test_config() {
  ControllerConfig config;
  config.cluster_id = "test-cluster";
  config.leader_balance = false;
  config.check_config = [](ConfigScope, const metadata::ConfigValues& values) -> Outcome<> {
    if (values.contains("no.such.key")) return ApiError(ErrorCode::invalid_config);
    return {};
  };
  config.check_config_key = [](ConfigScope, std::string_view key) -> Outcome<> {
    if (key == "no.such.key") return ApiError(ErrorCode::invalid_config);
    return {};
  };
  return config;
}

struct Cluster {
  Time now{1h};
  ControllerConfig config = test_config();
  Controller controller{config, RandomStream(42)};
  std::map<BrokerId, BrokerEpoch> epochs;
  std::uint64_t incarnations = 0;
  metadata::ClusterImage replayed;  // The image of a broker that applies all records.

  explicit Cluster(ControllerConfig with = test_config())
      : config(with), controller(with, RandomStream(42)) {
    controller.lead(now, {});
  }

  const metadata::ClusterImage& image() const { return controller.image(); }

  /// Commits the controller's records as a quorum would, and checks the resulting state.
  void commit() {
    for (const metadata::Record& record : controller.take_records())
      REQUIRE(replayed.apply(record).has_value());
    REQUIRE(replayed == image());
    const std::vector<std::string> broken = image().broken_invariants();
    if (!broken.empty()) FAIL(broken.front());
  }

  Registration registration(BrokerId id) {
    Registration request;
    request.broker_id = id;
    request.cluster_id = config.cluster_id;
    request.incarnation = Uuid::of(1, ++incarnations);
    request.endpoints = {{"PLAINTEXT", "host-" + std::to_string(id), 9092}};
    request.directories = {Uuid::of(2, static_cast<std::uint64_t>(id))};
    request.features = metadata::supported_features();
    return request;
  }

  Outcome<BrokerEpoch> submit(const Registration& request) {
    Outcome<BrokerEpoch> epoch = controller.register_broker(now, request);
    commit();
    if (epoch) epochs[request.broker_id] = *epoch;
    return epoch;
  }

  Outcome<HeartbeatResult> beat(BrokerId id, bool wants_shut_down = false) {
    const Outcome<HeartbeatResult> response =
        controller.heartbeat(now, {id, epochs[id], image().applied(), false, wants_shut_down});
    commit();
    return response;
  }

  /// Registers and unfences a broker.
  void join(BrokerId id, std::optional<std::string> rack = std::nullopt) {
    Registration request = registration(id);
    request.rack = std::move(rack);
    REQUIRE(submit(request).has_value());
    REQUIRE_FALSE(beat(id)->fenced);
  }

  /// Advances time, and calls the controller at each of its deadlines, as a driver does.
  void pass(Duration time) {
    const Time end = now + time;
    while (controller.next_deadline() <= end) {
      now = std::max(now, controller.next_deadline());
      controller.tick(now);
    }
    now = end;
    commit();
  }

  void hear_all_but(BrokerId id) {
    for (const auto& [other, broker] : image().brokers()) {
      if (other != id && !broker.fenced)
        (void)controller.heartbeat(now, {other, epochs[other], image().applied(), false, false});
    }
  }

  /// Lets the broker's session expire while all other brokers keep sending heartbeats.
  void fall_silent(BrokerId id) {
    for (int half = 0; half < 2; ++half) {
      hear_all_but(id);
      pass(config.session_timeout / 2);
    }
    REQUIRE(image().broker(id)->fenced);
  }

  /// Brings a broker back after fall_silent(). `edit` may change what the broker reports about
  /// itself.
  template <class Edit>
  void come_back(BrokerId id, Edit&& edit) {
    Registration request = registration(id);
    edit(request);
    REQUIRE(submit(request).has_value());
    REQUIRE_FALSE(beat(id)->fenced);
  }
  void come_back(BrokerId id) {
    come_back(id, [](Registration&) {});
  }

  /// Creates a topic with one partition on exactly these brokers.
  TopicIdPartition topic(const std::string& name, std::vector<BrokerId> replicas,
                         std::vector<ConfigEdit> edits = {}) {
    NewTopic wanted;
    wanted.name = name;
    wanted.assignment = {std::move(replicas)};
    wanted.config = std::move(edits);
    const Outcome<CreatedTopic> created = controller.create_topic(wanted, false);
    REQUIRE(created.has_value());
    commit();
    return {created->id, 0};
  }

  const PartitionRecord& at(const TopicIdPartition& name) const {
    return *image().partition(name.topic_id, name.partition);
  }

  AlterPartition isr_change(const TopicIdPartition& name, const std::vector<BrokerId>& isr) {
    const PartitionRecord& partition = at(name);
    AlterPartition request;
    request.leader = partition.leader;
    request.leader_broker_epoch = epochs[partition.leader];
    request.partition = name;
    request.leader_epoch = partition.leader_epoch;
    request.partition_epoch = partition.partition_epoch;
    for (const BrokerId id : isr) request.isr.push_back({id, epochs[id]});
    return request;
  }
  Outcome<PartitionRecord> alter(const AlterPartition& request) {
    Outcome<PartitionRecord> result = controller.alter_partition(request);
    commit();
    return result;
  }
};

using Ids = std::vector<BrokerId>;

}  // namespace faultline::controller::testing
