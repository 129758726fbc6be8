// Tests simulated jobs: the orders in which they end, and what a node's faults do to them.
#include "runtime/jobs.h"

#include <algorithm>
#include <set>
#include <string>

#include "catch2.h"
#include "runtime/sync.h"
#include "sim/world.h"

using namespace faultline;

namespace {

Result<> job_of(Env& env, Duration expected) {
  return run_job(env.jobs, expected, [] { return Result<>(); });
}

/// Returns when a job of about 100 ms ends. `before` and `during` apply faults to its node.
Duration end_of_job(std::uint64_t seed, const std::function<void(sim::World&, sim::NodeId)>& before,
                    const std::function<void(sim::World&, sim::NodeId)>& during) {
  sim::World world({.seed = seed});
  Time end = no_deadline;
  const sim::NodeId node = world.add_node("node", {}, [&](Env& env) {
    if (job_of(env, 100ms)) end = world.now();
  });
  if (before) before(world, node);
  world.run_for(10ms);
  if (during) during(world, node);
  world.run_for(1h);
  return end - Time();
}

}  // namespace

TEST_CASE("jobs: three jobs end in all six orders, and the trace has each begin and end") {
  std::set<std::string> orders;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    sim::World world({.seed = seed, .trace_keep = sim::TraceKeep::all});
    std::string order;
    world.add_node("node", {}, [&](Env& env) {
      TaskGroup callers(env.tasks);
      for (const char name : {'a', 'b', 'c'})
        callers.spawn("caller", [&, name] { order += job_of(env, 1ms) ? name : '!'; });
      callers.join();
    });
    world.run_for(1s);
    orders.insert(order);
    const sim::RunLog log = world.take_log();
    for (const sim::TraceKind kind : {sim::TraceKind::job_begin, sim::TraceKind::job_end})
      REQUIRE(std::ranges::count(log.records(), kind, &sim::TraceRecord::kind) == 3);
  }
  CHECK(orders == std::set<std::string>{"abc", "acb", "bac", "bca", "cab", "cba"});
}

TEST_CASE("jobs: slowness and pauses delay a job, and a frozen clock does not") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Duration usual = end_of_job(seed, {}, {});
    REQUIRE(usual >= 50ms);
    const Duration slow =
        end_of_job(seed, [](sim::World& world, sim::NodeId node) { world.slow(node, 10); }, {});
    CHECK(slow >= 10 * usual);
    CHECK(slow < 10 * usual + 10ms);
    const Duration paused = end_of_job(seed, {}, [](sim::World& world, sim::NodeId node) {
      world.pause(node);
      world.run_for(1s);
      world.resume(node);
    });
    CHECK(paused == usual + 1s);
    const Duration frozen =
        end_of_job(seed, {}, [](sim::World& world, sim::NodeId node) { world.freeze_clock(node); });
    CHECK(frozen == usual);
  }
}

TEST_CASE("jobs: the caller of a killed process does not continue, and the next process's does") {
  sim::World world({.seed = 1});
  int ended = 0;
  const sim::NodeId node = world.add_node("node", {}, [&](Env& env) {
    static_cast<void>(job_of(env, 100ms));
    ++ended;
  });
  world.run_for(10ms);
  world.pause(node);
  world.kill(node);
  world.run_for(1s);
  CHECK(ended == 0);
  world.restart(node, 0s);
  world.run_for(1s);
  CHECK(ended == 1);
}

TEST_CASE("jobs: short work is a job only with buggify or a random schedule") {
  const auto short_jobs = [](const sim::Options& options) {
    sim::World world(options);
    int count = 0;
    world.add_node("node", {}, [&](Env& env) {
      for (int i = 0; i < 100; ++i) count += env.jobs.is_worthwhile(1us) ? 1 : 0;
    });
    world.run_for(1s);
    return count;
  };
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CHECK(short_jobs({.seed = seed}) == 0);
    CHECK(short_jobs({.seed = seed, .buggify = {.site_enabled = {1, 2}}}) > 0);
    CHECK(short_jobs({.seed = seed, .random_schedule = true}) > 0);
  }
}
