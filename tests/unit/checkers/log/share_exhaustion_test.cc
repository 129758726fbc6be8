// A share group may give a record up only when all of its attempts can have been used.

#include <cstdint>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/history.h"
#include "checkers/shares/check_shares.h"

namespace faultline::checkers {
namespace {

// The group passes the only record after `attempts`. A member releases it, or its response is lost.
LogHistory history_that_gives_up(std::int32_t attempts, std::int32_t limit, RandomStream& random) {
  HistoryRecorder recorder;
  const PartitionIndex partition = recorder.partition("t-0");
  const std::vector<LogRecord> log{{partition, 0, 10}};
  Time now = Time{} + 1s;
  recorder.complete_send(recorder.invoke_send(0, now, log), now, Outcome::ok,
                         std::vector<std::int64_t>{0});
  const OperationId read = recorder.invoke_poll(0, now, /*final_read=*/true);
  recorder.set_exact_end(read, partition, 1);
  recorder.complete_poll(read, now, Outcome::ok, log);

  ShareGroupHistory group{
      .name = "g", .partitions = {{partition}}, .lock_duration = 100ms, .delivery_limit = limit};
  for (std::int32_t count = 1; count <= attempts; ++count) {
    now += 1s;
    ShareRequest request{.process = count,
                         .member = "m" + std::to_string(count),
                         .broker = 1,
                         .fetches = true,
                         .sent = now,
                         .ended = now + 1ms,
                         .parts = {{partition}}};
    if (random.chance({2, 3})) {
      request.outcome = Outcome::ok;
      request.parts[0].delivered = {{0, count, 10}};
      group.requests.push_back(request);

      request.session_epoch = 1;
      request.fetches = false;
      request.sent = now + 2ms;
      request.ended = now + 3ms;
      request.parts = {{partition, {{0, ShareAckType::release}}, Outcome::ok}};
    }
    group.requests.push_back(request);
  }
  group.drained_at = now + 1s;
  group.progress = {{partition, 1, 0, now + 2s, now + 2s}};

  LogHistory history = recorder.history();
  history.shares.groups = {group};
  history.shares.views = {{partition, 1, 1, 0, now + 3s, Time{}}};
  return history;
}

TEST_CASE("shares: a record that is given up is exhausted at the limit, and lost before it") {
  int exhausted = 0;
  constexpr int seeds = 400;
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStream random(static_cast<std::uint64_t>(seed));
    const auto limit = static_cast<std::int32_t>(2 + random.below(4));
    const auto attempts = limit - static_cast<std::int32_t>(random.below(2));
    LogPromises promises;
    promises.forbids_exhaustion = random.chance({1, 2});
    const Verdict verdict = check_shares(history_that_gives_up(attempts, limit, random), promises);

    INFO("seed " << seed);
    REQUIRE(verdict.counts.size() == 1);
    CHECK(verdict.counts[0].anomaly == (attempts == limit ? "share-exhausted" : "share-lost"));
    CHECK(verdict.counts[0].failure == (attempts < limit || promises.forbids_exhaustion));
    CHECK(verdict.impact.by_share_groups.lost == 1);
    exhausted += attempts == limit ? 1 : 0;
  }
  CHECK(exhausted > seeds / 4);
  CHECK(exhausted < seeds * 3 / 4);
}

}  // namespace
}  // namespace faultline::checkers
