// Tests the summaries of segments: what a start reads with them, when they are not believed, and
// that they change nothing but the bytes read.
#include <fmt/format.h>

#include "base/random.h"
#include "broker/catalog/bugs.h"
#include "broker/log/compaction/compactor.h"
#include "broker/log/recovery/damaged_log.h"
#include "catch2.h"
#include "inline_jobs.h"
#include "keyed_batches.h"
#include "log_fixture.h"
#include "producer_batches.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

const std::string first_summary = summary_path_of(first_segment);

struct SummarizedLog : LogFixture {
  static constexpr std::size_t batch_bytes = 20'000;
  static constexpr std::int64_t batches_per_segment = 10;
  /// What a start reads of a segment with a summary.
  static constexpr std::size_t bytes_per_segment = summary_bytes + batch_header_bytes;
  static constexpr std::size_t checkpoint_bytes = 600;

  SummarizedLog() {
    config.tail_cache_bytes = 0;
    config.segment_bytes = batches_per_segment * batch_bytes;
    clock.wall_at_start = {};  // The timestamps are small, and must not make a segment old.
  }

  /// Appends batches of one record each, whose timestamps count up from `first_ms`.
  void write(std::int64_t count, std::int64_t first_ms = 1000) {
    for (std::int64_t i = 0; i < count; ++i) {
      const Slice batch = make_batch(1, batch_bytes - batch_header_bytes, first_ms + i);
      number(batch, 7, 0, static_cast<std::int32_t>(log->log_end()));
      REQUIRE(append_stable(batch).has_value());
    }
  }
  void must(const std::function<Result<>()>& step) {
    Result<> done;
    in_fiber([&] { done = step(); }, 1h);
    REQUIRE((done ? "" : to_string(done.error())).empty());
  }
  void checkpoint() {
    must([&] { return log->write_checkpoint(); });
  }
  void stop() {
    must([&] { return log->close(); });
    crash();
  }
  void fill_and_stop(std::int64_t count) {
    REQUIRE(open().has_value());
    write(count);
    stop();
  }
  /// Returns the bytes that the start has read.
  std::size_t start() {
    disk.bytes_read = 0;
    REQUIRE(open(LogOpen::existing).has_value());
    return disk.bytes_read;
  }
  void put(const std::string& path, const std::vector<std::uint8_t>& bytes) {
    REQUIRE(disk.open(path, OpenMode::create, no_deadline).has_value());
    disk.bytes_of(path) = bytes;
  }
  std::vector<std::string> summaries() const {
    std::vector<std::string> paths = disk.paths();
    std::erase_if(paths, [](const std::string& path) { return !path.ends_with(".log.tmp"); });
    return paths;
  }
  std::int64_t newest_ms() const { return log->segments().first()->index.max_timestamp(); }
  std::size_t index_entries() const {
    std::size_t count = 0;
    for (const SegmentPtr& segment : log->segments().all()) count += segment->index.size();
    return count;
  }
  /// Scrubs the whole log, and returns the first damage.
  std::optional<LogDamage> scrub() {
    must([&]() -> Result<> {
      for (std::int64_t offset = 0; offset < log->log_end();)
        offset = TRY(log->scrub(offset, batch_bytes));
      return {};
    });
    return log->take_damage();
  }
  void repair(const std::vector<std::uint8_t>& good, const LogDamage& damage) {
    const Bytes copy =
        Bytes(good).subspan(static_cast<std::size_t>(damage.begin) * batch_bytes, damage.bytes);
    must([&]() -> Result<> {
      CHECK(TRY(log->repair(Slice::copy_of(copy))));
      return {};
    });
  }
};

}  // namespace

TEST_CASE_METHOD(SummarizedLog, "summary: a clean start reads no batch, and loads no index") {
  fill_and_stop(35);
  CHECK(start() <= 4 * bytes_per_segment + checkpoint_bytes);
  CHECK(report.verdict == RecoveryReport::Verdict::clean);
  CHECK(index_entries() == 0);
  CHECK(log->bytes_between(12, 14) >= 2 * batch_bytes);

  disk.bytes_read = 0;
  write(2);
  CHECK(disk.bytes_read == 0);
  for (const std::int64_t offset : {36, 34, 19, 0})
    CHECK(read_batch_header(read(offset).value().batches.front())->base_offset == offset);
  CHECK(log->check_invariants() == std::nullopt);
}

TEST_CASE_METHOD(SummarizedLog,
                 "summary: an unclean start reads only what follows the recovery point") {
  REQUIRE(open().has_value());
  write(27);
  // The checkpoint is written while a later batch waits for its sync.
  disk.syncs_pass.reset();
  REQUIRE(append(producer_batch(7, 0, 27, 1)).has_value());
  settle();
  world.spawn_root("checkpoint", [&] { CHECK(log->write_checkpoint().has_value()); });
  settle();
  disk.syncs_pass.set();
  settle();
  write(2);
  crash();
  if (GENERATE(false, true)) disk.lose_power();
  CHECK(start() <= 2 * batch_bytes + 3 * bytes_per_segment + 2 * checkpoint_bytes);
  CHECK(log->log_end() == 30);
}

