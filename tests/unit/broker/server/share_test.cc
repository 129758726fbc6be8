// Tests the leader's side of share groups over the wire protocol. tests/unit/broker/share covers
// its decisions.
#include "broker/share/manager.h"
#include "replicated_topic.h"

namespace faultline {
namespace {

using protocol::AcknowledgeType;

/// A member of the group "g" with its own connection. It fetches partition 0 of the topic "t".
struct ShareMember : RawClient {
  ShareMember(Env& env, std::string id, std::int32_t broker = 1)
      : RawClient(env, ClusterWorld::address(broker)),
        topic(metadata_of(*this, {"t"}).topics.at(0).topic_id) {
    request = {.group_id = "g", .member_id = std::move(id), .min_bytes = 1, .max_records = 500};
    request.topics = {{topic, {{0}}}};
  }

  /// Checks the acquired ranges, as "FIRST-LASTxCOUNT", or the error's name.
  void expect(const std::string& expected, std::int32_t wait_ms = 0) {
    request.max_wait_ms = wait_ms;
    response = call(request, 2);
    ++request.share_session_epoch;
    std::string got(response.error_code == ErrorCode::none ? "" : to_string(response.error_code));
    for (const auto& listed : response.responses) {
      const auto& result = listed.partitions.at(0);
      if (result.error_code != ErrorCode::none) got = to_string(result.error_code);
      for (const auto& [first, last, count] : result.acquired_records) {
        if (!got.empty()) got += " ";
        got += std::to_string(first) + "-" + std::to_string(last) + "x" + std::to_string(count);
      }
    }
    CHECK(got == expected);
  }

  void ack(std::int64_t first, std::int64_t last, AcknowledgeType type,
           ErrorCode expected = ErrorCode::none) {
    const protocol::ShareAcknowledgeRequest acks{"g",
                                                 request.member_id,
                                                 request.share_session_epoch++,
                                                 true,
                                                 {{topic, {{0, {{first, last, {type}}}}}}}};
    const ErrorCode got = call(acks, 2).responses.at(0).partitions.at(0).error_code;
    CHECK(got == expected);
  }

  void set(const std::string& key, const std::string& value) {
    constexpr std::int8_t group = 32;
    const auto result =
        call(protocol::IncrementalAlterConfigsRequest{{{group, "g", {{key, 0, value}}}}}, 1);
    CHECK(result.responses.at(0).error_code == ErrorCode::none);
  }
  void reset_to(std::int64_t offset) {
    const auto result =
        call(protocol::AlterShareGroupOffsetsRequest{"g", {{"t", {{0, offset}}}}}, 0);
    CHECK(result.error_code == ErrorCode::none);
  }

  Uuid topic;
  protocol::ShareFetchRequest request;
  protocol::ShareFetchResponse response;
};

std::vector<std::string> letter_values(ShareMember& member) {
  std::vector<std::string> values;
  protocol::BatchIterator batches(
      only(member.call(fetch_request("dlq.t", 0, 0), fetch_by_name)).records.joined());
  while (const std::optional<protocol::BatchView> batch = batches.next().value()) {
    const std::vector<protocol::Record> records = read_records(*batch).value();
    for (const protocol::Record& record : records)
      values.emplace_back(as_text(record.value.value_or(Slice()).bytes()));
  }
  return values;
}

/// The topic "t" has one batch of four records, and the group starts at offset 0.
struct ShareLeaderWorld : ClusterWorld {
  explicit ShareLeaderWorld(std::int32_t size = 1, std::int64_t bytes_max = 64 << 20)
      : ClusterWorld(size, [&](BrokerConfig& config) {
          config.offsets_topic_num_partitions = 1;
          config.offsets_topic_replication_factor = size;
          config.group_share_max_share_sessions = 2;
          config.share_leader_max_bytes = bytes_max;
        }) {
    world.run_for(1s);
    as_client([&](Env& env) {
      RawClient client(env, address(1));
      size == 1 ? create_topic(client, "t") : create_replicated(client, "t");
      client.call(protocol::FindCoordinatorRequest{"g", 0, {}}, 3);
      pass(env, 2s);
      ShareMember(env, "", partition_of(client, "__consumer_offsets").leader_id).reset_to(0);
      leader = partition_of(client, "t").leader_id;
      RawClient producer(env, address(leader));
      produce(producer, "t", 0, batch_of({"a", "b", "c", std::string(3000, 'd')}));
    });
  }

