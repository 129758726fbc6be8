// Tests fetch sessions (KIP-227): what consumers and followers receive, and what a leader concludes
// from a follower's silence.
#include "base/random.h"
#include "cluster_world.h"
#include "replicated_topic.h"
#include "requests.h"

namespace faultline {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;

/// The client's side of a session on topic "t".
struct SessionClient {
  RawClient& client;
  FetchRequest next{};
  std::int32_t min_bytes = 1;

  SessionClient& name(std::int32_t partition, std::int64_t offset, std::int32_t leader_epoch = -1) {
    next.topics.push_back({"t", {}, {at_offset(partition, offset)}});
    next.topics.back().partitions[0].current_leader_epoch = leader_epoch;
    return *this;
  }
  SessionClient& forget(std::int32_t partition) {
    next.forgotten_topics_data.push_back({"t", {}, {partition}});
    return *this;
  }
  void send(std::int32_t max_wait_ms = 0) {
    next.session_epoch = next.session_id == 0 ? 0 : next.session_epoch + 1;
    next.min_bytes = min_bytes;
    next.max_wait_ms = max_wait_ms;
    client.send(next, fetch_by_name);
    next.topics.clear();
    next.forgotten_topics_data.clear();
  }
  FetchResponse receive() {
    FetchResponse response = client.receive<FetchResponse>(fetch_by_name);
    next.session_id = response.session_id;
    return response;
  }
  FetchResponse fetch(std::int32_t max_wait_ms = 0) {
    send(max_wait_ms);
    return receive();
  }
};

using Indexes = std::vector<std::int32_t>;

Indexes reported_in(const FetchResponse& response) {
  REQUIRE(response.error_code == ErrorCode::none);
  Indexes indexes;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) indexes.push_back(partition.partition_index);
  }
  return indexes;
}

void idle_for(Env& env, Duration time) {
  const Result<> slept = sleep_until(env.clock.now() + time);
  REQUIRE(slept.has_value());
}

TEST_CASE(
    "fetch session: a response lists only changed partitions, and a write to any partition ends "
    "the wait") {
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient writer(env);
    RawClient reader(env);
    REQUIRE(create_topic(writer, "t", 3) == ErrorCode::none);
    SessionClient session{reader};
    REQUIRE(reported_in(session.name(0, 0).name(1, 0).name(2, 0).fetch()) == Indexes{0, 1, 2});
    Time begin = env.clock.now();
    REQUIRE(reported_in(session.fetch(300)).empty());
    REQUIRE(env.clock.now() - begin >= 300ms);

    session.send(5'000);
    idle_for(env, 100ms);
    begin = env.clock.now();
    produce(writer, "t", 1, batch_of({"x"}));
    REQUIRE(values_of(session.receive()) == std::vector<std::string>{"x"});
    REQUIRE(env.clock.now() - begin < 100ms);
    // The client has not advanced its offset, so it gets the record again.
    REQUIRE(values_of(session.fetch()) == std::vector<std::string>{"x"});
    REQUIRE(reported_in(session.name(1, 1).forget(2).fetch()).empty());
    produce(writer, "t", 2, batch_of({"y"}));
    REQUIRE(reported_in(session.fetch()).empty());

    REQUIRE(delete_topic(writer, "t") == ErrorCode::none);
    // An error is repeated in every response.
    for (int i = 0; i < 2; ++i) REQUIRE(reported_in(session.fetch()) == Indexes{0, 1});
    REQUIRE(session.forget(0).forget(1).fetch().session_id == 0);
  });
}

