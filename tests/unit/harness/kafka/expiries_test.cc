// What a run lets expire: only what the settings, the elapsed time and the clocks allow.
#include "harness/systems/kafka/expiries.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "bare_run.h"
#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/topics/retained_topics.h"

namespace faultline::harness {
namespace {

struct ExpiringRun {
  explicit ExpiringRun(const std::vector<std::string>& settings)
      : bare(parsed(settings), 1, world) {}

  static Scenario parsed(const std::vector<std::string>& settings) {
    const ReadScenario read = read_scenario(kafka_system(), R"(duration = "3s"
topic = [{ name = "t", config."retention.ms" = 10000 }]
producer = [{ name = "w", keys = 3, transactional = true }]
[cluster.config]
"offsets.retention.minutes" = 1
"producer.id.expiration.ms" = 30000
"transactional.id.expiration.ms" = 20000)",
                                            "expiries", settings);
    for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "expiries"));
    REQUIRE(read.problems.empty());
    return read.scenario;
  }

  checkers::LogPromises promises() const {
    checkers::LogPromises made;
    promise_expiries(bare.state, made);
    return made;
  }

  sim::World world{{}};
  BareRun bare;
};

TEST_CASE("expiries: a run allows one only after its time, and if a broker has reported it") {
  const Duration elapsed = GENERATE(Duration(29s), Duration(59s), Duration(60s));
  const bool are_offsets_reported = GENERATE(false, true);
  const bool are_producers_reported = GENERATE(false, true);
  ExpiringRun run({});
  run.world.run_for(elapsed);
  run.bare.state.expired.offsets = are_offsets_reported;
  run.bare.state.expired.producers = are_producers_reported;

  const checkers::LogPromises promises = run.promises();
  CHECK(promises.offsets_retention.has_value() == (are_offsets_reported && elapsed >= 60s));
  CHECK(promises.producer_expiration.has_value() == (are_producers_reported && elapsed >= 30s));
  CHECK(promises.offsets_retention.value_or(60s) >= 60s - 1ms);
  CHECK(promises.producer_expiration.value_or(30s) >= 30s - 1ms);
  CHECK(std::ranges::contains(promises.tolerated, "redelivered") ==
        promises.offsets_retention.has_value());
  CHECK_FALSE(promises.generations_restart);
}

TEST_CASE("expiries: only a step that a broker believes shortens the time, and only by its size") {
  const auto shortened = [](const std::string& node, const std::string& by, const char* like) {
    ExpiringRun run(
        {"fault=[{ at = '1s', kind = 'clock_step', node = '" + node + "', by = '" + by + "' }]",
         std::string("like='") + like + "'"});
    run.world.run_for(60s);
    run.bare.state.expired.offsets = true;
    return 60s - 1ms - run.promises().offsets_retention.value();
  };

  CHECK(shortened("broker-0", "-10s", "faultline") == 10s);
  CHECK(shortened("broker-0", "10s", "kafka-4") == 10s);
  CHECK(shortened("broker-0", "10s", "faultline") == 0s);
  CHECK(shortened("w-0", "-10s", "kafka-4") == 0s);
}

TEST_CASE("expiries: a producer id is unknown exactly if its transactional id can have expired") {
  using protocol::ApiKey;
  int excused = 0;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    RandomStream random(seed);
    ExpiringRun run({});
    RunState& state = run.bare.state;
    const auto gets = [&](client::ObservedCall call, protocol::ErrorCode code) {
      state.observe("w-0", call);
      call.code = code;
      state.observe("w-0", call);
    };
    const client::ObservedCall commit{.api = ApiKey::end_txn, .transaction_version = 2};

    // Each commit begins the idle time anew.
    gets({ApiKey::init_producer_id}, protocol::ErrorCode::none);
    for (auto commits = random.below(3); commits > 0; --commits) {
      run.world.run_for(random.between(Duration(1s), Duration(19s)));
      gets(commit, protocol::ErrorCode::none);
    }
    const Duration idle = 20s + 1s * random.between(std::int64_t{-3}, std::int64_t{2});
    run.world.run_for(idle);
    gets(commit, protocol::ErrorCode::invalid_producer_id_mapping);

    INFO("seed " << seed);
    CHECK(state.errors.unexpected().empty() == (idle >= 20s));
    excused += idle >= 20s ? 1 : 0;
  }
  CHECK(excused > 5);
  CHECK(excused < 35);
}

