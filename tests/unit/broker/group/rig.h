// Rig: a GroupMachine with a log, a clock and topics, driven by hand. Requests go to the group "g".
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/coordinator/group/group_machine.h"
#include "broker/protocol/consumer_protocol.h"
#include "catch2.h"

namespace faultline::group {

using Beat = protocol::ConsumerGroupHeartbeatRequest;
using Names = std::vector<std::string>;

struct Rig {
  struct Logged {
    coordinator::StateRecord record;
    std::int64_t producer_id = no_transaction;
    std::optional<bool> commits = {};  // Set only for a transaction marker.
  };

  BrokerConfig config;
  GroupMemory memory{256 << 20};
  metadata::ClusterImage image;
  RandomStream random{1};
  Time now;
  std::vector<Logged> log;
  std::int64_t end_offset = 0;
  std::unique_ptr<GroupMachine> machine;

  /// Starts with a topic "t" that has four partitions, and with no initial rebalance delay.
  Rig();

  /// Calls a function of the machine that takes a Step.
  template <class Action>
  auto step(Action action) {
    struct Appender {
      Rig& rig;
      Step step;
      ~Appender() {
        rig.end_offset += std::ssize(step.records);
        for (auto& record : step.records) rig.log.push_back({std::move(record), step.producer_id});
      }
    } appender{*this, {now, now.time_since_epoch() / 1ms, image, random, end_offset}};
    return action(appender.step);
  }

  void pass(Duration time);
  /// Creates the topic if necessary.
  void add_partitions(const std::string& topic, int count);
  void delete_topic(const std::string& topic);
  void end_transaction(std::int64_t producer_id, bool commits);
  /// Drops a random part of the records that compaction may drop.
  void compact();
  /// Asserts that replaying the log reproduces the machine's state, and continues with the replayed
  /// machine.
  void fail_over();
  /// Adds records that the machine has not written to the log, and loads a new machine.
  void load_with(const std::vector<Record>& records);
  std::unique_ptr<GroupMachine> checked_replay();

  /// Returns a request with a session timeout of 10 s and a rebalance timeout of 20 s.
  static protocol::JoinGroupRequest join_request(const std::string& id = "",
                                                 const InstanceId& instance = {},
                                                 const Names& topics = {"t"},
                                                 const std::vector<int>& owned = {});
  RequestId join(const protocol::JoinGroupRequest& request = join_request(),
                 codec::Version version = 3);
  /// `shares` gives each member's partitions of "t".
  RequestId sync(const std::string& id, int generation,
                 const std::map<std::string, std::vector<int>>& shares = {});
  bool waits(RequestId request_id) const;
  protocol::JoinGroupResponse joined(RequestId request_id) const;
  protocol::SyncGroupResponse synced(RequestId request_id) const;
  std::vector<int> share(RequestId sync_request) const;
  ErrorCode heartbeat(const std::string& id, int generation, const InstanceId& instance = {});
  ErrorCode leave(const std::string& id, const InstanceId& instance = {});
  /// Creates a stable classic group in generation 2, and returns the member ids. The first member
  /// is the leader and owns partitions 0 and 1.
  std::pair<std::string, std::string> classic_pair(const InstanceId& first = {},
                                                   const InstanceId& second = {});

  protocol::ConsumerGroupHeartbeatResponse beat(const Beat& request);

  struct Committer {
    std::string id = {};
    int generation = -1;
    std::int64_t producer_id = no_transaction;
    std::string group = "g";
    std::string metadata = {};
  };
  ErrorCode commit(const Committer& by, std::int64_t offset = 1,
                   const TopicPartition& partition = {"t", 0});
  static constexpr std::int64_t unstable = -2;
  std::int64_t offset(const TopicPartition& partition = {"t", 0}, bool require_stable = false);
  ErrorCode delete_offset(const TopicPartition& partition);
  ErrorCode delete_group();
  /// Returns the group's state, such as "classic Stable", or "none".
  std::string state() const;
};

/// A KIP-848 client that follows the coordinator's instructions at once.
struct Consumer {
  explicit Consumer(const std::string& id, const InstanceId& instance = {},
                    const Names& topics = {"t"});
  ErrorCode beat(Rig& rig);
  ErrorCode leave(Rig& rig, int epoch = leaving_epoch);
  Partitions owned() const { return partitions_in(*request.topic_partitions); }

  Beat request;
};

}  // namespace faultline::group
