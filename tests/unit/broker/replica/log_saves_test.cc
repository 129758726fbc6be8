// Tests that a log keeps working if its callers are cancelled while it saves its checkpoints. The
// disk still executes the cancelled operations later.

#include "broker/log/partition_log.h"
#include "catch2.h"
#include "sim/world.h"

using namespace faultline;

namespace {

/// Begins an epoch, gives up after `timeout`, and closes the log. Returns: the results of closing
/// and of reopening the log.
std::pair<Result<>, Result<>> give_up_and_close(std::uint64_t seed, Duration timeout) {
  sim::Options options{.seed = seed};
  // Vary the latency enough that one operation can overtake another.
  options.disk.metadata_time = {.min = 100us, .mean_extra = 5ms, .max = 40ms};
  options.disk.write_time = options.disk.metadata_time;
  options.disk.sync_time = options.disk.metadata_time;
  sim::World world(options);
  std::pair<Result<>, Result<>> ended{Error(Errc::internal), Error(Errc::internal)};
  world.add_node("node", {"node"}, [&](Env& env) {
    const LogContext context = LogContext::of(env);
    RecoveryReport report;
    {
      const auto log = PartitionLog::open(context, "t-0", LogOpen::create, {}, report).value();
      TaskGroup users(env.tasks);
      users.spawn("user", [&] { static_cast<void>(log->begin_epoch(7)); });
      REQUIRE(sleep_until(after(env.clock.now(), timeout)).has_value());
      users.cancel();
      users.join();
      ended.first = log->close();
    }
    const auto again = PartitionLog::open(context, "t-0", LogOpen::existing, {}, report);
    if (again)
      ended.second =
          (*again)->latest_epoch() == 7 ? Result<>() : Error(Errc::corrupt, "the epoch is gone");
  });
  world.run_for(10s);
  return ended;
}

}  // namespace

TEST_CASE("log: a save cancelled at any moment does not break the next save") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (Duration timeout = 1ms; timeout < 80ms; timeout += 2ms) {
      const auto [closed, opened] = give_up_and_close(seed, timeout);
      CAPTURE(seed, timeout.count());
      CHECK(closed.has_value());
      CHECK(opened.has_value());
    }
  }
}
