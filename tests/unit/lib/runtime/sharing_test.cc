// Tests how fibers share the processor (maybe_yield) and memory (MemoryPool).
#include <deque>
#include <string>

#include "catch2.h"
#include "runtime/memory_pool.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {
namespace {

/// A world whose clock advances only when a fiber simulates work.
class TimedWorld final : public Tasks, public Clock {
 public:
  explicit TimedWorld(FiberStackPool& stacks) : Tasks(stacks) { set_stopwatch(*this); }

  Time now() const override { return now_; }
  WallTime wall_now() const override { return {}; }
  void work(Duration time) { now_ += time; }
  void run() {
    while (has_ready()) run_ready();
  }

 private:
  void on_ready() override {}
  void on_earlier_timer(Time) override {}

  Time now_{};
};

constexpr std::size_t megabyte = 1'000'000;

TEST_CASE(
    "maybe_yield: among a hundred busy fibers the loop turns every millisecond, and a short piece "
    "of work goes first") {
  FiberStackPool stacks;
  TimedWorld world(stacks);
  for (int i = 0; i < 100; ++i) {
    world.spawn_root("busy", [&] {
      for (;;) {
        maybe_yield_before(500us);
        world.work(500us);
      }
    });
  }
  for (int i = 0; i < 1000; ++i) {
    const Time before = world.now();
    world.run_ready();
    REQUIRE(world.now() - before <= 2ms);
  }
  bool done = false;
  world.spawn_root("short", [&] {
    maybe_yield();
    done = true;
  });
  world.run_ready();
  CHECK(done);
  world.drop_all();
  CHECK_FALSE(world.has_ready());
}

TEST_CASE("maybe_yield_briefly: among a hundred busy fibers the work gets half of the time") {
  FiberStackPool stacks;
  TimedWorld world(stacks);
  for (int i = 0; i < 100; ++i) {
    world.spawn_root("busy", [&] {
      for (;;) {
        maybe_yield();
        world.work(500us);
      }
    });
  }
  bool done = false;
  world.spawn_root("urgent", [&] {
    for (int i = 0; i < 2000; ++i) {
      world.work(100us);
      maybe_yield_briefly();
    }
    done = true;
  });
  while (!done) world.run_ready();
  CHECK(world.now() - Time() <= 410ms);
  CHECK(world.take_longest_step().length <= 2ms);
  world.drop_all();
}

TEST_CASE("tasks: the longest step ends at a suspension, and is reported once") {
  FiberStackPool stacks;
  TimedWorld world(stacks);
  world.spawn_root("yields", [&] {
    for (int i = 0; i < 10; ++i) {
      world.work(2ms);
      maybe_yield();
    }
  });
  world.spawn_root("stalls", [&] { world.work(7ms); });
  world.run();
  const Tasks::Step longest = world.take_longest_step();
  CHECK(longest.length == 7ms);
  CHECK(longest.fiber == "stalls");
  CHECK(world.take_longest_step().length == 0ms);
}

TEST_CASE(
    "memory pool: large charges leave space for smaller ones, and the smallest are always "
    "granted") {
  MemoryPool pool(100 * megabyte);
  std::deque<MemoryAccount> accounts;
  std::deque<MemoryCharge> charges;
  const auto take = [&](std::size_t bytes) {
    return charges.emplace_back(accounts.emplace_back(pool)).try_grow(bytes);
  };
  for (const std::size_t bytes : {10 * megabyte, megabyte, megabyte / 10}) {
    REQUIRE(take(bytes));
    while (take(bytes)) REQUIRE(pool.used() <= pool.capacity());
  }
  charges.front().correct_to(200 * megabyte);
  CHECK(take(MemoryAccount::own_bytes));
  charges.clear();
  CHECK(pool.used() == 0);
}

TEST_CASE(
    "memory pool: concurrently growing charges all finish, even if they are larger than the pool") {
  const std::size_t steps = GENERATE(4U, 12U);
  FiberStackPool stacks;
  TimedWorld world(stacks);
  MemoryPool pool(10 * megabyte);
  int done = 0;
  for (int i = 0; i < 20; ++i) {
    world.spawn_root("grows", [&] {
      MemoryAccount account(pool);
      MemoryCharge charge(account);
      for (std::size_t left = steps; left > 0; --left) {
        if (!charge.grow(megabyte, (left - 1) * megabyte) || !yield()) return;
        CHECK(pool.used() <= 12'000'000);
      }
      ++done;
    });
  }
  world.run();
  CHECK(done == 20);
}

}  // namespace
}  // namespace faultline
