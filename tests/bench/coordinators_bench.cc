// The client sends one request at a time on each connection, and needs most of one core. 64 groups
// lie in many logs, each with its own syncs. The broker reads and syncs logs on tmpfs without
// another thread, so a disk costs more than its own time.
#include "tests/bench/coordinators_bench.h"

#include "tests/bench/compaction_bench.h"
#include "tests/bench/coordinator_loads.h"
#include "tests/bench/process_cluster.h"
#include "tests/bench/real_clients.h"

namespace faultline::bench {
namespace {

using CoordinatorLoad = Result<> (*)(const LoadTarget&, BenchResult&);

Result<> put_load(CoordinatorLoad load, const std::vector<Endpoint>& bootstrap, Duration warm_up,
                  BenchResult& result) {
  client::ClusterConfig cluster;
  cluster.bootstrap = bootstrap;
  cluster.retry = {.min = 2ms, .max = 100ms};
  return in_real_world([&](Env& env) { return load({env, cluster, warm_up}, result); });
}

}  // namespace

Result<Samples> repeat_operation(const LoadTarget& target, std::int32_t clients,
                                 const std::function<Result<>(std::int32_t)>& operation) {
  TRY(all_at_once(target.env, clients, operation));
  const Clock& clock = target.env.clock;
  const Time begin = clock.now() + target.warm_up;
  Samples samples;
  TRY(all_at_once(target.env, clients, [&](std::int32_t client) -> Result<> {
    for (Time sent = clock.now(); sent < begin + load_time; sent = clock.now()) {
      TRY(operation(client));
      if (sent >= begin)
        samples.push_back(std::chrono::duration<double>(clock.now() - sent).count());
    }
    return {};
  }));
  if (samples.empty()) return Error(Errc::timed_out, "no operation was completed");
  return samples;
}

Result<BenchResult> run_coordinators_bench(const std::string& bootstrap,
                                           const std::function<void(std::string_view)>& progress) {
  BenchResult result{"coordinators", {}};
  if (!bootstrap.empty()) {
    progress("groups, offsets and transactions at " + bootstrap);
    const Endpoint broker = TRY(parse_endpoint(bootstrap));
    // The long warm-up gives a Java broker time for JIT compilation.
    for (const CoordinatorLoad load :
         {measure_settling, measure_commits, measure_producer_transactions})
      TRY(put_load(load, {broker}, 10s, result));
    return result;
  }
  progress("assignors");
  TRY(measure_assignors(result));

  progress("groups and offsets on one broker");
  ProcessCluster one = TRY(ProcessCluster::start(
      1, {"offsets.topic.replication.factor=1", "group.consumer.heartbeat.interval.ms=500",
          "group.consumer.session.timeout.ms=2000"}));
  for (const CoordinatorLoad load : {measure_settling, measure_commits})
    TRY(put_load(load, one.bootstrap(), 500ms, result));
  TRY(one.stop());

  progress("transactions on three brokers, with their logs in memory");
  ProcessCluster three = TRY(ProcessCluster::start(3, {}, "/dev/shm"));
  TRY(put_load(measure_producer_transactions, three.bootstrap(), 500ms, result));
  TRY(three.stop());

  progress("compaction");
  TRY(measure_compaction(result));
  return result;
}

}  // namespace faultline::bench
