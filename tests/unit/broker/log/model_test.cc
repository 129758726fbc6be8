// Tests the log on the simulator's disk, with all disk faults, against a model that is a list of
// batches.
//
// One node restarts many times. Each time, it opens the log, compares the log with the model, and
// then appends, reads, trims and truncates until it is crashed or killed at a random moment. All
// stable batches must survive, unchanged and in order. Other batches may survive, but only as a
// contiguous continuation of the stable batches. The log must never serve anything else.
#include <algorithm>
#include <map>
#include <string>

#include "catch2.h"
#include "log_fixture.h"
#include "sim/world.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

/// What the outside world knows of the log.
struct Model {
  // The bytes of every attempted append, by base offset. Only the last to become stable is correct.
  std::map<std::int64_t, std::vector<Slice>> tried;
  std::map<std::int64_t, Slice> stable;
  std::int64_t log_start = 0;
  std::int64_t acknowledgeable_end = 0;
  std::uint8_t next_fill = 0;

  int lives = 0;
  int appended = 0;
  int taken_back = 0;
  int truncated = 0;
  int fenced = 0;
  int torn = 0;
};

struct Plan {
  sim::Options world;
  LogConfig log;
  bool kills = true;  // Whether some restarts follow a kill instead of a power loss.
  int producers = 3;
};

class Life {
 public:
  Life(Env& env, Model& model, const Plan& plan)
      : model_(model),
        plan_(plan),
        context_(LogContext::of(env)),
        random_(env.random.stream("life " + std::to_string(model.lives))) {}

  void run() {
    RecoveryReport report;
    auto opened = PartitionLog::open(context_, "t-0", LogOpen::create, plan_.log, report);
    if (!opened) {
      INFO(to_string(opened.error()));
      REQUIRE(opened.error().code != Errc::corrupt);
      return;
    }
    log_ = std::move(*opened);
    model_.torn += report.verdict == RecoveryReport::Verdict::torn_tail ? 1 : 0;
    check_all();
    adopt();
    TaskGroup group(context_.tasks);
    for (int producer = 0; producer < plan_.producers; ++producer)
      group.spawn("producer", [this] { produce(); });
    group.spawn("trimmer", [this] { trim(); });
    group.spawn("reader", [this] { read(); });
    group.join();
    if (log_->fenced()) ++model_.fenced;
    check_all();
    if (random_.chance({1, 2})) (void)log_->close();
  }

 private:
  // After a restart, any surviving batches past the old stable end are stable too. Reading never
  // begins below the log start, because a truncation may remove the whole batch that contains the
  // log start.
  void adopt() {
    std::int64_t offset = std::max(model_.acknowledgeable_end, log_->log_start());
    while (offset < log_->acknowledgeable_end()) {
      const ReadResult result = log_->read(offset, {log_->acknowledgeable_end(), 1, true}).value();
      model_.stable[read_batch_header(result.batches.at(0).bytes())->base_offset] =
          result.batches.at(0);
      offset = result.next_offset;
    }
    model_.acknowledgeable_end = offset;
  }

  void check_state() const {
    const std::optional<std::string> broken = log_->check_invariants();
    INFO(broken.value_or(""));
    REQUIRE(!broken);
  }

  void check_all() {
    check_state();
    REQUIRE(log_->log_start() >= model_.log_start);
    REQUIRE(log_->acknowledgeable_end() >= model_.acknowledgeable_end);
    REQUIRE(log_->log_start() <= log_->acknowledgeable_end());
    model_.log_start = log_->log_start();
    const std::size_t max_bytes = random_.below(2000);
    std::int64_t offset = log_->log_start();
    while (offset < log_->acknowledgeable_end()) {
      const Result<ReadResult> result =
          log_->read(offset, {log_->acknowledgeable_end(), max_bytes, true});
      if (!result) {
        INFO(to_string(result.error()));
        REQUIRE((result.error().injected || result.error().code == Errc::timed_out));
        return;
      }
      REQUIRE(!result->batches.empty());
      for (const Slice& batch : result->batches) check_batch(batch);
      offset = result->next_offset;
    }
  }

