// Tests a single replica on a full or slow disk.
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;

TEST_CASE(
    "partition: with its disk full, a follower asks on only from where what it has is durable") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    TopicConfig config;
    config.segment_bytes = 300;  // two batches
    LonePartition follower(env, config);
    follower.respond(1);
    wait(env, 1s);
    REQUIRE(follower.may_fetch());
    PartitionLog& log = follower.partition->log();
    REQUIRE(log.durable_end() == 1);

    // There is space for the batch that goes into the first segment, not for those of the second;
    // and the first is still being synced.
    world.disk(node).sync_time = {.min = 5s};
    world.disk(node).capacity_bytes = world.disk_used_bytes(node) + 200;
    follower.respond(3);
    wait(env, 1s);
    REQUIRE(log.log_end() == 2);
    REQUIRE(log.durable_end() == 1);
    CHECK_FALSE(follower.may_fetch());

    wait(env, 60s);
    CHECK(follower.may_fetch());
    CHECK(log.durable_end() == 2);
    CHECK(follower.partition->fetch_position().fetch_offset == 2);
    world.disk(node) = {};
    follower.respond(2);
    wait(env, 1s);
    CHECK(log.durable_end() == 4);
    follower.partition->retire();
  });
}

TEST_CASE("partition: a disk that does not respond for disk.timeout.ms takes the log offline") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    LonePartition follower(env, {});
    follower.respond(1);
    wait(env, 1s);
    world.disk(node).sync_time = {.min = 90s, .max = 90s};
    follower.respond(1);
    wait(env, 61s);
    CHECK(follower.partition->log().fenced());
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: with its disk full, a follower that its leader has trimmed past waits for space to "
    "start over") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    LonePartition follower(env, {});
    follower.respond(2);
    wait(env, 1s);
    PartitionLog& log = follower.partition->log();
    REQUIRE(log.write_checkpoint().has_value());
    const auto trimmed = [&] {
      protocol::FetchResponse::Topic::Partition response;
      response.error_code = ErrorCode::offset_out_of_range;
      response.log_start_offset = 100;
      follower.partition->fetched(follower.partition->fetch_position(), response);
      wait(env, 1s);
    };
    world.disk(node).capacity_bytes = world.disk_used_bytes(node);
    trimmed();
    CHECK_FALSE(log.fenced());
    CHECK_FALSE(follower.partition->being_cut());
    REQUIRE(follower.may_fetch());
    world.disk(node) = {};
    trimmed();
    CHECK(log.log_start() == 100);
    CHECK(follower.partition->fetch_position().fetch_offset == 100);
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: a log that a cut has emptied names no epoch before records have come, whatever the "
    "watermark is") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition follower(env, {});
    follower.respond(2);
    wait(env, 1s);
    const PartitionLog& log = follower.partition->log();
    const auto names_epoch = [&] {
      return replication::epoch_held({log.log_start(), log.log_end(), log.epochs()},
                                     log.noted_high_watermark()) != replication::no_epoch;
    };
    CHECK(names_epoch());
    protocol::FetchResponse::Topic::Partition response;
    response.error_code = ErrorCode::offset_out_of_range;
    response.log_start_offset = 100;
    follower.partition->fetched(follower.partition->fetch_position(), response);
    wait(env, 1s);
    REQUIRE(log.log_start() == 100);
    CHECK_FALSE(names_epoch());
    response.error_code = ErrorCode::none;  // there was no space for records of it
    response.high_watermark = 200;
    follower.partition->fetched(follower.partition->fetch_position(), response);
    wait(env, 1s);
    CHECK(follower.partition->high_watermark() == 100);
    CHECK_FALSE(names_epoch());
    follower.respond(1);
    wait(env, 1s);
    CHECK(names_epoch());
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: a record that was deleted from the front of a batch is not found by its time, but "
    "the next one is") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition follower(env, {});
    const auto dated = [](const std::vector<std::int64_t>& dates) {
      protocol::BatchBuilder builder{protocol::BatchOptions()};
      for (const std::int64_t date : dates) builder.append(date, std::nullopt, std::nullopt);
      return std::move(builder).build().value();
    };
    follower.respond(std::vector<Slice>{dated({50, 20, 30}), dated({25, 40})});
    wait(env, 1s);
    const auto found = [&](std::int64_t timestamp) {
      return follower.partition->find_offset(timestamp, ReadFrom::any_replica).value().offset;
    };
    constexpr std::int64_t greatest = -3;
    CHECK(found(35) == 0);
    CHECK(found(greatest) == 0);
    REQUIRE(follower.partition->log().delete_records_before(1, 5).has_value());
    CHECK(found(0) == 1);
    CHECK(found(30) == 2);
    CHECK(found(35) == 4);
    CHECK(found(41) == -1);
    CHECK(found(greatest) == 4);
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: settings that its log could not take over are not in force, and are tried again") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition follower(env, {});
    TopicConfig config;
    config.segment_bytes = 1;
    CHECK_FALSE(follower.partition->configure(config).has_value());
    CHECK_FALSE(follower.partition->configured());
    config.segment_bytes = 1000;
    CHECK(follower.partition->configure(config).has_value());
    CHECK(follower.partition->configured());
    CHECK(follower.partition->log().config().segment_bytes == 1000);
    follower.partition->retire();
  });
}

TEST_CASE(
    "partition: a time that never ends, as Kafka's users write it, is as long as a log can count") {
  TopicConfig config;
  config.retention_ms = INT64_MAX;
  config.segment_ms = INT64_MAX;
  config.file_delete_delay_ms = INT64_MAX;
  const LogConfig log = log_config_of(config, 30s);
  CHECK(log.validate().has_value());
  CHECK(log.retention_ms > std::int64_t{100} * 365 * 24 * 3600 * 1000);
  config.retention_ms = -1;
  CHECK(log_config_of(config, 30s).retention_ms == -1);
}