TEST_CASE("fetch session: a consumer with many active partitions still waits for its min_bytes") {
  constexpr std::int32_t partitions = 120;
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient writer(env);
    RawClient reader(env);
    REQUIRE(create_topic(writer, "t", partitions) == ErrorCode::none);
    SessionClient session{reader};
    for (std::int32_t i = 0; i < partitions; ++i) session.name(i, 0);
    REQUIRE(std::ssize(reported_in(session.fetch())) == partitions);

    // Partition 0 rests, so a write to it starts another round of the waiting fetch.
    for (std::int32_t i = 1; i < partitions; ++i) session.name(i, 0);
    session.min_bytes = 10'000;
    const Time begin = env.clock.now();
    session.send(5'000);
    idle_for(env, 100ms);
    produce(writer, "t", 0, batch_of({"x"}));
    CHECK(reported_in(session.receive()) == Indexes{0});
    CHECK(env.clock.now() - begin >= 5s);
  });
}

TEST_CASE("fetch session: a partition that returned records moves to the end of the order") {
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t", 2) == ErrorCode::none);
    for (const std::int32_t partition : {0, 1})
      produce(client, "t", partition, batch_of({std::to_string(partition)}));
    SessionClient session{client};
    session.name(0, 0).name(1, 0).next.max_bytes = 1;
    for (const std::string value : {"0", "1", "0"}) {
      const FetchResponse response = session.fetch();
      REQUIRE(values_of(response.responses.at(0).partitions.at(0).records) == std::vector{value});
    }
  });
}

TEST_CASE(
    "fetch session: a wrong id, epoch or topic naming is an error, and closing a session ends its "
    "waiting request") {
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient reader(env);
    RawClient other(env);
    REQUIRE(create_topic(other, "t") == ErrorCode::none);
    SessionClient session{reader};
    const std::int32_t id = session.name(0, 0).fetch().session_id;
    const auto error_of = [&](std::int32_t session_id, std::int32_t epoch, Version version) {
      FetchRequest request;
      request.session_id = session_id;
      request.session_epoch = epoch;
      return other.call(request, version).error_code;
    };
    REQUIRE(error_of(id ^ 1, 1, fetch_by_name) == ErrorCode::fetch_session_id_not_found);
    REQUIRE(error_of(id, 2, fetch_by_name) == ErrorCode::invalid_fetch_session_epoch);
    REQUIRE(error_of(id, 1, fetch_by_id) == ErrorCode::fetch_session_topic_id_error);
    session.send(10'000);
    idle_for(env, 100ms);
    const Time begin = env.clock.now();
    REQUIRE(error_of(id, -1, fetch_by_name) == ErrorCode::none);
    REQUIRE(session.receive().error_code == ErrorCode::fetch_session_id_not_found);
    REQUIRE(env.clock.now() - begin < 100ms);
  });
}

TEST_CASE(
    "fetch session: a full cache opens no new session until an existing session has been idle for "
    "two minutes") {
  BrokerConfig config = test_config();
  config.max_incremental_fetch_session_cache_slots = 1;
  BrokerWorld broker(config);
  broker.as_client([&](Env& env) {
    RawClient client(env);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    SessionClient first{client};
    SessionClient second{client};
    REQUIRE(first.name(0, 0).fetch().session_id != 0);
    const FetchResponse declined = second.name(0, 0).fetch();
    REQUIRE(declined.session_id == 0);
    REQUIRE(reported_in(declined) == Indexes{0});
    idle_for(env, 121s);
    REQUIRE(second.name(0, 0).fetch().session_id != 0);
    REQUIRE(first.fetch().error_code == ErrorCode::fetch_session_id_not_found);
  });
}

TEST_CASE("fetch session: a session has the same partition limit as a request") {
  BrokerConfig config = test_config();
  config.max_request_elements = 1000;
  BrokerWorld broker(config);
  broker.as_client([&](Env& env) {
    RawClient client(env);
    SessionClient session{client};
    for (std::int32_t partition = 0; partition < 1000; ++partition) {
      session.name(partition, 0);
      if (partition % 100 == 99) REQUIRE(session.fetch().session_id != 0);
    }
    REQUIRE(session.name(1000, 0).fetch().error_code == ErrorCode::fetch_session_id_not_found);
  });
}

