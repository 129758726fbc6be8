// Tests what holds while batches are checked in jobs: each client's order, the present settings,
// the request quota, and the bound on memory.
#include "runtime/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>

#include "broker/catalog/probes.h"
#include "broker/replica/batch_checker.h"
#include "broker/server/handlers/append_queue.h"
#include "requests.h"

namespace faultline {
namespace {

constexpr std::int64_t some_time_ms = 1'700'000'000'000;

/// Returns a batch whose value is `name` and then `bytes` of text that compresses to about half.
Slice noisy_batch(const std::string& name, std::size_t bytes, protocol::Codec codec) {
  RandomStream random(bytes);
  std::string value = name + " ";
  while (value.size() < bytes) value += fmt::format("{:016x}", random.next());
  return batch_of({value}, some_time_ms, {.codec = codec});
}

/// Returns a batch of a few hundred bytes.
Slice inflating_batch(std::size_t bytes) {
  return batch_of({std::string(bytes, 'x')}, some_time_ms, {.codec = protocol::Codec::zstd});
}

/// Returns the most jobs that have run at once, of those expected to take `from` to `below`.
std::size_t most_jobs_at_once(const sim::RunLog& log, Duration from, Duration below = 1h) {
  std::set<std::uint64_t> running;
  std::size_t most = 0;
  for (const sim::TraceRecord& record : log.records()) {
    const Duration expected(static_cast<std::int64_t>(record.b));
    if (record.kind == sim::TraceKind::job_begin && expected >= from && expected < below)
      running.insert(record.a);
    if (record.kind == sim::TraceKind::job_end) running.erase(record.a);
    most = std::max(most, running.size());
  }
  return most;
}

TEST_CASE("produce jobs: a connection's batches are checked side by side and appended in order") {
  using protocol::Codec;
  const std::array<Slice, 4> kinds{noisy_batch("a", 20, Codec::none),
                                   noisy_batch("b", 40'000, Codec::zstd),
                                   noisy_batch("c", 60'000, Codec::gzip), inflating_batch(300'000)};
  int overtaken = 0;
  const ProbeListener listener([&](const Probe& probe, std::int32_t) {
    if (&probe == &probes::check_overtakes) ++overtaken;
  });
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    BrokerWorld broker(test_config(), {.seed = seed, .random_schedule = seed % 2 == 0});
    broker.as_client([&](Env& env) {
      RawClient client(env);
      create_topic(client, "t", 2, {{"compression.type", seed % 3 == 0 ? "lz4" : "producer"}});
      broker.world.slow(broker.broker, 5);
      RandomStream random(seed);
      constexpr int requests = 20;
      for (int i = 0; i < requests; ++i) {
        protocol::ProduceRequest request = produce_request("t", 0, kinds[random.below(4)]);
        request.topic_data[0].partition_data.push_back({1, kinds[random.below(4)]});
        client.send(request, newest_produce);
      }
      for (int i = 0; i < requests; ++i) {
        const auto response = client.receive<protocol::ProduceResponse>(newest_produce);
        for (const auto& partition : response.responses.at(0).partition_responses)
          REQUIRE(partition.base_offset == i);
      }
    });
  }
  CHECK(overtaken > 12);
}

TEST_CASE("produce jobs: a queue is bounded, and a close drops only the end of its requests") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    sim::World world({.seed = seed, .random_schedule = true, .trace_keep = sim::TraceKeep::all});
    std::vector<int> appended;
    bool has_closed = false;
    world.add_node("node", {}, [&](Env& env) {
      Duration run_time{};
      AppendQueue queue(env.tasks, run_time);
      const auto job = [&] {
        static_cast<void>(run_job(env.jobs, 1ms, [] { return Result<>(); }));
      };
      for (int i = 0; i < 30; ++i) queue.push(job, [&, i] { appended.push_back(i); }).value();
      queue.close();
      has_closed = queue.push(job, job).error() == Errc::closed && run_time >= 30 * 500us;
    });
    world.run_for(1s);
    REQUIRE(has_closed);
    REQUIRE(appended.size() >= 30 - AppendQueue::requests_max);
    REQUIRE(appended.size() < 30);
    for (int i = 0; i < std::ssize(appended); ++i) REQUIRE(appended.at(std::size_t(i)) == i);
    REQUIRE(most_jobs_at_once(world.take_log(), 0s) == AppendQueue::requests_max);
  }
}

