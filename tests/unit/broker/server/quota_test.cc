// Tests quotas over the wire protocol, in virtual time. The raw client ignores throttle_time_ms, so
// only muting slows it down. tests/interop/test_quotas.py covers request_percentage, because only
// jobs take time in the simulator (jobs_test.cc).
#include "cluster_world.h"
#include "requests.h"

namespace faultline {
namespace {

const protocol::QuotaEntityPart raw_client_id{"client-id", "raw"};

/// Without a value the quota is removed.
void set_quota(RawClient& client, const protocol::QuotaEntityPart& entity, const std::string& key,
               std::optional<double> value) {
  const protocol::AlterClientQuotasRequest request{
      {{{entity}, {{key, value.value_or(0), !value}}}}};
  const ErrorCode code = client.call(request, 1).entries.at(0).error_code;
  REQUIRE(code == ErrorCode::none);
}

protocol::ProduceRequest produce_bytes(std::size_t bytes, std::int16_t acks = -1) {
  return produce_request("t", 0, batch_of({std::string(bytes, 'x')}), acks);
}

void fill_topic(RawClient& client, int batches, std::size_t bytes) {
  const ErrorCode created = create_topic(client, "t");
  REQUIRE(created == ErrorCode::none);
  for (int i = 0; i < batches; ++i) client.call(produce_bytes(bytes), newest_produce);
}

TEST_CASE(
    "quota: a producer over its quota gets its response at once, and its next request is read "
    "after the delay") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    fill_topic(client, 0, 0);
    set_quota(client, {"user", "ANONYMOUS"}, "producer_byte_rate", 1000);
    const Time begin = env.clock.now();
    const auto response = client.call(produce_bytes(13'000), newest_produce);
    CHECK(only(response).error_code == ErrorCode::none);
    CHECK(response.throttle_time_ms == Catch::Approx(3100).margin(100));
    CHECK(env.clock.now() - begin < 200ms);
    RawClient other(env);
    metadata_of(other, {});
    CHECK(env.clock.now() - begin < 400ms);
    const std::int32_t later_throttle_ms = metadata_of(client, {}).throttle_time_ms;
    CHECK(later_throttle_ms == 0);
    CHECK(env.clock.now() - begin > 3s);
    CHECK(env.clock.now() - begin < 4s);
  });
}

TEST_CASE("quota: a producer with acks=0 that never waits keeps to its quota, and loses nothing") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    fill_topic(client, 0, 0);
    set_quota(client, raw_client_id, "producer_byte_rate", 1000);
    const Time begin = env.clock.now();
    for (int i = 0; i < 30; ++i) client.send_unanswered(produce_bytes(900, 0), newest_produce);
    RawClient other(env);
    static_cast<void>(sleep_until(begin + 10s));
    const std::int64_t half_way = list_offset(other, "t", latest).offset;
    CHECK(half_way == Catch::Approx(20).margin(1));
    static_cast<void>(sleep_until(begin + 25s));
    const std::int64_t at_the_end = list_offset(other, "t", latest).offset;
    CHECK(at_the_end == 30);
  });
}