TEST_CASE("fetch session: incremental responses always add up to the same result as full fetches") {
  constexpr std::int32_t partitions = 4;
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RandomStream random(1);
    RawClient client(env);
    REQUIRE(create_topic(client, "t", partitions) == ErrorCode::none);
    SessionClient session{client};
    std::map<std::int32_t, std::int64_t> offsets;
    std::map<std::int32_t, FetchResponse::Topic::Partition> known;
    for (int step = 0; step < 500; ++step) {
      const auto partition = static_cast<std::int32_t>(random.below(partitions));
      const std::int64_t end =
          std::max<std::int64_t>(list_offset(client, "t", latest, -1, 8, partition).offset, 0);
      const std::uint64_t action = offsets.empty() ? 0 : random.below(20);
      if (action < 10) {
        offsets[partition] =
            action == 9
                ? static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end + 2)))
                : end;
        session.name(partition, offsets[partition]);
      } else if (action < 15) {
        produce(client, "t", partition, batch_of({std::to_string(step)}));
      } else if (action < 17 && offsets.size() > 1) {
        offsets.erase(partition);
        session.forget(partition);
      } else if (action < 19) {
        delete_records(client, "t", -1);
      } else {
        REQUIRE(delete_topic(client, "t") == ErrorCode::none);
        REQUIRE(create_topic(client, "t", partitions) == ErrorCode::none);
      }
      for (auto& [index, result] : known) result.records = {};
      const FetchResponse response = session.fetch();
      REQUIRE(response.session_id != 0);
      for (const auto& topic : response.responses) {
        for (const auto& result : topic.partitions) known[result.partition_index] = result;
      }
      for (const auto& [index, offset] : offsets) {
        const auto whole = only(client.call(fetch_request("t", index, offset), fetch_by_name));
        CAPTURE(step, index);
        REQUIRE(known.at(index).error_code == whole.error_code);
        REQUIRE(known.at(index).high_watermark == whole.high_watermark);
        REQUIRE(known.at(index).log_start_offset == whole.log_start_offset);
        REQUIRE(values_of(known.at(index).records) == values_of(whole.records));
      }
    }
  });
}

TEST_CASE(
    "fetch session: a partition that is not named again keeps its leader epoch, and is fenced "
    "(KAFKA-9338)") {
  ClusterWorld cluster(brokers);
  std::int32_t leader_id = 0;
  FetchRequest in_session;
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    REQUIRE(create_replicated(any, "t") == ErrorCode::none);
    const auto partition = partition_of(any, "t");
    leader_id = partition.leader_id;
    idle_for(env, quiet);
    RawClient replica(env, ClusterWorld::address(other_than(leader_id)));
    SessionClient session{replica};
    REQUIRE(only(session.name(0, 0, partition.leader_epoch).fetch()).error_code == ErrorCode::none);
    REQUIRE(reported_in(session.fetch()).empty());
    in_session = session.next;
  });
  REQUIRE(cluster.stop(leader_id).has_value());
  cluster.as_client([&](Env& env) {
    idle_for(env, quiet);
    RawClient replica(env, ClusterWorld::address(other_than(leader_id)));
    SessionClient session{replica, in_session};
    REQUIRE(only(session.fetch()).error_code == ErrorCode::fenced_leader_epoch);
  });
}

/// A cluster with topic "t" and one record. All replicas have been idle for longer than the lag
/// time.
struct RestingCluster {
  RestingCluster() {
    cluster.as_client([&](Env& env) {
      RawClient any(env, ClusterWorld::address(1));
      REQUIRE(create_replicated(any, "t") == ErrorCode::none);
      leader_id = partition_of(any, "t").leader_id;
      RawClient leader(env, ClusterWorld::address(leader_id));
      produce_to_leader(env, leader, "t", "first");
      idle_for(env, 2 * quiet);
    });
  }
  const replication::Leader& rules() {
    return *cluster.broker(leader_id).replicas().partition("t", 0).value()->leading();
  }

