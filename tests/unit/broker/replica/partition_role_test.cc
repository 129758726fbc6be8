// Tests a single replica whose role ends or changes during an operation.
#include "broker/replica/isr_updates.h"
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

constexpr std::int32_t later_epoch = epoch + 1;

void lead(LonePartition& lone, std::vector<BrokerId> isr) {
  lone.partition->end_role();
  const replication::PartitionState state{.leader = self,
                                          .leader_epoch = later_epoch,
                                          .partition_epoch = 1,
                                          .replicas = {leader, self},
                                          .isr = std::move(isr)};
  REQUIRE(lone.partition->begin_leading(state).has_value());
}

/// Disables the tail cache, so that all reads go to the disk.
void forget_in_memory(LonePartition& lone) {
  LogConfig from_disk = lone.partition->log().config();
  from_disk.tail_cache_bytes = 0;
  REQUIRE(lone.partition->edit_log()->configure(from_disk).has_value());
}

/// Returns a fetch from the former leader, which has all records up to `offset`.
ReplicaFetch fetch_at(std::int64_t offset) {
  ReplicaFetch fetch;
  fetch.follower = {.replica = leader, .fetch_offset = offset};
  fetch.leader_epoch = later_epoch;
  fetch.max_bytes = 1 << 20;
  return fetch;
}

}  // namespace

TEST_CASE("partition: a leader asks for ticks only while a follower lacks records") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    bool wants_tick = false;
    lone.host.wants_tick = [&](Partition&) { wants_tick = true; };
    const auto count_ticks = [&] {
      int ticks = 0;
      for (; ticks < 3 && std::exchange(wants_tick, false); ++ticks) lone.partition->tick();
      return ticks;
    };

    lead(lone, {leader, self});
    CHECK(count_ticks() == 3);
    lone.partition->read_for_replica(fetch_at(0));
    CHECK(count_ticks() == 1);

    const Slice batch = batch_of("x");
    REQUIRE(lone.partition->append_own(protocol::BatchView::parse(batch).value()).has_value());
    wait(env, 1s);
    CHECK(count_ticks() == 3);
    lone.partition->read_for_replica(fetch_at(1));
    CHECK(count_ticks() == 1);
  });
}

TEST_CASE("partition: a pending truncation is abandoned when the role ends") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition follower(env, {});
    follower.respond(2);
    wait(env, 1s);
    protocol::FetchResponse::Topic::Partition parted;
    parted.diverging_epoch = {.epoch = epoch, .end_offset = 1};
    follower.partition->fetched(follower.partition->fetch_position(), parted);
    follower.partition->end_role();
    wait(env, 1s);
    CHECK(follower.partition->log_end_offset() == 2);
    follower.partition->retire();
  });
}

TEST_CASE("partition: a follower gets nothing from a read that has outlasted the leader's role") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    LonePartition lone(env, {});
    lone.respond(2);
    wait(env, 1s);
    forget_in_memory(lone);
    lead(lone, {leader, self});
    world.disk(node).read_time = {.min = 5s, .max = 5s};
    std::optional<ReplicaRead> read;
    TaskGroup readers(env.tasks);
    readers.spawn("reader", [&] { read = lone.partition->read_for_replica(fetch_at(0)); });
    wait(env, 1s);
    REQUIRE_FALSE(read.has_value());
    lone.partition->end_role();
    readers.join();
    CHECK(read->error_code == ErrorCode::not_leader_or_follower);
    CHECK(read->records.empty());
    lone.partition->retire();
  });
}

TEST_CASE("partition: a consumer waiting for a repair is notified when leadership ends") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    lone.respond(2);
    wait(env, 1s);
    forget_in_memory(lone);
    lead(lone, {leader, self});
    const std::string path = lone.partition->log().directory() + "/" + segment_file_name(0);
    const std::unique_ptr<File> file = env.disk.open(path, OpenMode::write, no_deadline).value();
    const Slice rotten = Slice::copy_of("rotten");
    constexpr std::uint64_t in_first_value = 80;
    REQUIRE(file->write_at(in_first_value, std::span<const Slice>(&rotten, 1), no_deadline)
                .has_value());
    lone.host.repair = [](Partition& replica) { replica.end_role(); };
    const Outcome<PartitionRead> read = lone.partition->read(0, 1 << 20, true);
    REQUIRE_FALSE(read.has_value());
    CHECK(read.error().code == ErrorCode::not_leader_or_follower);
    lone.partition->retire();
  });
}