TEST_CASE(
    "quota: muting ends early when the quota is removed, when the peer has gone, and when the "
    "broker stops") {
  BrokerWorld broker;
  broker.as_client([&](Env& env) {
    RawClient admin(env);
    fill_topic(admin, 0, 0);
    const auto mute = [&](RawClient& client) {
      set_quota(admin, raw_client_id, "producer_byte_rate", 10);
      const std::int32_t delay_ms =
          client.call(produce_bytes(10'000), newest_produce).throttle_time_ms;
      CHECK(delay_ms > 900'000);
      client.send(protocol::ApiVersionsRequest{}, 0);
    };
    const Time begin = env.clock.now();
    RawClient released(env);
    mute(released);
    set_quota(admin, raw_client_id, "producer_byte_rate", std::nullopt);
    released.receive<protocol::ApiVersionsResponse>(0);
    CHECK(env.clock.now() - begin < 3s);

    {
      RawClient gone(env);
      mute(gone);
    }
    static_cast<void>(sleep_until(env.clock.now() + 3s));
    CHECK(broker.server().connection_count() == 2);

    mute(released);
    broker.order_stop();
    released.end();
    CHECK(env.clock.now() - begin < 20s);
  });
}

TEST_CASE("quota: a batch that is larger than the whole budget reaches its consumer (KAFKA-9677)") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    fill_topic(client, 3, 50'000);
    set_quota(client, raw_client_id, "consumer_byte_rate", 1000);
    const Time begin = env.clock.now();
    for (std::int64_t offset = 0; offset < 3; ++offset) {
      if (offset > 0) {
        const auto empty = client.call(fetch_request("t", 0, offset), fetch_by_name);
        CHECK(empty.responses.empty());
        CHECK(empty.throttle_time_ms == Catch::Approx(50'000).margin(500));
      }
      const auto response = client.call(fetch_request("t", 0, offset), fetch_by_name);
      REQUIRE(values_of(response).size() == 1);
    }
    CHECK(env.clock.now() - begin > 90s);
  });
}

TEST_CASE(
    "quota: a fetch is cut to the budget, and beyond it the response is empty, also in a session") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    fill_topic(client, 10, 3000);
    set_quota(client, raw_client_id, "consumer_byte_rate", 1000);
    const auto first = client.call(fetch_request("t", 0, 0), fetch_by_name);
    CHECK(values_of(first).size() == 3);
    CHECK(first.throttle_time_ms == 0);
    const auto second = client.call(fetch_request("t", 0, 3), fetch_by_name);
    CHECK(second.responses.empty());
    CHECK(second.throttle_time_ms > 2000);

    RawClient other(env);
    protocol::FetchRequest in_session = fetch_request("t", 0, 3);
    in_session.session_epoch = 0;
    const auto empty = other.call(in_session, fetch_by_name);
    CHECK(empty.error_code == ErrorCode::none);
    CHECK(values_of(empty).empty());
    CHECK(empty.throttle_time_ms > 1500);
    in_session.session_id = empty.session_id;
    in_session.session_epoch = 1;
    in_session.topics.clear();
    const auto after_the_delay = other.call(in_session, fetch_by_name);
    CHECK(values_of(after_the_delay).size() == 1);
  });
}

TEST_CASE("quota: consumers that share a budget keep to it together, and none of them starves") {
  BrokerWorld broker;
  broker.as_client([](Env& env) {
    RawClient client(env);
    fill_topic(client, 1, 5000);
    set_quota(client, {"client-id", std::nullopt}, "consumer_byte_rate", 5000);
  });
  std::array<std::size_t, 3> batches{};
  int running = 0;
  for (std::size_t& read : batches) {
    ++running;
    broker.spawn_client([&](Env& env) {
      RawClient client(env);
      for (const Time end = env.clock.now() + 100s; env.clock.now() < end;) {
        const auto response = client.call(fetch_request("t", 0, 0), fetch_by_name);
        if (!response.responses.empty()) read += values_of(response).size();
      }
      --running;
    });
  }
  broker.run_until([&] { return running == 0; }, 200s);
  CHECK(batches[0] + batches[1] + batches[2] == Catch::Approx(110).margin(6));
  CHECK(std::ranges::min(batches) >= 30);
}