  ClusterWorld cluster{brokers,
                       [](BrokerConfig& config) { config.replica_lag_time_max_ms = 3'000; }};
  std::int32_t leader_id = 0;
};

TEST_CASE(
    "fetch session: an idle partition causes no reads, and its followers stay in sync at the next "
    "write") {
  RestingCluster resting;
  const std::int32_t partition_epoch = resting.rules().isr().committed().partition_epoch;
  resting.cluster.as_client([&](Env& env) {
    const auto caught_up_at = [&] {
      return resting.rules().followers().at(other_than(resting.leader_id)).caught_up_at();
    };
    const std::optional<Time> before = caught_up_at();
    idle_for(env, quiet);
    REQUIRE(caught_up_at() == before);
    RawClient leader(env, ClusterWorld::address(resting.leader_id));
    const Time begin = env.clock.now();
    REQUIRE(produce(leader, "t", 0, batch_of({"x"})).error_code == ErrorCode::none);
    REQUIRE(env.clock.now() - begin < 100ms);
    idle_for(env, quiet);
  });
  REQUIRE(resting.rules().isr().committed().partition_epoch == partition_epoch);
}

TEST_CASE("fetch session: one follower's restart causes no read for another that is at rest") {
  RestingCluster resting;
  const std::int32_t stays = other_than(resting.leader_id);
  const std::int32_t restarts = 1 + 2 + 3 - resting.leader_id - stays;
  const auto caught_up_at = [&] { return resting.rules().followers().at(stays).caught_up_at(); };
  const auto isr_size = [&] { return resting.rules().isr().committed().isr.size(); };
  const std::optional<Time> before = caught_up_at();

  REQUIRE(resting.cluster.stop(restarts).has_value());
  REQUIRE(isr_size() == 2);
  resting.cluster.start(restarts);
  resting.cluster.run_until([&] { return isr_size() == 3; }, 1s);
  REQUIRE(caught_up_at() == before);
}

TEST_CASE("fetch session: a follower's session corrects a stale position set by a delayed fetch") {
  RestingCluster resting;
  const std::int32_t follower = other_than(resting.leader_id);
  resting.cluster.as_client([&](Env& env) {
    RawClient delayed(ClusterWorld::connect_as_member(env, resting.leader_id));
    FetchRequest request = fetch_request("t", 0, 0);
    request.replica_id = follower;
    REQUIRE(values_of(delayed.call(request, fetch_by_name)) == std::vector<std::string>{"first"});
    idle_for(env, 1s);
  });
  REQUIRE(resting.rules().followers().at(follower).log_end() == 1);
}

TEST_CASE(
    "fetch session: omitting a partition acknowledges nothing, and consumers cannot use a "
    "follower's session") {
  RestingCluster resting;
  const std::int32_t follower = other_than(resting.leader_id);
  resting.cluster.crash(follower);
  resting.cluster.as_client([&](Env& env) {
    RawClient leader(env, ClusterWorld::address(resting.leader_id));
    RawClient replica(ClusterWorld::connect_as_member(env, resting.leader_id));
    SessionClient session{replica};
    session.next.replica_id = follower;
    session.name(0, 1).fetch();
    REQUIRE(reported_in(session.fetch()).empty());
    SessionClient consumer{leader, session.next};
    consumer.next.replica_id = -1;
    REQUIRE(consumer.fetch().error_code == ErrorCode::fetch_session_id_not_found);

    REQUIRE(produce(leader, "t", 0, batch_of({"x"}), 1).error_code == ErrorCode::none);
    idle_for(env, 100ms);
    for (int i = 0; i < 2; ++i)
      REQUIRE(values_of(session.fetch()) == std::vector<std::string>{"x"});
    REQUIRE(resting.rules().high_watermark() == 1);
    REQUIRE(only(session.name(0, 2).fetch()).high_watermark == 2);
  });
}

}  // namespace
}  // namespace faultline