TEST_CASE_METHOD(SummarizedLog, "summary: a log without summaries gets them after its start") {
  fill_and_stop(35);
  for (const std::string& path : summaries()) REQUIRE(disk.remove(path, no_deadline).has_value());
  CHECK(start() >= 25 * batch_bytes);
  crash();
  CHECK(start() <= 4 * bytes_per_segment + checkpoint_bytes);
}

TEST_CASE_METHOD(SummarizedLog, "summary: a failure to write one does not affect the log") {
  for (int calls = 0; calls < 40; ++calls) {
    CAPTURE(calls);
    REQUIRE(open().has_value());
    write(3);
    int calls_left = calls;
    disk.before_call = [&](DiskCall) {
      return calls_left-- == 0 ? Error(Errc::io_error) : Result<>();
    };
    in_fiber([&] { static_cast<void>(log->write_checkpoint()); });
    disk.before_call = {};
    REQUIRE_FALSE(log->fenced());
    stop();
    const std::size_t bytes = start();
    REQUIRE(bytes <= log->segment_count() * bytes_per_segment + checkpoint_bytes);
    crash();
  }
}

TEST_CASE_METHOD(SummarizedLog, "summary: whichever byte of it is damaged, it is written again") {
  fill_and_stop(12);
  const std::vector<std::uint8_t> good = disk.bytes_of(first_summary);
  for (std::size_t at = 0; at < good.size(); ++at) {
    CAPTURE(at);
    std::vector<std::uint8_t>& bytes = disk.bytes_of(first_summary);
    if (at % 3 == 0) {
      bytes.resize(at);
    } else {
      bytes[at] ^= 1;
    }
    start();
    REQUIRE(newest_ms() == 1009);
    REQUIRE(read_batch_header(read(9).value().batches.front())->base_offset == 9);
    REQUIRE_FALSE(log->has_damage());
    stop();
    REQUIRE(disk.bytes_of(first_summary) == good);
  }
}

TEST_CASE_METHOD(SummarizedLog,
                 "summary: one of other batches with the same sizes and offsets is not believed") {
  fill_and_stop(12);
  const std::vector<std::uint8_t> stale = disk.bytes_of(first_summary);
  const bool wrong = GENERATE(false, true);
  std::optional<ArmedBugs> armed;
  if (wrong) armed.emplace(std::vector{&bugs::stale_summary_trusted});

  start();
  must([&] { return log->truncate_to(5); });
  CHECK(summaries().empty() == !wrong);
  write(7, 5000);
  stop();
  if (!wrong) put(first_summary, stale);
  start();
  CHECK(newest_ms() == (wrong ? 1009 : 5004));
}

TEST_CASE_METHOD(SummarizedLog, "summary: a segment that has lost its end is still refused") {
  fill_and_stop(12);
  std::vector<std::uint8_t>& bytes = disk.bytes_of(first_segment);
  SECTION("the file is shorter") { bytes.pop_back(); }
  SECTION("the file ends in zeros") { std::fill(bytes.end() - batch_bytes, bytes.end(), 0); }
  CHECK(open(LogOpen::existing).error() == Errc::corrupt);
}

TEST_CASE_METHOD(SummarizedLog,
                 "summary: a damaged header that the start has skipped is found, and repaired") {
  fill_and_stop(12);
  const std::vector<std::uint8_t> good = disk.bytes_of(first_segment);
  // The base offset, the length, the leader epoch, the magic number, the last offset, the time.
  const auto field = GENERATE(as<std::size_t>(), 7, 11, 15, 16, 26, 36);
  disk.bytes_of(first_segment)[5 * batch_bytes + field] ^= 4;
  start();
  CHECK(read(5).error() == Errc::corrupt);
  CHECK(read(8).has_value());
  REQUIRE(log->take_damage().has_value());

  const LogDamage damage = scrub().value();
  CHECK(damage.begin == 4);
  CHECK(damage.end == 8);
  REQUIRE_FALSE(damage.unreadable);
  repair(good, damage);
  CHECK(disk.bytes_of(first_segment) == good);
  CHECK(offsets_from(0).size() == 12);
}

TEST_CASE_METHOD(SummarizedLog,
                 "summary: a damaged header among deleted records stops no search for the newest") {
  REQUIRE(open().has_value());
  write(1, 9000);
  write(11);
  must([&] { return log->delete_records_before(9, 12); });
  stop();
  disk.bytes_of(first_segment)[batch_bytes + 7] ^= 4;
  start();
  must([&]() -> Result<> {
    CHECK(TRY(log->find_max_timestamp(12, 0)).has_value());
    return {};
  });
}

