// Tests a single replica on a full or slow disk.
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;

TEST_CASE("partition: a follower with a full disk fetches only from its durable end") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    TopicConfig config;
    config.segment_bytes = 300;  // A segment holds two batches.
    LonePartition follower(env, config);
    follower.respond(1);
    wait(env, 1s);
    REQUIRE(follower.may_fetch());
    PartitionLog& log = *follower.partition->edit_log();
    REQUIRE(log.durable_end() == 1);

    // The disk has space to finish the first segment but not for the second. It fills up while the
    // first segment is still being synced.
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
    "partition: a follower below its leader's log start waits for disk space before it starts "
    "over") {
  on_a_node([](sim::World& world, sim::NodeId node, Env& env) {
    LonePartition follower(env, {});
    follower.respond(2);
    wait(env, 1s);
    PartitionLog& log = *follower.partition->edit_log();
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
    "partition: a log emptied by truncation reports no epoch until records arrive, regardless of "
    "the watermark") {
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
    response.error_code = ErrorCode::none;  // The response had no room for records.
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

TEST_CASE("partition: a timestamp search skips records deleted from the front of a batch") {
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
    REQUIRE(follower.partition->edit_log()->delete_records_before(1, 5).has_value());
    CHECK(found(0) == 1);
    CHECK(found(30) == 2);
    CHECK(found(35) == 4);
    CHECK(found(41) == -1);
    CHECK(found(greatest) == 4);
    follower.partition->retire();
  });
}

TEST_CASE("partition: settings that the log fails to apply do not take effect, and are retried") {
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

TEST_CASE("partition: Kafka's value for an unlimited time maps to the log's maximum duration") {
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

TEST_CASE("partition: a follower stores no fragment of a batch") {
  const DiskBudget budget{.spare_bytes = GENERATE(600, 1 << 20), .reserve_bytes = 1000};
  on_a_node([&](sim::World&, sim::NodeId, Env& env) {
    LogContext context = LogContext::of(env);
    context.budget = &budget;
    LonePartition follower(env, {}, 0, {1, 2}, &context);
    const Slice marker = protocol::marker_batch(7, 0, {true, 0, 0}, 1).bytes();
    protocol::FetchResponse::Topic::Partition response;
    response.records.append(Slice::copy_of("\xff\xff\xff"));
    follower.partition->fetched(follower.partition->fetch_position(), response);
    CHECK_FALSE(follower.partition->being_cut());
    wait(env, 1s);
    CHECK(follower.partition->log_end_offset() == 0);
    follower.respond(std::vector{marker});  // A marker may use the disk's reserve.
    CHECK(follower.partition->log_end_offset() == 1);
    follower.partition->retire();
  });
}

TEST_CASE("partition: a lower flush.ms also applies to records that already wait for a sync") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    TopicConfig config;
    config.flush_messages = 1000;
    LonePartition follower(env, config);
    for (const int flush_ms : {20'000, 100}) {
      config.flush_ms = flush_ms;
      REQUIRE(follower.partition->configure(config).has_value());
      follower.respond(1);
      wait(env, 1s);
      CHECK(follower.partition->log().durable_end() == (flush_ms == 100 ? 2 : 0));
    }
    follower.partition->retire();
  });
}

TEST_CASE("partition: an empty compacted log forgets its open transactions before it copies") {
  const bool is_open = GENERATE(false, true);
  on_a_node([&](sim::World&, sim::NodeId, Env& env) {
    TopicConfig config;
    config.cleanup_policy = "compact,delete";
    LonePartition follower(env, config);
    follower.respond(std::vector{batch_of(
        "a",
        {.producer_id = 7, .producer_epoch = 0, .base_sequence = 0, .transactional = is_open})});
    wait(env, 1s);
    PartitionLog& log = *follower.partition->edit_log();
    REQUIRE(log.delete_records_before(1, 1).has_value());
    follower.respond(1);
    wait(env, 1s);
    CHECK(log.log_end() == (is_open ? 1 : 2));
    CHECK(log.producers().transactions().unstable_producers().empty());
    follower.partition->retire();
  });
}