  void check_batch(const Slice& batch) {
    const BatchHeader header = *read_batch_header(batch.bytes());
    const std::int64_t base = header.base_offset;
    const auto same = [&](const Slice& other) {
      return std::ranges::equal(batch.bytes(), other.bytes());
    };
    if (base < model_.acknowledgeable_end) {
      REQUIRE(model_.stable.contains(base));
      REQUIRE(same(model_.stable.at(base)));
    } else {
      REQUIRE(std::ranges::any_of(model_.tried[base], same));
    }
  }

  void produce() {
    const std::uint64_t count = random_.below(30);
    for (std::uint64_t i = 0; i < count; ++i) {
      const auto records = static_cast<std::int32_t>(random_.between(1, 5));
      const auto body = static_cast<std::size_t>(random_.between(10, 3000));
      const Slice batch =
          make_batch(records, body, to_unix_ms(context_.clock.wall_now()), ++model_.next_fill);
      if (!role_changed_.wait_until([&] { return !follows_; })) return;
      ++appending_;
      const bool goes_on = append_stable(batch);
      --appending_;
      role_changed_.notify_all();
      const Duration pause = random_.between(0ms, 5ms);
      if (!goes_on || !sleep_until(after(context_.clock.now(), pause))) return;
    }
  }

  /// Returns whether further appends are possible.
  bool append_stable(const Slice& batch) {
    const Result<AppendInfo> info = log_->append(*protocol::BatchView::parse(batch), 0);
    if (!info)
      return info.error() == Errc::no_space &&
             sleep_until(after(context_.clock.now(), 20ms)).has_value();
    model_.tried[info->base_offset].push_back(Slice::copy_of(batch.bytes()));
    const Result<> stable = log_->wait_acknowledgeable(info->ticket, no_deadline);
    check_state();
    if (stable.has_value()) {
      model_.stable[info->base_offset] = batch;
      model_.acknowledgeable_end = std::max(model_.acknowledgeable_end, info->ticket.end_offset);
      ++model_.appended;
    } else if (stable.error() == Errc::no_space) {
      ++model_.taken_back;
    } else {
      return false;
    }
    return true;
  }

  /// Truncates the log as a diverged follower would. No fiber appends meanwhile, but a rollback
  /// after a full disk may still be in progress.
  void truncate() {
    follows_ = true;
    if (!role_changed_.wait_until([&] { return appending_ == 0; })) return;
    const std::int64_t wanted = random_.between(log_->log_start(), log_->log_end());
    const auto forget = [](auto& batches, std::int64_t end) {
      batches.erase(batches.lower_bound(end), batches.end());
    };
    // From here on, the truncated batches may or may not survive a crash. The batch that contains
    // `wanted` is removed entirely.
    if (wanted < model_.acknowledgeable_end)
      model_.acknowledgeable_end = std::prev(model_.stable.upper_bound(wanted))->first;
    forget(model_.stable, model_.acknowledgeable_end);
    if (log_->truncate_to(wanted)) {
      forget(model_.tried, log_->log_end());
      ++model_.truncated;
    }
    if (!log_->fenced()) adopt();
    check_state();
    follows_ = false;
    role_changed_.notify_all();
  }

  /// Checks that concurrent changes to the log never make a read falsely report damage.
  void read() {
    for (int i = 0; i < 300; ++i) {
      if (!sleep_until(after(context_.clock.now(), 500us))) return;
      if (log_->log_start() == log_->written_end()) continue;
      const std::int64_t offset = random_.between(log_->log_start(), log_->written_end() - 1);
      const Result<ReadResult> result = log_->read(offset, {.upper_bound = log_->written_end(),
                                                            .max_bytes = 5000,
                                                            .min_one_batch = true,
                                                            .from_disk = true});
      if (!result) REQUIRE(result.error() != Errc::corrupt);
    }
  }