TEST_CASE("partition: outdated retention settings delete nothing") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    TopicConfig config;
    config.segment_bytes = 300;  // A segment holds two batches.
    config.retention_bytes = 0;
    LonePartition follower(env, config);
    follower.respond(6);
    wait(env, 1s);
    TopicConfig refused = config;
    refused.segment_bytes = 1;
    REQUIRE(follower.partition->configure(refused).has_error());
    REQUIRE(follower.partition->tidy(24h).has_value());
    CHECK(follower.partition->log_start_offset() == 0);
    REQUIRE(follower.partition->configure(config).has_value());
    REQUIRE(follower.partition->tidy(24h).has_value());
    CHECK(follower.partition->log_start_offset() > 0);
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: a rejected ISR member still counts while a copy of the proposal may be in flight") {
  const bool repeated = GENERATE(false, true);
  on_a_node([&](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    const Peers peers{
        .fetch = {},
        .read = {},
        .alter_partition = [&](const protocol::AlterPartitionRequest& request, Time,
                               bool& sent_again) -> Result<protocol::AlterPartitionResponse> {
          sent_again = repeated;
          protocol::AlterPartitionResponse response;
          auto& topic = response.topics.emplace_back();
          topic.topic_id = request.topics.at(0).topic_id;
          topic.partitions.emplace_back().error_code = ErrorCode::ineligible_replica;
          return response;
        }};
    IsrUpdates updates(env, peers, self);
    updates.set_broker_epoch(7);
    TaskGroup tasks(env.tasks);
    tasks.spawn("updates", [&] { updates.run(); });
    int proposals = 0;
    lone.host.propose = [&](Partition& partition, const replication::IsrProposal& proposal) {
      ++proposals;
      updates.submit(partition, proposal);
    };
    lone.host.brokers[leader] = {.epoch = 5, .fenced = false};
    lead(lone, {self});
    CHECK(lone.partition->read_for_replica(fetch_at(0)).error_code == ErrorCode::none);
    wait(env, 1s);
    REQUIRE(proposals == 1);
    CHECK(lone.partition->leading()->isr().in_maximal(leader) == repeated);
    tasks.cancel();
    tasks.join();
    lone.partition->retire();
  });
}

TEST_CASE("partition: a transactional write needs a current guard and room within the limits") {
  int warnings = 0;
  on_a_node([&](sim::World& world, sim::NodeId, Env& env) {
    world.on_event([&](const sim::TraceEvent& event) {
      warnings += event.point != nullptr && event.point->name == "limit.write_refused";
    });
    LogCommons commons;
    LogContext context = LogContext::of(env);
    context.commons = &commons;
    LonePartition lone(env, {}, 0, {1, 2}, &context);
    Partition& partition = *lone.partition;
    lead(lone, {self});
    const auto append = [&](std::int32_t sequence, const TransactionGuard* guard) {
      const Slice batch = batch_of("a", {.producer_id = 7,
                                         .producer_epoch = 0,
                                         .base_sequence = sequence,
                                         .transactional = true});
      const Outcome<AppendedBatch> appended = partition.append(batch, 1, 11, guard);
      return appended ? ErrorCode::none : appended.error().code;
    };
    TransactionGuard guard;
    for (int i = 0; i < 100; ++i) {  // Each log may have this many aborted transactions.
      guard = partition.take_guard(7, 0).value();
      REQUIRE(append(i, &guard) == ErrorCode::none);
      REQUIRE(partition.append_marker({7, 0, false, false, {0, i}}).has_value());
    }

    CHECK(append(100, nullptr) == ErrorCode::invalid_txn_state);
    CHECK(append(100, &guard) == ErrorCode::not_enough_replicas);
    guard = partition.take_guard(7, 0).value();
    commons.aborted_transactions.max = 1;
    for (const Duration pause : {0s, 9s, 1s}) {
      wait(env, pause);
      CHECK(append(100, &guard) == ErrorCode::throttling_quota_exceeded);
    }
    CHECK(warnings == 2);
    lone.host.producers_max = 1;
    CHECK(partition.append_marker({8, 0}).error().code == ErrorCode::throttling_quota_exceeded);
    CHECK(partition.log_end_offset() == 200);
    partition.retire();
  });
}