TEST_CASE_METHOD(SummarizedLog, "summary: it is removed if deleted records hide the live ones") {
  REQUIRE(open().has_value());
  write(12);
  must([&] { return log->delete_records_before(6, 12); });
  stop();
  disk.bytes_of(first_segment)[5 * batch_bytes + 7] ^= 4;
  start();
  REQUIRE(read(6).error() == Errc::corrupt);
  REQUIRE(log->take_damage().has_value());
  stop();
  CHECK_FALSE(disk.exists(first_summary));
}

TEST_CASE_METHOD(SummarizedLog, "summary: it is believed after its producers have expired") {
  REQUIRE(open().has_value());
  checkpoint();
  write(12);
  log->expire_producers(0s);
  stop();
  CHECK(start() <= 2 * bytes_per_segment + checkpoint_bytes);
}

TEST_CASE_METHOD(SummarizedLog, "summary: a damaged timestamp in it does not outlive the repair") {
  fill_and_stop(12);
  const std::vector<std::uint8_t> good = disk.bytes_of(first_segment);
  disk.bytes_of(first_segment)[5 * batch_bytes + 36] ^= 4;
  REQUIRE(disk.remove(first_summary, no_deadline).has_value());
  start();
  REQUIRE(newest_ms() != 1009);
  REQUIRE(disk.exists(first_summary));

  SECTION("in place") {
    repair(good, scrub().value());
    crash();
  }
  SECTION("in a new file") {
    crash();
    must([&]() -> Result<> {
      const DamagedLog damaged = TRY(DamagedLog::open(disk, trace, {clock, 1s}, "t-0", {}));
      const auto source = [&](const LogGap&, std::int64_t) -> Result<Slice> {
        return Slice::copy_of(Bytes(good).subspan(5 * batch_bytes, batch_bytes));
      };
      return damaged.rewrite(TRY(damaged.inspect(5)), source, false);
    });
  }
  start();
  CHECK(newest_ms() == 1009);
}

TEST_CASE_METHOD(SummarizedLog,
                 "summary: if the index and a header are both lost, the log has to be closed") {
  fill_and_stop(12);
  disk.bytes_of(first_segment)[5 * batch_bytes + 16] ^= 4;
  disk.bytes_of(first_summary).back() ^= 1;
  start();
  CHECK(read(0).value().next_offset == 5);
  CHECK(read(8).error() == Errc::corrupt);
  CHECK(log->take_damage().value().unreadable);
}

TEST_CASE_METHOD(SummarizedLog, "summary: only the segments that are being read have an index") {
  LogCommons commons;
  commons.read_files_max = 2;
  context.commons = &commons;
  REQUIRE(open().has_value());
  write(85);
  checkpoint();
  const auto closed_with_index = [&] {
    return std::ranges::count_if(log->segments().all(), [&](const SegmentPtr& segment) {
      return segment != log->segments().active() && segment->index.size() != 0;
    });
  };
  CHECK(closed_with_index() == 0);
  CHECK(offsets_from(0).size() == 85);
  CHECK(closed_with_index() == 2);
  CHECK_FALSE(scrub().has_value());
  checkpoint();
  CHECK(closed_with_index() == 0);
  crash();
}

namespace {

/// A log that is changed at random.
struct ChangingLog : SummarizedLog {
  std::int32_t epoch = 0;
  std::vector<std::pair<std::string, std::vector<std::uint8_t>>> old_summaries;

  ChangingLog() {
    clock = {};
    config.segment_bytes = 500;
    config.deletes = false;
    config.compaction = compaction::Policy{.delete_retention_ms = 100, .dirty_ppm_min = 0};
  }