  static void pass(Env& env, Duration time) { sleep_until(env.clock.now() + time).value(); }
  void restart() {
    crash(1);
    start(1);
    world.run_for(2s);
  }

  std::int32_t leader = 1;
};

}  // namespace

TEST_CASE_METHOD(ShareLeaderWorld, "share: a lock ends with its connection or its renewed time") {
  as_client([](Env& env) {
    ShareMember(env, "gone").expect("0-3x1");
    ShareMember slow(env, "slow");
    slow.expect("0-3x2", 1000);
    pass(env, 25s);
    slow.ack(0, 1, AcknowledgeType::renew);

    ShareMember other(env, "other");
    other.expect("", 4000);
    other.expect("2-3x3", 2000);
    slow.ack(0, 3, AcknowledgeType::accept, ErrorCode::invalid_record_state);
    slow.ack(0, 1, AcknowledgeType::accept);
    ShareMember(env, "third").expect("SHARE_SESSION_LIMIT_REACHED");
  });
  world.run_for(62s);
  CHECK(broker(1).shares().commons().bytes == 0);
  CHECK(broker(1).shares().sessions().bytes() == 0);
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: a refused second session names the limit of sessions") {
  as_client([](Env& env) {
    ShareMember member(env, "first");
    member.expect("0-3x1");
    member.request.member_id = "second";
    member.request.share_session_epoch = 0;
    member.expect("SHARE_SESSION_LIMIT_REACHED");
    ShareMember(env, "second").expect("");
  });
  CHECK(broker(1).replicas().limit_refusals().count(write_limits::share_sessions) == 1);
  CHECK(broker(1).replicas().limit_refusals().count(write_limits::shares) == 0);
}

TEST_CASE_METHOD(ShareLeaderWorld,
                 "share: a reset is noticed, and the latest offset is chosen once") {
  as_client([](Env& env) {
    ShareMember first(env, "first");
    first.expect("0-3x1");
    first.ack(0, 3, AcknowledgeType::accept);
    first.reset_to(2);
    ShareMember second(env, "second");
    second.expect("2-3x1");
    second.reset_to(-1);
    second.ack(2, 3, AcknowledgeType::accept, ErrorCode::not_leader_or_follower);
    second.expect("");
    produce(second, "t", 0, batch_of({"e", "f", "g"}));
  });
  restart();
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.expect("4-6x1");
    member.ack(4, 6, AcknowledgeType::release);
    delete_records(member, "t", 5);
    member.expect("5-6x2");
    delete_topic(member, "t");
    member.expect("UNKNOWN_TOPIC_ID");
  });
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: deleted records are no lag, also without a member") {
  as_client([](Env& env) {
    RawClient client(env, address(1));
    delete_records(client, "t", 3);
    const auto described = client.call(protocol::DescribeShareGroupOffsetsRequest{{{"g"}}}, 1);
    CHECK(described.groups.at(0).topics.at(0).partitions.at(0).lag == 1);
  });
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: dead letters wait for their topic, also over a crash") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.t");
    member.set("errors.deadletterqueue.copy.record.enable", "true");
    create_topic(member, "dlq.t", 1, {{"max.message.bytes", "1000"}});
    member.expect("0-3x1");
    member.ack(0, 1, AcknowledgeType::accept);
    member.ack(2, 3, AcknowledgeType::reject);
    pass(env, 5s);
  });
  CHECK(broker(1).shares().commons().dead_letters == 0);
  restart();
  as_client([](Env& env) {
    ShareMember member(env, "m");
    set_config(member, "dlq.t", "errors.deadletterqueue.group.enable", "true");
    member.expect("", 2000);
    CHECK(letter_values(member) == std::vector<std::string>{"c"});
    pass(env, 3s);
  });
  CHECK(broker(1).shares().stopped_queues().size() == 1);

  as_client([](Env& env) {
    ShareMember member(env, "m");
    set_config(member, "dlq.t", "max.message.bytes", "4000");
    pass(env, 6s);
    CHECK(letter_values(member) == std::vector<std::string>{"c", std::string(3000, 'd')});
  });
  CHECK(broker(1).shares().stopped_queues().empty());
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: the batch of a dead letter is decompressed in a job") {
  const std::string value(200'000, 'x');
  Time rejected_at;
  as_client([&](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.t");
    member.set("errors.deadletterqueue.copy.record.enable", "true");
    create_topic(member, "dlq.t", 1, {{"errors.deadletterqueue.group.enable", "true"}});
    produce(member, "t", 0, batch_of({value}, 1'700'000'000'000, {.codec = protocol::Codec::zstd}));
    member.expect("0-3x1 4-4x1");
    rejected_at = world.now();
    member.ack(4, 4, AcknowledgeType::reject);
    pass(env, 2s);
    CHECK((letter_values(member) == std::vector{value}));
  });
  const sim::RunLog log = world.take_log();
  CHECK(std::ranges::count_if(log.records(), [&](const sim::TraceRecord& record) {
          return record.kind == sim::TraceKind::job_begin && record.at >= rejected_at;
        }) == 1);
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: dead letters count against their member's quota") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.t");
    create_topic(member, "dlq.t", 1, {{"errors.deadletterqueue.group.enable", "true"}});
    produce(member, "t", 0, batch_of(std::vector<std::string>(96)));
    const protocol::QuotaEntityPart client{"client-id", "raw"};
    member.call(protocol::AlterClientQuotasRequest{{{{client}, {{"producer_byte_rate", 200}}}}}, 1);
    member.expect("0-3x1 4-99x1");
    member.ack(0, 99, AcknowledgeType::reject);
    pass(env, 10s);
  });
  // A letter has about 200 bytes, and the first batch may have 16 KiB.
  CHECK(broker(1).shares().commons().dead_letters < 95);
  CHECK(broker(1).shares().stopped_queues().empty());
  world.run_for(120s);
  CHECK(broker(1).shares().commons().dead_letters == 100);
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: a member also pays for letters whose write has failed") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.t");
    // A compacted topic refuses the letters, because they have no key.
    create_topic(member, "dlq.t", 1,
                 {{"errors.deadletterqueue.group.enable", "true"}, {"cleanup.policy", "compact"}});
    produce(member, "t", 0, batch_of(std::vector<std::string>(96)));
    const protocol::QuotaEntityPart client{"client-id", "raw"};
    member.call(protocol::AlterClientQuotasRequest{{{{client}, {{"producer_byte_rate", 200}}}}}, 1);
    member.expect("0-3x1 4-99x1");
    member.ack(0, 99, AcknowledgeType::reject);
    pass(env, 1s);
    set_config(member, "dlq.t", "cleanup.policy", "delete");
    pass(env, 10s);
  });
  CHECK(broker(1).shares().commons().dead_letters == 0);
  world.run_for(240s);
  CHECK(broker(1).shares().commons().dead_letters == 100);
}

