// Tests which resources clients can exhaust, and what keeps working when they do.
#include <deque>

#include "base/endian.h"
#include "cluster_world.h"
#include "requests.h"

namespace faultline {
namespace {

bool is_served(RawClient& client) {
  return client.try_call(protocol::ApiVersionsRequest{}, 0).has_value();
}

TEST_CASE(
    "limits: an address at max.connections.per.ip keeps its connections, and does not keep other "
    "addresses out") {
  BrokerConfig config = test_config();
  config.max_connections_per_ip = 1;
  BrokerWorld broker(config);
  bool refused = false;
  broker.world.add_node("crowded", {"crowded"}, [&](Env& env) {
    RawClient first(env);
    REQUIRE(is_served(first));
    RawClient(env).end();
    refused = is_served(first);
    static_cast<void>(sleep_until(no_deadline));
  });
  broker.run_until([&] { return refused; }, 10s);
  broker.as_client([](Env& env) {
    RawClient other(env);
    REQUIRE(is_served(other));
  });
}

TEST_CASE(
    "limits: a broker joins its cluster while clients hold all connections and all probation "
    "slots") {
  ClusterWorld cluster(
      3, [](BrokerConfig& config) { config.max_connections = config.spare_descriptors = 4; });
  cluster.crash(3);
  cluster.world.add_node("crowd", {}, [](Env& env) {
    std::deque<RawClient> crowd;
    for (int i = 0; i < 8; ++i) crowd.emplace_back(env, ClusterWorld::address(1 + i % 2));
    while (sleep_until(env.clock.now() + 30ms)) {
      for (const std::int32_t id : {1, 2})
        crowd.emplace_back(env, ClusterWorld::controller_address(id));
    }
  });
  cluster.world.run_for(3s);
  cluster.start(3);
  cluster.as_client([](Env& env) {
    RawClient client(env, ClusterWorld::address(1));
    REQUIRE_FALSE(is_served(client));
    ClusterWorld::connect_as_member(env, 1);
  });
}

TEST_CASE("limits: a request with too many elements, or too much text, closes its connection") {
  BrokerConfig config = test_config();
  config.max_request_elements = 100;
  BrokerWorld broker(config);
  broker.as_client([](Env& env) {
    const auto has_response = [&](std::size_t keys, std::size_t letters) {
      protocol::FindCoordinatorRequest request;
      request.coordinator_keys.assign(keys, std::string(letters, 'k'));
      RawClient client(env);
      client.send(request, 4);
      return client.next_frame().has_value();
    };
    REQUIRE(has_response(100, 128));
    REQUIRE_FALSE(has_response(101, 1));
    REQUIRE_FALSE(has_response(100, 129));
  });
}

TEST_CASE(
    "limits: a stalled partial request keeps its memory only until another request needs it") {
  BrokerConfig config = test_config();
  config.queued_max_request_bytes = config.socket_request_max_bytes = 2'000'000;
  BrokerWorld broker(config);
  broker.as_client([](Env& env) {
    RawClient stops(env);
    std::vector<std::uint8_t> most(1'999'000);
    store_be(most.data(), std::int32_t{2'000'000});
    stops.send_bytes(most);
    RawClient client(env);
    REQUIRE(create_topic(client, "t") == ErrorCode::none);
    const Time begin = env.clock.now();
    REQUIRE(produce(client, "t", 0, batch_of({"small"})).base_offset == 0);
    REQUIRE(env.clock.now() - begin < 100ms);
    REQUIRE(produce(client, "t", 0, batch_of({std::string(900'000, 'x')})).base_offset == 1);
    stops.end();
    REQUIRE(env.clock.now() - begin < 3s);
  });
}

TEST_CASE(
    "limits: a broker's logs share the cache, queue and segment budgets, and release their "
    "shares") {
  BrokerWorld machine;
  machine.as_client([](Env& env) {
    LogCommons commons;
    commons.cached_bytes.max = 5'000;
    commons.unwritten_bytes.max = 20'000;
    commons.segments.max = 5;
    LogConfig config;
    config.segment_bytes = 256;
    std::vector<std::unique_ptr<PartitionLog>> logs;
    for (const char* name : {"a", "b"}) {
      RecoveryReport report;
      PartitionLog& log = *logs.emplace_back(
          PartitionLog::open(LogContext::of(env, &commons), name, LogOpen::create, config, report)
              .value());
      while (log.log_end() < 100 &&
             log.append(protocol::BatchView::parse(batch_of({std::string(1000, 'x')})).value(), 0))
        REQUIRE(commons.cached_bytes.count <= commons.cached_bytes.max);
      REQUIRE(log.log_end() < 20);
      REQUIRE(log.wait_acknowledgeable(log.ticket_up_to(log.log_end()), no_deadline).has_value());
      REQUIRE(log.read(0, {.upper_bound = log.log_end(), .max_bytes = 1}).value().next_offset == 1);
    }
    CHECK(commons.segments.count == 6);  // Every log has one segment.
    logs.clear();
    CHECK(commons.cached_bytes.count + commons.unwritten_bytes.count + commons.segments.count +
              commons.closing_segments.count ==
          0);
    CHECK(commons.read_files.empty());
  });
}

}  // namespace
}  // namespace faultline