  void trim() {
    for (int i = 0; i < 4; ++i) {
      if (!sleep_until(after(context_.clock.now(), 30ms))) return;
      const std::uint64_t what = random_.below(4);
      if (what == 3) truncate();
      if (what == 0) (void)log_->write_checkpoint();
      if (what == 1) (void)log_->apply_retention(log_->acknowledgeable_end());
      if (what != 2 || log_->acknowledgeable_end() <= log_->log_start()) continue;
      const std::int64_t offset = random_.between(log_->log_start(), log_->acknowledgeable_end());
      if (log_->delete_records_before(offset, log_->acknowledgeable_end()))
        model_.log_start = std::max(model_.log_start, offset);
    }
  }

  Model& model_;
  const Plan& plan_;
  const LogContext context_;
  RandomStream random_;
  std::unique_ptr<PartitionLog> log_;
  bool follows_ = false;
  int appending_ = 0;
  Condition role_changed_;
};

Model run(const Plan& plan) {
  Model model;
  sim::World world(plan.world);
  const sim::NodeId node = world.add_node("node", {"node"}, [&](Env& env) {
    ++model.lives;
    Life(env, model, plan).run();
  });
  RandomStream ends = world.random("ends").stream("ends");
  for (int life = 0; life < 12; ++life) {
    world.run_for(ends.between(1ms, 400ms));
    const bool kill = plan.kills && ends.chance({1, 3});
    if (kill) {
      world.kill(node);
    } else {
      world.crash(node);
    }
    world.restart(node, 10ms);
  }
  world.disk(node) = sim::DiskOptions{};
  world.run_for(60s);
  return model;
}

Plan small_segments(std::uint64_t seed) {
  Plan plan;
  plan.world.seed = seed;
  plan.world.buggify = {.site_enabled = {1, 2}, .fires = {1, 10}};
  plan.log.segment_bytes = 8000;
  plan.log.index_interval_bytes = 1000;
  plan.log.tail_cache_bytes = 3000;
  plan.log.checkpoint_bytes = 20000;
  plan.log.file_delete_delay_ms = 10;
  plan.log.retention_bytes = 40000;
  return plan;
}

}  // namespace

TEST_CASE("model: power cuts and kills neither lose stable batches nor produce unexpected ones") {
  Model total;
  for (std::uint64_t seed = 1; seed <= fewer_if_quick(150U); ++seed) {
    INFO("seed " << seed);
    const Model model = run(small_segments(seed));
    total.appended += model.appended;
    total.torn += model.torn;
    total.lives += model.lives;
  }
  // Check that the test still exercises enough cases.
  CHECK(total.lives > fewer_if_quick(150) * 10);
  CHECK(total.appended > fewer_if_quick(10000));
  CHECK(total.torn > fewer_if_quick(20));
}

TEST_CASE("model: failing syncs and writes fence the log, and a restart finds all that was stable",
          "[ci]") {
  int fenced = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    INFO("seed " << seed);
    Plan plan = small_segments(seed);
    plan.world.disk.sync_error = {1, 100};
    plan.world.disk.write_error = {1, 200};
    fenced += run(plan).fenced;
  }
  CHECK(fenced > 100);
}

TEST_CASE("model: a disk that stalls loses nothing, also when the process is killed meanwhile") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    Plan plan = small_segments(seed);
    plan.world.disk.stall = {1, 50};
    run(plan);
  }
}

TEST_CASE("model: a disk that fills up takes back appends and loses nothing that was stable",
          "[ci]") {
  Model total;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    INFO("seed " << seed);
    Plan plan = small_segments(seed);
    plan.world.disk.capacity_bytes = 60000;
    plan.log.retention_bytes = 30000;
    plan.producers = 8;  // Some batches must be written while others are being synced.
    const Model model = run(plan);
    total.taken_back += model.taken_back;
    total.truncated += model.truncated;
    total.appended += model.appended;
  }
  CHECK(total.taken_back > 100);
  CHECK(total.truncated > 300);
  CHECK(total.appended > 5000);
}