TEST_CASE_METHOD(ShareLeaderWorld,
                 "share: a member over its quota acknowledges, but acquires nothing") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    const protocol::QuotaEntityPart client{"client-id", "raw"};
    member.call(protocol::AlterClientQuotasRequest{{{{client}, {{"consumer_byte_rate", 200}}}}}, 1);
    const Time begin = env.clock.now();
    member.expect("0-3x1");
    member.ack(0, 3, AcknowledgeType::release);
    member.expect("");
    CHECK(env.clock.now() - begin < 1s);
    CHECK(member.response.throttle_time_ms > 3000);
    member.expect("0-3x2");
    CHECK(env.clock.now() - begin > 3s);
  });
}

TEST_CASE("share: without memory, a broker opens no share-partition and serves the open ones") {
  ShareLeaderWorld(1, 12'000).as_client([](Env& env) {
    ShareMember member(env, "m");
    produce(member, "t", 0, batch_of(std::vector<std::string>(20)));
    member.expect("0-3x1 4-9x1");
    ShareMember other(env, "m");
    other.request.group_id = "other";
    other.expect("KAFKA_STORAGE_ERROR");
    member.ack(0, 9, AcknowledgeType::accept);
    member.expect("10-19x1");
  });
}

TEST_CASE("share: a large group leaves memory for a small one") {
  ShareLeaderWorld(1, 4 << 20).as_client([](Env& env) {
    ShareMember large(env, "m");
    grow_topic(large, "t", 500);
    ShareLeaderWorld::pass(env, 10s);
    protocol::AlterShareGroupOffsetsRequest reset{"large", {{"t"}}};
    large.request.group_id = "large";
    large.request.topics[0].partitions.clear();
    for (std::int32_t index = 0; index < 500; ++index) {
      reset.topics[0].partitions.push_back({index, 0});
      large.request.topics[0].partitions.push_back({index});
    }
    large.call(reset, 0);
    large.expect("0-3x1");
    CHECK(large.response.responses.at(0).partitions.back().error_code ==
          ErrorCode::kafka_storage_error);
    ShareMember(env, "small").expect("0-3x1");
  });
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: a slow member gets its partitions in turn") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    grow_topic(member, "t", 2);
    pass(env, 1s);
    produce(member, "t", 1, batch_of({"a", "b", "c", "d"}));
    member.call(protocol::AlterShareGroupOffsetsRequest{"g", {{"t", {{1, 3}}}}}, 0);
    member.request.topics[0].partitions.push_back({1});
    member.request.max_records = 1;
    member.request.share_acquire_mode = protocol::ShareAcquireMode::record_limit;
    member.expect("0-0x1");
    pass(env, 1s);
    member.ack(0, 0, AcknowledgeType::accept);
    member.expect("3-3x1");
  });
}