TEST_CASE("expiries: retention may delete exactly the records that are old, or compacted away") {
  struct Stamped {
    Time at;
    std::int64_t key;
  };
  int excused = 0;
  constexpr int seeds = 150;
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStream random(static_cast<std::uint64_t>(seed));
    const bool keeps_timestamps = random.chance({3, 4});
    const bool is_compacted = random.chance({1, 2});
    std::vector<std::string> settings{"like='kafka-4'"};
    if (is_compacted) settings.emplace_back("topic[0].config.cleanup.policy='compact,delete'");
    if (!keeps_timestamps)
      settings.emplace_back("topic[0].config.message.timestamp.type='LogAppendTime'");
    ExpiringRun run(settings);
    RunState& state = run.bare.state;
    state.stamps.note_true_clock(WallTime{});
    run.world.run_for(10s);

    std::vector<Stamped> log;
    bool has_old_stamp = false;
    for (std::int64_t offset = 0; offset < 4; ++offset) {
      const checkers::LogRecord record{state.history_partition({"t", 0}), offset, offset + 1};
      const checkers::RecordAttributes keyed{.key = static_cast<std::int64_t>(random.below(3))};
      const Duration lag =
          1s * std::max(std::int64_t{0}, random.between(std::int64_t{-8}, std::int64_t{9}));
      const auto send =
          state.recorder.invoke_send(1, state.now(), std::span(&record, 1), std::span(&keyed, 1));
      state.recorder.complete_send(send, state.now(), checkers::Outcome::ok, std::span(&offset, 1));
      state.stamps.note_timestamp(record.value, "t", WallTime{} + (state.now() - Time{}) - lag,
                                  state.now());
      has_old_stamp |= keeps_timestamps && lag > 0s;
      log.push_back({keeps_timestamps ? state.now() - lag : state.now(), keyed.key});
      run.world.run_for(1s * random.between(std::int64_t{0}, std::int64_t{4}));
    }

    const auto log_start = random.between(std::int64_t{1}, std::int64_t{4});
    bool is_due = true;
    for (auto one = log.begin(); one != log.begin() + log_start; ++one) {
      const bool is_superseded =
          is_compacted && std::ranges::contains(one + 1, log.end(), one->key, &Stamped::key);
      is_due &= state.now() - one->at >= 10s || (is_superseded && has_old_stamp);
    }
    INFO("seed " << seed);
    CHECK(has_expired_below(state, {"t", 0}, log_start) == is_due);
    excused += is_due ? 1 : 0;
  }
  CHECK(excused > seeds / 10);
  CHECK(excused < seeds * 9 / 10);
}

TEST_CASE("expiries: only compaction with old timestamps exempts a log from its retention") {
  const bool is_compacted = GENERATE(false, true);
  const bool has_old_stamp = GENERATE(false, true);
  const bool keeps_timestamps = GENERATE(false, true);
  CAPTURE(is_compacted, has_old_stamp, keeps_timestamps);

  // In the simulator a monitor checks the retention of a compacted topic of our own broker.
  std::vector<std::string> settings{"like='kafka-4'", "cluster.program.command=['broker']",
                                    "cluster.program.ready.port=9092"};
  if (is_compacted) settings.emplace_back("topic[0].config.cleanup.policy='compact,delete'");
  if (!keeps_timestamps)
    settings.emplace_back("topic[0].config.message.timestamp.type='LogAppendTime'");
  ExpiringRun run(settings);
  RunState& state = run.bare.state;
  REQUIRE_FALSE(state.traits.reports_deletions);
  state.stamps.note_true_clock(WallTime{});
  run.world.run_for(20s);
  state.stamps.note_timestamp(1, "t", WallTime{} + (has_old_stamp ? 5s : 20s), state.now());
  state.deleted_below[{"t", 0}] = 3;

  checkers::LogPromises promises;
  promise_retention(state, promises);
  const bool is_exempt = is_compacted && has_old_stamp && keeps_timestamps;
  REQUIRE(promises.retention.size() == 1);
  CHECK(promises.retention.front().deleted_below == (is_exempt ? 3 : 0));
  CHECK(promises.retention.front().retention.has_value() == !is_exempt);
  CHECK(state.run.result.exemptions.size() == (is_exempt ? 1 : 0));
}

}  // namespace
}  // namespace faultline::harness
