#include "tests/bench/cluster_bench.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include "broker/client/admin/admin.h"
#include "broker/client/producer/producer.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"
#include "runtime/sync.h"
#include "tests/bench/process_cluster.h"
#include "tests/bench/raw_logs.h"
#include "tests/bench/real_clients.h"
#include "tests/bench/samples.h"

namespace faultline::bench {
namespace {

using client::ClientResult;
using client::ClusterConfig;
using client::Producer;
using client::ProducerConfig;
using client::ProducerRecord;

// -- The simulator --------------------------------------------------------------------------------

struct Runs {
  const char* name;
  const char* file;
  std::uint64_t seeds;
  int rounds;           // The result is the median of this many rounds.
  double seconds_goal;  // The goal, in CPU seconds per seed.
};

Result<harness::Scenario> load(const std::string& path) {
  std::ifstream file(path);
  if (!file)
    return Error(Errc::not_found,
                 "cannot read " + path + ": run this from the root of the source tree");
  std::ostringstream text;
  text << file.rdbuf();
  harness::ReadScenario read = harness::read_scenario(harness::kafka_system(), text.str(), "bench");
  if (!read.problems.empty())
    return Error(Errc::malformed, harness::to_string(read.problems.front(), path));
  return std::move(read.scenario);
}

struct Work {
  double seconds = 0;  // The CPU time on one core.
  double simulated = 0;
  double events = 0;
  double operations = 0;
};

Result<Work> run_seeds(const Runs& runs, const harness::Scenario& scenario) {
  Work work;
  const double before = TRY(processor_seconds(0));
  for (std::uint64_t seed = 1; seed <= runs.seeds; ++seed) {
    const harness::RunResult run = harness::run_scenario(scenario, seed);
    if (run.outcome != harness::RunResult::Outcome::valid)
      return Error(Errc::internal, std::string(runs.file) + ", seed " + std::to_string(seed) +
                                       ": " + std::string(to_string(run.outcome)));
    work.simulated += static_cast<double>(run.simulated.count()) / 1e9;
    work.events += static_cast<double>(run.events);
    work.operations += static_cast<double>(run.history.operations.size());
  }
  const double after = TRY(processor_seconds(0));
  work.seconds = after - before;
  return work;
}

Result<> measure_runs(const Runs& runs, BenchResult& result) {
  const harness::Scenario scenario = TRY(load(runs.file));
  Work work;
  Samples seconds;
  for (int round = 0; round < runs.rounds; ++round) {
    work = TRY(run_seeds(runs, scenario));  // Every round does the same work.
    seconds.push_back(work.seconds);
  }
  work.seconds = percentile(seconds, 0.5);
  const std::string name = runs.name;
  const double milliseconds = work.seconds / static_cast<double>(runs.seeds) * 1e3;
  result.metrics.push_back(
      {name + ", a seed", milliseconds, "ms of a core", 0, runs.seconds_goal * 1e3});
  result.metrics.push_back({name + ", simulated : wall", work.simulated / work.seconds, "s/s"});
  result.metrics.push_back({name + ", events", work.events / work.seconds, "1/s"});
  result.metrics.push_back({name + ", client operations", work.operations / work.seconds, "1/s"});
  return {};
}

// -- Three processes ------------------------------------------------------------------------------

ClusterConfig cluster_config(const ProcessCluster& cluster) {
  ClusterConfig config;
  config.bootstrap = cluster.bootstrap();
  return config;
}

ProducerConfig producer_config(const ProcessCluster& cluster) {
  ProducerConfig config;
  config.cluster = cluster_config(cluster);
  config.cluster.retry = {.min = 10ms, .max = 50ms};
  config.cluster.reconnect = {.min = 10ms, .max = 50ms};
  config.cluster.connection.request_timeout = 2s;
  config.batch_bytes = 64 * 1024;
  return config;
}

ProducerRecord record_for(const std::string& topic, std::int32_t partition, const Slice& value) {
  ProducerRecord record;
  record.topic = topic;
  record.partition = partition;
  record.value = value;
  return record;
}

// 10,000 messages of 1 KB a second.
namespace steady {
constexpr std::int32_t partitions = 6;
constexpr std::size_t record_bytes = 1000;
constexpr std::size_t a_tick = 10;  // The number of messages per millisecond.
constexpr std::size_t warm_up_ticks = 2'000;
constexpr std::size_t ticks = 10'000;
}  // namespace steady

/// Returns: seconds from each send to its acknowledgement.
Result<Samples> steady_load(Env& env, const ProcessCluster& cluster, const ProducerConfig& config) {
  using namespace steady;
  TRY(create_topic(env, cluster_config(cluster), "steady", partitions));
  Producer producer(env, config);
  const Slice value = Slice::copy_of(std::string(record_bytes, 'x'));
  Samples samples;
  Result<> failed;
  TaskGroup waiting(env.tasks);
  const Time begin = env.clock.now();
  for (std::size_t tick = 0; tick < warm_up_ticks + ticks; ++tick) {
    TRY(sleep_until(begin + tick * 1ms));
    const Time sent = env.clock.now();
    std::vector<client::Delivery> deliveries;
    for (std::size_t i = 0; i < a_tick; ++i) {
      const auto partition = static_cast<std::int32_t>((tick * a_tick + i) % partitions);
      deliveries.push_back(TRY(plain(producer.send(record_for("steady", partition, value)))));
    }
    waiting.spawn("acknowledgements", [&, sent, tick, deliveries = std::move(deliveries)] {
      for (const client::Delivery& delivery : deliveries) {
        const ClientResult<client::Acknowledgement> acknowledged = delivery.wait();
        if (!acknowledged) failed = Error(Errc::internal, to_string(acknowledged.error()));
        if (tick >= warm_up_ticks)
          samples.push_back(static_cast<double>((env.clock.now() - sent).count()) / 1e9);
      }
    });
  }
  waiting.join();
  TRY(failed);
  return samples;
}

struct LatencyCase {
  std::string name;
  std::string parent;  // The parent of the brokers' data directories.
  Duration slower_sync;
  double goal_ms;  // The goal for the 99th percentile.
  std::uint32_t requests_in_flight = ProducerConfig{}.requests_in_flight_max;
};

/// Measures the write latency, and compares it with writing the same bytes directly to the same
/// number of files.
Result<> measure_latency(const LatencyCase& how, BenchResult& result) {
  const Samples raw = TRY(
      raw_log_latencies({.partitions = steady::partitions,
                         .replicas = 3,
                         .tick_bytes = steady::a_tick * steady::record_bytes / steady::partitions,
                         .warm_up_ticks = steady::warm_up_ticks,
                         .ticks = steady::ticks,
                         .before_sync = how.slower_sync,
                         .parent = how.parent}));
  ProcessCluster cluster = TRY(ProcessCluster::start(3, {}, how.parent, how.slower_sync));
  TRY(in_real_world([&](Env& env) -> Result<> {
    ProducerConfig config = producer_config(cluster);
    config.requests_in_flight_max = how.requests_in_flight;
    const Samples samples = TRY(steady_load(env, cluster, config));
    const auto add = [&](const std::string& suffix, double share, double goal_ms) {
      result.metrics.push_back({how.name + suffix, percentile(samples, share) * 1e3, "ms", 0,
                                goal_ms, percentile(raw, share) * 1e3});
    };
    add(", p50", 0.5, 0);
    add(", p99", 0.99, how.goal_ms);
    return {};
  }));
  return cluster.stop();
}

/// Measures the latency on the temporary directory's disk and in memory. Syncs are free in memory,
/// so that case isolates the brokers' own latency.
Result<> measure_latencies(BenchResult& result) {
  const std::string memory = "/dev/shm";
  constexpr std::uintmax_t bytes_needed = 1'000'000'000;
  // With one request in flight per broker (max.in.flight.requests.per.connection), more records
  // share each request and each follower fetch. That saves work when the brokers and the client
  // share the cores.
  constexpr std::uint32_t alone = 1;
  TRY(measure_latency({"acks=all, synced, 10,000 messages/s of 1 KB", {}, 0ms, 4}, result));
  TRY(measure_latency({"the same, one request in flight", {}, 0ms, 4, alone}, result));
  TRY(measure_latency({"the same, 2 ms slower sync", {}, 2ms, 10}, result));
  TRY(measure_latency({"the same, one request in flight, 2 ms slower sync", {}, 2ms, 10, alone},
                      result));
  std::error_code error;
  if (const auto space = std::filesystem::space(memory, error);
      error || space.available < bytes_needed) {
    result.notes.push_back("No latencies without a disk: " + memory + " does not have a gigabyte.");
    return {};
  }
  TRY(measure_latency({"the same, logs in memory", memory, 0ms, 4}, result));
  return measure_latency({"the same, logs in memory, 2 ms slower sync", memory, 2ms, 10}, result);
}

Result<> measure_cost(BenchResult& result) {
  constexpr std::int32_t partitions = 6;
  constexpr std::size_t bytes = 256'000'000;
  constexpr std::size_t value_bytes = 1000;
  ProcessCluster cluster = TRY(ProcessCluster::start(3, {}));
  TRY(in_real_world([&](Env& env) -> Result<> {
    TRY(create_topic(env, cluster_config(cluster), "bulk", partitions));
    Producer producer(env, producer_config(cluster));
    const Slice value = Slice::copy_of(std::string(value_bytes, 'x'));
    TRY(plain(producer.send_and_wait(record_for("bulk", 0, value))));
    const double before = TRY(cluster.processor_seconds());
    const Time begin = env.clock.now();
    for (std::size_t i = 0; i < bytes / value_bytes; ++i)
      TRY(plain(
          producer.send(record_for("bulk", static_cast<std::int32_t>(i % partitions), value))));
    TRY(plain(producer.flush(env.clock.now() + 120s)));
    const double wall = static_cast<double>((env.clock.now() - begin).count()) / 1e9;
    const double used = TRY(cluster.processor_seconds()) - before;
    result.metrics.push_back(
        {"replicated three times, synced", used / (static_cast<double>(bytes) / 1e9), "CPU s/GB"});
    result.metrics.push_back(
        {"the same, throughput", static_cast<double>(bytes) / 1e6 / wall, "MB/s"});
    return {};
  }));
  return cluster.stop();
}

}  // namespace

Result<BenchResult> run_cluster_bench(const std::function<void(std::string_view)>& progress) {
  BenchResult result{.name = "cluster", .metrics = {}};
  progress("seeds of a small cluster");
  TRY(measure_runs({"3 brokers, 30 s of faults", "scenarios/bench-cluster.toml", 20, 5, 0.07},
                   result));
  progress("a hundred brokers");
  TRY(measure_runs({"100 brokers, 60 s", "scenarios/operations/hundred-brokers.toml", 1, 1, 60},
                   result));
  progress("latency of three processes");
  TRY(measure_latencies(result));
  progress("the cost of replication");
  TRY(measure_cost(result));
  return result;
}

}  // namespace faultline::bench