TEST_CASE(
    "quota: topics beyond controller_mutation_rate are refused, and older versions are only "
    "delayed") {
  BrokerWorld().as_client([](Env& env) {
    RawClient client(env);
    set_quota(client, {"user", std::nullopt}, "controller_mutation_rate", 1);
    protocol::CreateTopicsRequest request;
    request.topics = {{"a", 8, 1, {}, {}}, {"b", 8, 1, {}, {}}, {"c", 8, 1, {}, {}}};
    const auto response = client.call(request, 6);
    std::map<std::string, ErrorCode> codes;
    for (const auto& topic : response.topics) codes[topic.name] = topic.error_code;
    CHECK(codes == std::map<std::string, ErrorCode>{{"a", ErrorCode::none},
                                                    {"b", ErrorCode::none},
                                                    {"c", ErrorCode::throttling_quota_exceeded}});
    CHECK(response.throttle_time_ms == 5000);

    const auto on_new_connection = [&](const auto& call) {
      RawClient other(env);
      return call(other);
    };
    const std::vector<ErrorCode> in_debt{
        on_new_connection([](RawClient& other) { return grow_topic(other, "a", 9); }),
        on_new_connection([](RawClient& other) { return delete_topic(other, "a"); })};
    CHECK(in_debt == std::vector(2, ErrorCode::throttling_quota_exceeded));
    protocol::MetadataRequest missing;
    missing.topics = {{{{}, "missing"}}};
    missing.allow_auto_topic_creation = true;
    const auto not_created = RawClient(env).call(missing, 12);
    CHECK(not_created.topics.at(0).error_code == ErrorCode::unknown_topic_or_partition);
    CHECK(not_created.throttle_time_ms == 0);

    request.topics.erase(request.topics.begin());
    const auto of_old_client = RawClient(env).call(request, 5);
    CHECK(of_old_client.topics.at(0).error_code == ErrorCode::topic_already_exists);
    CHECK(of_old_client.topics.at(1).error_code == ErrorCode::none);
    CHECK(of_old_client.throttle_time_ms == Catch::Approx(12'500).margin(500));
  });
}

TEST_CASE("quota: connections over the rate limit wait up to a second, and are otherwise closed") {
  const bool is_of_address = GENERATE(false, true);
  BrokerConfig config = test_config();
  if (!is_of_address) config.max_connection_creation_rate = 2;
  BrokerWorld broker(config);
  if (is_of_address) {
    broker.as_client([](Env& env) {
      RawClient client(env);
      set_quota(client, {"ip", std::nullopt}, "connection_creation_rate", 2);
    });
  }
  const auto served_of = [&](const std::string& host, int connections) {
    int served = 0;
    const sim::NodeId machine = broker.world.add_node(host, {host}, [&](Env& env) {
      TaskGroup clients(env.tasks);
      for (int i = 0; i < connections; ++i)
        clients.spawn("client", [&] {
          served += RawClient(env).try_call(protocol::ApiVersionsRequest{}, 0).has_value() ? 1 : 0;
        });
      clients.join();
    });
    broker.run_until([&] { return !broker.world.is_running(machine); }, 10s);
    return served;
  };
  CHECK(served_of("first", 40) == 22);
  CHECK(served_of("second", 10) == (is_of_address ? 10 : 2));
}

TEST_CASE(
    "quota: default quotas reach every broker, and hold for clients but not for the nodes of the "
    "cluster") {
  const bool requires_key = GENERATE(true, false);
  ClusterWorld cluster(brokers, [&](BrokerConfig& config) {
    config.default_replication_factor = 3;
    config.topic_defaults.min_insync_replicas = 3;
    config.cluster_key->required = requires_key;
  });
  cluster.as_client([&](Env& env) {
    RawClient any(env, ClusterWorld::address(1));
    RawClient admin(env, ClusterWorld::address(metadata_of(any, {}).controller_id % brokers + 1));
    fill_topic(admin, 0, 0);
    set_quota(admin, {"user", std::nullopt}, "consumer_byte_rate", 100);
    const auto described = admin.call(protocol::DescribeClientQuotasRequest{}, 1);
    CHECK(described.entries.value().size() == 1);

    static_cast<void>(sleep_until(env.clock.now() + 1s));
    RawClient client(env, ClusterWorld::address(
                              metadata_of(any, {"t"}).topics.at(0).partitions.at(0).leader_id));
    const Time begin = env.clock.now();
    for (int i = 0; i < 5; ++i) {
      const auto response = client.call(produce_bytes(50'000), newest_produce);
      CHECK(only(response).error_code == ErrorCode::none);
    }
    CHECK(env.clock.now() - begin < 5s);
    client.call(fetch_request("t", 0, 0), fetch_by_name);
    const auto fetched = client.call(fetch_request("t", 0, 1), fetch_by_name);
    CHECK(fetched.throttle_time_ms > 400'000);
  });
}

TEST_CASE("quota: the connections of nodes do not count against max.connection.creation.rate") {
  ClusterWorld cluster(brokers,
                       [](BrokerConfig& config) { config.max_connection_creation_rate = 1; });
  cluster.as_client([&](Env& env) {
    for (int i = 0; i < 30; ++i) {
      const Time begin = env.clock.now();
      RawClient node(ClusterWorld::connect_as_member(env, 1));
      node.call(protocol::ApiVersionsRequest{}, 0);
      CHECK(env.clock.now() - begin < 200ms);
    }
  });
}

}  // namespace
}  // namespace faultline