TEST_CASE("produce jobs: a batch obeys the settings that its topic has at the end of the check") {
  // The first is checked before its turn, and the second in its turn.
  const std::string large(3 << 20, 'x');
  const Slice early = batch_of({large, std::string(as_text(noisy_batch("", 40'000, {}).bytes()))},
                               some_time_ms, {.codec = protocol::Codec::zstd});
  for (const Slice& batch : {early, inflating_batch(large.size())}) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      BrokerWorld broker(test_config(), {.seed = seed});
      broker.as_client([&](Env& env) {
        RawClient client(env);
        RawClient admin(env);
        create_topic(admin, "t");
        const ErrorCode before = produce(client, "t", 0, batch).error_code;
        REQUIRE(before == ErrorCode::none);
        client.send(produce_request("t", 0, batch), newest_produce);
        static_cast<void>(sleep_until(env.clock.now() + 10ms));
        set_config(admin, "t", "cleanup.policy", "compact");
        const auto response = only(client.receive<protocol::ProduceResponse>(newest_produce));
        CHECK(response.error_code == ErrorCode::invalid_record);  // The records have no keys.
      });
    }
  }
}

TEST_CASE("produce jobs: their time counts against the request quota") {
  // These take about 1 ms for each check, and about 100 ms.
  for (const Slice& batch :
       {noisy_batch("", 160'000, protocol::Codec::zstd), inflating_batch(3 << 20)}) {
    for (std::uint64_t seed = 1; seed <= 2; ++seed) {
      BrokerWorld(test_config(), {.seed = seed}).as_client([&](Env& env) {
        RawClient client(env);
        create_topic(client, "t", 2);
        const protocol::QuotaEntityPart entity{"client-id", "raw"};
        client.call(
            protocol::AlterClientQuotasRequest{{{{entity}, {{"request_percentage", 0.01}}}}}, 1);
        std::int32_t plain_ms = 0;
        std::int32_t compressed_ms = 0;
        for (int i = 0; i < 4; ++i) {
          const auto request = produce_request("t", 0, batch_of({"x"}));
          plain_ms += client.call(request, newest_produce).throttle_time_ms;
        }
        for (int i = 0; i < 4 && compressed_ms == 0; ++i)
          compressed_ms =
              client.call(produce_request("t", 0, batch), newest_produce).throttle_time_ms;
        CHECK(plain_ms == 0);
        CHECK(compressed_ms > 0);
      });
    }
  }
}

TEST_CASE("produce jobs: a check is repeated only if it needs more room to decompress") {
  const auto jobs_until_refusal = [](const Slice& batch, const protocol::ProduceRules& rules) {
    sim::World world({.trace_keep = sim::TraceKeep::all});
    ErrorCode code = ErrorCode::none;
    world.add_node("node", {}, [&](Env& env) {
      BatchChecker checker;
      checker.limit_decompression(16 << 20);
      code = protocol::produce_error_code(checker.check(env.jobs, batch, rules).error().code);
    });
    world.run_for(1h);
    CHECK(code == ErrorCode::message_too_large);
    const sim::RunLog log = world.take_log();
    return std::ranges::count(log.records(), sim::TraceKind::job_begin, &sim::TraceRecord::kind);
  };
  CHECK(jobs_until_refusal(noisy_batch("", 14'000, protocol::Codec::gzip),
                           {.batch_bytes_max = 10'000, .stored_as = protocol::Codec::lz4}) == 1);
  CHECK(jobs_until_refusal(inflating_batch(17 << 20), {}) == 2);  // The first is no job.
}

TEST_CASE("produce jobs: early checks leave memory to the requests of other producers") {
  BrokerConfig config = test_config();
  config.socket_request_max_bytes = 1'100'000;
  config.topic_defaults.max_message_bytes = 40'000;
  config.queued_max_request_bytes = 4'000'000;
  // The checks of such batches take long, and run one at a time.
  const Slice slow = batch_of(
      {std::string(2'200'000, 'x'), std::string(as_text(noisy_batch("", 20'000, {}).bytes()))},
      some_time_ms, {.codec = protocol::Codec::zstd});
  BrokerWorld(config).as_client([&](Env& env) {
    RawClient client(env);
    create_topic(client, "slow", 1, {{"compression.type", "lz4"}});
    create_topic(client, "t");
    std::deque<RawClient> others;
    while (others.size() < 45) others.emplace_back(env);
    for (RawClient& other : others) other.send(produce_request("slow", 0, slow), newest_produce);
    sleep_until(env.clock.now() + 20ms).value();

    // This request needs about a tenth of the memory for appends.
    protocol::ProduceRequest request = produce_request("t", 0, batch_of({"x"}));
    for (std::int32_t i = 1; i < 200; ++i) request.topic_data[0].partition_data.push_back({i, {}});
    const Time begin = env.clock.now();
    const auto response = client.call(request, newest_produce);
    CHECK(response.responses.at(0).partition_responses.at(0).error_code == ErrorCode::none);
    CHECK(env.clock.now() - begin < 100ms);
  });
}

TEST_CASE("produce jobs: few checks hold decompressed bytes, also if their callers are cancelled") {
  const Slice usual = inflating_batch(300'000);
  const Slice large = inflating_batch(1'200'000);
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    sim::World world({.seed = seed, .trace_keep = sim::TraceKeep::all});
    int accepted = 0;
    int cancelled = 0;
    world.add_node("node", {}, [&](Env& env) {
      BatchChecker checker;
      checker.limit_decompression(32 << 20);
      RandomStream random(seed);
      TaskGroup clients(env.tasks);
      for (int i = 0; i < 60; ++i) {
        clients.spawn("client", [&, i, timeout = random.between(1us, 80ms)] {
          TaskGroup request(env.tasks);
          request.spawn("check", [&] {
            ++(checker.check(env.jobs, i % 3 == 0 ? large : usual, {}) ? accepted : cancelled);
          });
          static_cast<void>(sleep_until(env.clock.now() + timeout));
        });
      }
      clients.join();
    });
    world.run_for(1h);
    CHECK(accepted > 0);
    CHECK(cancelled > 0);
    const sim::RunLog log = world.take_log();
    CHECK(most_jobs_at_once(log, 0s, 10ms) == BatchChecker::usual_checks_max);
    CHECK(most_jobs_at_once(log, 10ms) == 1);
    // No job has been left behind by its caller.
    CHECK(std::ranges::count(log.records(), sim::TraceKind::job_begin, &sim::TraceRecord::kind) ==
          std::ranges::count(log.records(), sim::TraceKind::job_end, &sim::TraceRecord::kind));
  }
}

}  // namespace
}  // namespace faultline
