// A single follower replica. The test acts as its leader.
#pragma once

#include "replica_cluster.h"

namespace faultline::testing {

inline constexpr BrokerId self = 2;
inline constexpr BrokerId leader = 1;
inline constexpr std::int32_t epoch = 3;

struct LonePartition {
  PartitionHost host;
  TopicConfig config;
  std::shared_ptr<Partition> partition;

  LonePartition(Env& env, const TopicConfig& settings, std::int32_t index = 0,
                const std::vector<BrokerId>& isr = {1, 2}, const LogContext* context = nullptr)
      : host{.env = env,
             .self = self,
             .lag_time_max = 10s,
             .disk_timeout = 60s,
             .fetch_backoff = 200ms,
             .repair_timeout = 1s,
             .brokers = {},
             .rack_of = [](BrokerId) { return std::string_view(); },
             .propose = [](Partition&, const replication::IsrProposal&) {},
             .may_fetch = [](Partition&, BrokerId) {},
             .log_failed = [](Partition&) {},
             .repair = [](Partition& replica) { replica.repairs().ended(); }},
        config(settings) {
    RecoveryReport report;
    const LogConfig log_config = log_config_of(config, host.disk_timeout);
    auto log =
        PartitionLog::open(context != nullptr ? *context : LogContext::of(env),
                           "orders-" + std::to_string(index), LogOpen::create, log_config, report)
            .value();
    partition = std::make_shared<Partition>(host, Uuid::of(1, 1), TopicPartition{"orders", index},
                                            config, std::move(log));
    REQUIRE(partition->configure(config).has_value());
    REQUIRE(partition
                ->begin_following(
                    {.leader = leader, .leader_epoch = epoch, .replicas = {1, 2}, .isr = isr})
                .has_value());
  }

  /// Delivers a leader's response with these batches. They start at the follower's log end, and are
  /// all committed.
  void respond(const std::vector<Slice>& batches) {
    const replication::FetchPosition asked = partition->fetch_position();
    protocol::FetchResponse::Topic::Partition response;
    response.high_watermark = asked.fetch_offset;
    for (const Slice& bytes : batches) {
      const protocol::BatchView batch = protocol::BatchView::parse(bytes).value();
      batch.stamp(response.high_watermark, epoch);
      response.high_watermark = batch.next_offset();
      response.records.append(bytes);
    }
    partition->fetched(asked, response);
  }
  /// Delivers a leader's response with `count` batches of one record each.
  void respond(int count) {
    std::vector<Slice> batches;
    for (int i = 0; i < count; ++i) batches.push_back(batch_of(std::string(60, 'x')));
    respond(batches);
  }
  bool may_fetch() const { return partition->fetch_due(leader) != no_deadline; }
};

inline void wait(Env& env, Duration time) {
  REQUIRE(sleep_until(after(env.clock.now(), time)).has_value());
}

/// Runs `body` to completion as a node's only task.
inline void on_a_node(const std::function<void(sim::World&, sim::NodeId, Env&)>& body) {
  sim::Options options;
  options.disk.late_no_space = {0, 1};
  sim::World world(options);
  bool done = false;
  sim::NodeId node{};
  node = world.add_node("broker", {"broker"}, [&](Env& env) {
    body(world, node, env);
    done = true;
  });
  world.run_for(120s);
  REQUIRE(done);
}

}  // namespace faultline::testing