TEST_CASE("partition: only a leader with an open log appends the broker's own batches") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    const auto append = [&] {
      return lone.partition->append_own(protocol::BatchView::parse(batch_of("a")).value());
    };
    CHECK(append().error().code == ErrorCode::not_leader_or_follower);
    lead(lone, {self});
    CHECK(append().has_value());
    REQUIRE(lone.partition->edit_log()->close().has_value());
    CHECK(append().has_error());
    CHECK(lone.partition->append_marker({7, 0}).has_error());
    CHECK(lone.partition->log_end_offset() == 1);
    lone.partition->retire();
  });
}

TEST_CASE("partition: a leader ignores stale reports and sends no consumer to a leaving broker") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    Partition& partition = *lone.partition;
    int proposals = 0;
    lone.host.propose = [&](Partition&, const replication::IsrProposal&) { ++proposals; };
    lone.host.rack_of = [](BrokerId id) -> std::string_view {
      return id == self ? "east" : "west";
    };
    partition.on_follower_cannot_write({leader, 5}, epoch);  // This replica still follows.
    lead(lone, {leader, self});
    REQUIRE(partition.read_for_replica(fetch_at(0)).error_code == ErrorCode::none);
    for (const replication::BrokerStatus next :
         {replication::BrokerStatus{5, true, false}, {5, false, true}, {5, false, false}}) {
      CHECK_FALSE(partition.preferred_read_replica("west", 0));
      lone.host.brokers[leader] = next;
    }
    CHECK(partition.preferred_read_replica("west", 0) == leader);

    partition.learn({.leader = self,
                     .leader_epoch = later_epoch + 1,
                     .partition_epoch = 2,
                     .replicas = {leader, self},
                     .isr = {self}},
                    1);
    REQUIRE(partition.append(batch_of("a"), 1, 11).has_value());
    wait(env, 100ms);
    partition.on_follower_cannot_write({leader, 5}, epoch);
    partition.on_follower_cannot_write({leader, 4}, later_epoch);
    partition.on_follower_cannot_write({9, 5}, later_epoch);
    CHECK(proposals == 0);
    partition.on_follower_cannot_write({leader, 5}, later_epoch);
    CHECK(proposals == 1);
    partition.retire();
  });
}

TEST_CASE("partition: a search by time is refused until a new leader knows what was committed") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    REQUIRE(lone.partition->edit_log()
                ->append_as_follower(batch_of("a", {.leader_epoch = epoch}))
                .has_value());
    lead(lone, {leader, self});
    CHECK(lone.partition->find_offset(1).error().code == ErrorCode::offset_not_available);
    REQUIRE(lone.partition->read_for_replica(fetch_at(1)).error_code == ErrorCode::none);
    CHECK(lone.partition->find_offset(1).value().offset == 0);
    lone.partition->retire();
  });
}

TEST_CASE("role: a follower outside the ISR rests until the leader needs its fetch") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    constexpr BrokerId other = 1;
    LonePartition lone(env, {});
    Partition& partition = *lone.partition;
    lone.host.brokers = {{other, {11, false, false}}, {self, {12, false, false}}};
    const replication::PartitionState state{
        .leader = self, .leader_epoch = epoch + 1, .replicas = {other, self}, .isr = {self}};
    partition.end_role();
    REQUIRE(partition.begin_leading(state).has_value());

    const ReplicaFetch fetch{.follower = {other, 11, 0, 0}, .leader_epoch = state.leader_epoch};
    REQUIRE(partition.read_for_replica(fetch).error_code == ErrorCode::none);
    REQUIRE(partition.is_at_rest(fetch.follower));
    Watchers::Alarm alarm([] {});
    alarm.set(partition.watchers(), other);
    partition.learn(state, 1);
    REQUIRE(alarm.is_set());

    SECTION("the controller refuses the follower") {
      replication::IsrResponse response;
      response.number = partition.leading()->isr().in_flight().value();
      response.kind = replication::IsrResponse::Kind::ineligible_replica;
      partition.on_isr_response(state.leader_epoch, response);
    }
    SECTION("the follower's broker has restarted") {
      ++lone.host.brokers.at(other).epoch;
      partition.learn(state, 1);
    }
    CHECK_FALSE(alarm.is_set());
    partition.retire();
  });
}
