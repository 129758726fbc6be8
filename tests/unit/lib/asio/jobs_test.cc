// Tests jobs on real threads.
#include <atomic>
#include <latch>
#include <string>
#include <thread>

#include "catch2.h"
#include "runtime/asio/real_jobs.h"
#include "runtime/tasks.h"

using namespace faultline;

namespace {

/// A reactor that does nothing but deliver the ends of jobs.
struct JobsRig final : Tasks {
  JobsRig(FiberStackPool& stacks, std::size_t threads)
      : Tasks(stacks), jobs(completions, threads) {}
  void on_ready() override {}
  void on_earlier_timer(Time) override {}

  void settle() {
    while (has_ready()) run_ready();
  }
  void finish() {
    for (settle(); fiber_count() > 0; settle()) {
      is_woken.wait(false);
      is_woken = false;
      completions.deliver();
    }
  }
  /// Starts a job that ends when `release` is counted down.
  void block(Duration expected = 1ms) {
    spawn_root("blocker", [this, expected] {
      blocked = run_job(jobs, expected, [this] {
        release.wait();
        return Result<>();
      });
    });
    settle();
  }

  std::latch release{1};
  Result<> blocked;
  std::atomic<bool> is_woken = false;
  Completions completions{[this] {
    is_woken = true;
    is_woken.notify_one();
  }};
  RealJobs jobs;
};

}  // namespace

TEST_CASE("real jobs: they run side by side on other threads, and count as their callers' time") {
  FiberStackPool stacks;
  JobsRig rig(stacks, 3);
  std::latch all_run(3);
  const std::thread::id reactor = std::this_thread::get_id();
  int good = 0;
  for (int i = 0; i < 3; ++i) {
    rig.spawn_root("caller", [&] {
      const Result<bool> elsewhere = run_job(rig.jobs, 1ms, [&]() -> Result<bool> {
        all_run.arrive_and_wait();
        return std::this_thread::get_id() != reactor;
      });
      // The rig has no stopwatch, so all run time is the job's.
      if (elsewhere.value() && Fiber::current()->take_run_time() > 0ns) ++good;
    });
  }
  rig.finish();
  CHECK(good == 3);
}

TEST_CASE("real jobs: a cancelled caller waits for a job that has begun, but not for a thread") {
  FiberStackPool stacks;
  JobsRig rig(stacks, 1);
  rig.block();
  rig.block();
  rig.block();
  rig.cancel_all();
  rig.settle();
  CHECK(rig.fiber_count() == 2);
  rig.blocked = {};
  rig.release.count_down();
  rig.finish();
  CHECK(rig.blocked.error() == Errc::cancelled);
}

TEST_CASE("real jobs: a long job holds up no short one") {
  FiberStackPool stacks;
  JobsRig rig(stacks, 1);
  rig.block(1s);
  rig.spawn_root("caller", [&] {
    if (run_job(rig.jobs, 1ms, [] { return Result<>(); })) rig.release.count_down();
  });
  rig.finish();
  CHECK(rig.blocked.has_value());
}

TEST_CASE("real jobs: of those that wait for a thread, the shortest goes first") {
  FiberStackPool stacks;
  JobsRig rig(stacks, 1);
  rig.block(1s);
  rig.block(1s);
  std::string order;
  for (const int hours : {3, 1, 2}) {
    rig.spawn_root("caller", [&, hours] {
      static_cast<void>(run_job(rig.jobs, hours * 1h, [&] {
        order += std::to_string(hours);
        return Result<>();
      }));
    });
  }
  rig.settle();
  rig.release.count_down();
  rig.finish();
  CHECK(order == "123");
}

TEST_CASE("real jobs: a thread's load is that of its last 10 ms or more") {
  ThreadLoad load;
  const Time begin(1h);
  CHECK_FALSE(load.is_high(begin, 1s));
  CHECK_FALSE(load.is_high(begin + 2ms, 1s + 2ms));
  CHECK(load.is_high(begin + 10ms, 1s + 6ms));
  CHECK(load.is_high(begin + 19ms, 1s + 6ms));
  CHECK_FALSE(load.is_high(begin + 20ms, 1s + 10ms));
  CHECK_FALSE(load.is_high(begin + 1s, 1s + 100ms));
}