  void write_any(RandomStream& random) {
    const std::int64_t producer = random.between(-1, 3);
    const std::int64_t time_ms = to_unix_ms(clock.wall_now()) - random.between(0, 100'000);
    const bool transactional = producer >= 2;
    const bool ends = transactional && random.below(2) == 0;
    const bool commits = random.below(2) == 0;
    const std::string records = fmt::format("k{}=1 z=2", random.below(4));
    const protocol::BatchOptions options{.producer_id = producer,
                                         .producer_epoch = 0,
                                         .base_sequence = static_cast<std::int32_t>(log->log_end()),
                                         .transactional = transactional};
    const protocol::BatchView batch =
        ends ? protocol::marker_batch(producer, 0, {commits, 3, 40}, time_ms)
             : keyed_batch(records, options, time_ms);
    REQUIRE(append_stable(batch.bytes(), epoch).has_value());
  }

  void change(RandomStream& random) {
    const std::int64_t lowest = std::max(log->log_start(), log->compaction().reach);
    const std::int64_t offset = random.between(lowest, log->log_end());
    switch (random.below(16)) {
      case 0: return must([&] { return log->begin_epoch(++epoch); });
      case 1: ++epoch; return must([&] { return log->truncate_to(offset); });
      case 2:
        return must(
            [&] { return log->delete_records_before(lowest + (offset - lowest) / 3, offset); });
      case 3: return log->note_high_watermark(offset);
      case 4:
      case 5: return checkpoint();
      case 6: return compact();
      case 7: return static_cast<void>(offsets_from(offset));
      default: return write_any(random);
    }
  }

  void compact() {
    CompactionProgress progress;
    const auto stable_end = [this] { return log->last_stable_offset(log->noted_high_watermark()); };
    InlineJobs jobs;
    must(
        [&] { return Compactor(*log, {jobs, stable_end, [] { return true; }}).run({}, progress); });
  }

  /// Ends the process, and may then damage a small file or bring back an old summary.
  void end_process(RandomStream& random) {
    const std::uint64_t how = random.below(3);
    how == 0 ? stop() : crash();
    if (how == 1) disk.lose_power();

    for (const std::string& path : summaries())
      old_summaries.emplace_back(path, disk.bytes_of(path));
    if (!old_summaries.empty() && random.below(2) == 0) {
      const auto& [path, bytes] = old_summaries[random.below(old_summaries.size())];
      put(path, bytes);
    }
    std::vector<std::string> victims = summaries();
    victims.insert(victims.end(), {"t-0/producer-state", "t-0/leader-epoch-checkpoint"});
    const std::string victim = victims[random.below(victims.size())];
    if (random.below(3) != 0 || !disk.exists(victim) || disk.bytes_of(victim).empty()) return;
    std::vector<std::uint8_t>& bytes = disk.bytes_of(victim);
    bytes[random.below(bytes.size())] ^= 1;
  }
};

void require_same_state(ChangingLog& summarized, ChangingLog& walked) {
  const PartitionLog &a = *summarized.log, &b = *walked.log;
  REQUIRE(summarized.report.verdict == walked.report.verdict);
  REQUIRE(a.log_start() == b.log_start());
  REQUIRE(a.log_end() == b.log_end());
  REQUIRE(a.epoch_starts() == b.epoch_starts());
  REQUIRE(a.producers().entries() == b.producers().entries());
  REQUIRE(a.producers().transactions().ended_below(INT64_MAX) ==
          b.producers().transactions().ended_below(INT64_MAX));
  REQUIRE(a.last_stable_offset(a.noted_high_watermark()) ==
          b.last_stable_offset(b.noted_high_watermark()));
  REQUIRE(a.segment_count() == b.segment_count());
  for (std::size_t i = 0; i < a.segment_count(); ++i) {
    REQUIRE(a.segments().all()[i]->summary() == b.segments().all()[i]->summary());
    REQUIRE(a.segments().all()[i]->first_append == b.segments().all()[i]->first_append);
  }
  REQUIRE(a.check_invariants() == std::nullopt);
}

}  // namespace

TEST_CASE("summary: a start from summaries equals a start that walks all batches") {
  int starts = 0, starts_that_skip = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    ChangingLog node;
    REQUIRE(node.open().has_value());
    for (int round = 0; round < 8; ++round) {
      CAPTURE(round);
      for (std::uint64_t steps = random.below(30); steps > 0; --steps) node.change(random);
      node.end_process(random);

      ChangingLog walked;
      walked.clock = node.clock;
      REQUIRE(walked.disk.create_directory("t-0", no_deadline).has_value());
      for (const std::string& path : node.disk.paths()) {
        if (!path.ends_with(".log.tmp")) walked.put(path, node.disk.bytes_of(path));
      }
      const std::size_t walked_bytes = walked.start();
      starts_that_skip += node.start() < walked_bytes ? 1 : 0;
      ++starts;
      require_same_state(node, walked);
      const std::int64_t offset = random.between(node.log->log_start(), node.log->log_end());
      REQUIRE(node.offsets_from(offset) == walked.offsets_from(offset));
    }
  }
  CHECK(starts_that_skip > starts / 3);
}

TEST_CASE("summary: only the path of a segment's summary is taken for one") {
  const std::string rewritten = SegmentName{42, 977, 3}.text();
  for (const std::string& segment : {first_segment, rewritten, "app.log-0/" + rewritten}) {
    CHECK(is_summary_path(summary_path_of(segment)));
    CHECK_FALSE(is_summary_path(segment));
  }
  for (const std::string_view other : {"t-0/checkpoint", "t-0/notes.log", "quorum/log", ""})
    CHECK_FALSE(is_summary_path(summary_path_of(other)));
}