// A process cancels all fibers when an exception escapes from one, and exits once they have ended.
TEST_CASE_METHOD(ShareLeaderWorld, "share: cancellation ends the retries of dead letters") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.absent");
    member.expect("0-3x1");
    member.ack(0, 3, AcknowledgeType::reject);
    pass(env, 5s);
  });
  TaskGroup& fibers = broker(1).shares().commons().tasks;
  REQUIRE(broker(1).shares().commons().dead_letter_failures > 0);
  REQUIRE(fibers.size() > 0);
  world.schedule(world.now(), [&] { fibers.cancel(); });
  world.run_for(1s);
  CHECK(fibers.size() == 0);
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: a deleted group gets no dead letters") {
  as_client([](Env& env) {
    ShareMember member(env, "m");
    member.set("errors.deadletterqueue.topic.name", "dlq.absent");
    member.expect("0-3x1");
    member.ack(0, 3, AcknowledgeType::reject);
    member.call(protocol::DeleteGroupsRequest{{"g"}}, 2);
  });
  world.run_for(5s);
  CHECK(broker(1).shares().groups().empty());
}

TEST_CASE_METHOD(ShareLeaderWorld, "share: a small fetch passes a compacted gap to a large batch") {
  as_client([](Env& env) {
    RawClient client(env, address(1));
    delete_topic(client, "t");
    create_topic(client, "t", 1, {{"cleanup.policy", "compact"}, {"segment.bytes", "1048576"}});
    pass(env, 1s);
    // The second batch fills a segment of its own.
    for (const std::size_t bytes : {1U, 1'048'476U, 1U}) {
      protocol::BatchBuilder batch;
      batch.append(1'700'000'000'000, as_bytes("key"), as_bytes(std::string(bytes, 'x')));
      produce(client, "t", 0, std::move(batch).build().value());
    }
    pass(env, 60s);

    ShareMember member(env, "m");
    member.reset_to(0);
    member.request.max_bytes = 1;
    member.expect("1-1x1");
  });
}

TEST_CASE("share: the acknowledgements of a fetch fit into a request") {
  ShareLeaderWorld cluster;
  cluster.config(1).max_request_elements = 1000;
  cluster.restart();
  cluster.as_client([](Env& env) {
    ShareMember member(env, "m");
    produce(member, "t", 0, batch_of(std::vector<std::string>(500)));
    member.request.share_acquire_mode = protocol::ShareAcquireMode::record_limit;
    member.expect("0-250x1");
  });
}

TEST_CASE("share: a leader that is cut off neither delivers nor confirms") {
  ShareLeaderWorld cluster(brokers);
  const std::int32_t old = cluster.leader;
  cluster.as_client([&](Env& env) {
    ShareMember stale(env, "stale", old);
    stale.expect("0-3x1");
    stale.ack(2, 3, AcknowledgeType::release);
    cluster.world.schedule(cluster.world.now(), [&] {
      for (const std::int32_t id : {other_than(old), other_than(other_than(old))}) {
        cluster.world.clog(cluster.node(old), cluster.node(id));
        cluster.world.clog(cluster.node(id), cluster.node(old));
      }
    });
    ShareLeaderWorld::pass(env, 20s);

    RawClient client(env, ClusterWorld::address(other_than(old)));
    ShareMember fresh(env, "fresh", partition_of(client, "t").leader_id);
    fresh.expect("0-1x1 2-3x2");
    fresh.ack(2, 3, AcknowledgeType::accept);
    stale.expect("");
    stale.ack(0, 1, AcknowledgeType::accept, ErrorCode::coordinator_not_available);
    // These offsets are now below a start offset that was never stored.
    stale.ack(0, 1, AcknowledgeType::accept, ErrorCode::coordinator_not_available);
  });
}

}  // namespace faultline
