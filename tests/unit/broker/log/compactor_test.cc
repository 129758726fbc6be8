// Tests the compaction of a log on disk: what reads return afterwards, and what remains if any disk
// call fails.
#include "broker/log/compaction/compactor.h"

#include "base/random.h"
#include "broker/log/compaction/log_rewrite.h"
#include "catch2.h"
#include "inline_jobs.h"
#include "keyed_batches.h"
#include "log_fixture.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

struct CompactedLog : LogFixture {
  using Table = std::map<std::string, std::string>;

  InlineJobs jobs;
  CompactorBudget budget;
  CompactionProgress progress;

  CompactedLog() {
    config.segment_bytes = 400;
    config.deletes = false;
    config.compaction = compaction::Policy{.delete_retention_ms = 100, .dirty_ppm_min = 0};
    REQUIRE(open().has_value());
  }
  void write(const std::string& records, std::int64_t timestamp = 1000) {
    REQUIRE(append_stable(keyed_batch(records, {}, timestamp).bytes()).has_value());
  }
  void fill() {
    for (int i = 0; i < 14; ++i)
      write("a=" + std::to_string(i) + " k" + std::to_string(i % 9) + (i > 10 ? "" : "=1"));
  }
  Compactor compactor() {
    return Compactor(*log, {jobs, [this] { return log->last_stable_offset(log->log_end()); },
                            [] { return true; }});
  }
  Result<> compact() {
    log->close_active_segment();
    Result<> done;
    in_fiber([&] { done = compactor().run(budget, progress); }, 1h);
    CHECK(log->check_invariants().value_or("").empty());
    return done;
  }
  std::vector<protocol::BatchView> batches() {
    std::vector<protocol::BatchView> all;
    for (std::int64_t offset = log->log_start(); offset < log->log_end();
         offset = all.back().next_offset()) {
      const ReadResult found = read(offset).value();
      for (const Slice& bytes : found.batches)
        all.push_back(protocol::BatchView::parse(bytes).value());
    }
    return all;
  }
  static void apply(Table& table, const protocol::BatchView& batch) {
    const std::vector<protocol::Record> records = protocol::read_records(batch).value();
    for (const protocol::Record& record : records) {
      const std::string key(as_text(record.key->bytes()));
      table.erase(key);
      if (record.value) table[key] = as_text(record.value->bytes());
    }
  }
  /// Returns the key-value table that a read_committed consumer would build from the log.
  Table table() {
    Table made;
    for (const protocol::BatchView& batch : batches()) {
      const bool aborted = log->producers().transactions().aborted_at(
                               batch.producer_id(), batch.last_offset()) != nullptr;
      if (!batch.is_control() && !aborted) apply(made, batch);
    }
    return made;
  }
  std::uint64_t segment_file_bytes() {
    std::uint64_t bytes = 0;
    std::vector<std::string> paths = disk.paths();
    for (const SegmentPtr& segment : log->segments().all())
      std::erase(paths, summary_path_of(segment->path));
    for (const std::string& path : paths)
      bytes += path.find(".log") == path.npos ? 0 : disk.bytes_of(path).size();
    return bytes;
  }
  void restart(bool power_loss) {
    crash();
    disk.calls_left.reset();
    if (power_loss) disk.lose_power();
    REQUIRE(open(LogOpen::existing).has_value());
  }
};

}  // namespace

TEST_CASE_METHOD(
    CompactedLog,
    "compactor: segments are joined, their files go, and a restart knows what is clean") {
  for (int i = 0; i < 30; ++i) write("a=" + std::to_string(i));
  REQUIRE(compact().has_value());
  CHECK(shown(batches()) == "29:a=29");
  CHECK(batches().size() == 2);
  CHECK(log->segment_count() == 2);
  CHECK(segment_file_bytes() == log->size_bytes());
  restart(true);
  CHECK(compactor().plan().reason == compaction::Reason::none);
  write("b=1");
  restart(true);
  CHECK(shown(batches()) == "29:a=29 30:b=1");
}

TEST_CASE("compactor: a failure or a crash at any disk call preserves every key's value") {
  enum Then { goes_on, killed, power_loss };
  for (const Then then : {goes_on, killed, power_loss}) {
    bool done = false;
    for (int calls = 0; !done; ++calls) {
      CAPTURE(then, calls);
      CompactedLog node;
      node.fill();
      const CompactedLog::Table before = node.table();
      node.disk.calls_left = calls;
      done = node.compact().has_value();
      CHECK(node.progress.failure.has_value() == !done);
      node.disk.calls_left.reset();
      if (then != goes_on) node.restart(then == power_loss);
      REQUIRE(node.table() == before);
      REQUIRE(node.compact().has_value());
      node.pass(1s);
      REQUIRE(node.compact().has_value());
      CHECK(node.segment_file_bytes() == node.log->size_bytes());
      node.restart(true);
      REQUIRE(shown(node.batches()) ==
              "11:k5=1 13:k6=1 15:k7=1 17:k8=1 19:k0=1 21:k1=1 26:a=13 27:k4");
    }
  }
}

TEST_CASE("compactor: a kill, and then a power loss during recovery, preserve every key's value") {
  bool done = false;
  for (int calls = 0; !done; ++calls) {
    CAPTURE(calls);
    CompactedLog node;
    node.fill();
    const CompactedLog::Table before = node.table();
    node.disk.calls_left = calls;
    done = node.compact().has_value();
    node.crash();
    node.disk.calls_left.reset();

    // The power fails before recovery has synced its removals.
    std::vector<std::string> removed = node.disk.paths();
    bool has_removed = false;
    node.disk.before_call = [&](DiskCall call) -> Result<> {
      has_removed |= call == DiskCall::remove;
      if (has_removed && call == DiskCall::sync_dir) return Error(Errc::io_error);
      return {};
    };
    static_cast<void>(node.open(LogOpen::existing));
    node.crash();
    node.disk.before_call = nullptr;
    std::erase_if(removed, [&](const std::string& path) { return node.disk.exists(path); });
    node.disk.lose_power();

    // A disk may persist these removals and still lose an earlier rename that was not synced.
    for (const std::string& path : removed) static_cast<void>(node.disk.remove(path, no_deadline));
    REQUIRE(node.open(LogOpen::existing).has_value());
    REQUIRE(node.table() == before);
  }
}

TEST_CASE(
    "compactor: a compacted log is not truncated, and a crash while it starts over leaves all or "
    "nothing") {
  bool done = false;
  for (int calls = 0; !done; ++calls) {
    CompactedLog node;
    node.fill();
    REQUIRE(node.compact().has_value());
    node.in_fiber([&] { CHECK(node.log->truncate_to(4).error() == Errc::invalid_argument); });
    node.disk.calls_left = calls;
    node.in_fiber([&] { done = node.log->start_over_at(0).has_value(); });
    node.restart(false);
    if (!done && node.log->log_end() == 28) continue;
    node.write("z=1");
    node.restart(true);
    CHECK(shown(node.batches()) == "0:z=1");
  }
}

TEST_CASE_METHOD(CompactedLog, "compactor: a follower goes on in the middle of a filler") {
  CompactedLog follower;
  follower.write("a=0");
  for (int i = 0; i < 4; ++i) write("a=" + std::to_string(i));
  REQUIRE(compact().has_value());
  REQUIRE(follower.log->append_as_follower(concatenate(read(1)->batches)).has_value());
  follower.settle();
  follower.restart(true);
  CHECK(shown(follower.batches()) == "0:a=0 3:a=3");
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: consumers and searches by time step over emptied batches") {
  REQUIRE(append_stable(
              keyed_batch("a=1", {.producer_id = 7, .producer_epoch = 0, .base_sequence = 0}, 9000)
                  .bytes())
              .has_value());
  write("a=2", 8000);
  write("a=3", 2000);
  REQUIRE(compact().has_value());
  in_fiber([&] {
    CHECK(log->read_records(0, {3, 1})->next_offset == 3);
    CHECK(log->find_max_timestamp(3).value()->batch_offset == 2);
    CHECK(!log->find_timestamp(3000, 3).value());
  });
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: a consumer gets no empty batch, however many follow each other") {
  for (std::int64_t producer = 0; producer < 100; ++producer) {
    const protocol::BatchOptions options{
        .producer_id = producer, .producer_epoch = 0, .base_sequence = 0};
    REQUIRE(
        append_stable(keyed_batch(producer == 0 ? "first=1" : "a=1", options).bytes()).has_value());
  }
  write("a=2");
  REQUIRE(compact().has_value());
  REQUIRE(batches().size() == 101);
  in_fiber([&] {
    for (const std::size_t max_bytes : {1u, 200u, 1u << 20}) {
      std::vector<protocol::BatchView> got;
      for (std::int64_t offset = 0; offset < 101; offset = got.back().next_offset()) {
        const ReadResult found = log->read_records(offset, {101, max_bytes}).value();
        for (const Slice& bytes : found.batches)
          got.push_back(protocol::BatchView::parse(bytes).value());
      }
      CHECK(got.size() == 2);
      CHECK(shown(got) == "0:first=1 100:a=2");
      const ReadResult without_records = log->read_records(1, {100, max_bytes}).value();
      CHECK(without_records.batches.size() == 1);
      CHECK(without_records.next_offset == 100);
    }
  });
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: a tombstone at the end of the log stays until a record follows, and "
                 "causes no pass") {
  write("a=1");
  write("b=1");
  write("b");
  REQUIRE(compact().has_value());
  pass(1s);
  CHECK(compactor().plan().reason == compaction::Reason::none);
  CHECK(shown(batches()) == "0:a=1 2:b");
  write("c=1");
  REQUIRE(compact().has_value());
  CHECK(shown(batches()) == "0:a=1 3:c=1");
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: damage ends the pass, and is reported instead of being copied") {
  fill();
  restart(false);
  disk.bytes_of(first_segment)[70] ^= 1;
  CHECK(compact().error() == Errc::corrupt);
  CHECK(log->take_damage());
  CHECK(disk.exists(first_segment));
}

TEST_CASE_METHOD(CompactedLog, "compactor: a pass keeps to its rate") {
  fill();
  const Time began = clock.now();
  budget.bytes_per_second = static_cast<std::int64_t>(log->size_bytes());
  REQUIRE(compact().has_value());
  CHECK(clock.now() - began > 2s);
  CHECK(clock.now() - began < 3s);
}

TEST_CASE_METHOD(CompactedLog, "compactor: retention applies only if the policy has delete too") {
  fill();
  REQUIRE(compact().has_value());
  pass(1h);
  in_fiber([&] {
    CHECK(log->apply_retention(28).value() == 0);
    config.deletes = true;
    REQUIRE(log->configure(config).has_value());
    REQUIRE(log->apply_retention(28).has_value());
  });
  restart(true);
  CHECK(log->log_start() == 28);
}

TEST_CASE(
    "compactor: random writes, transactions, failing passes and crashes end with exactly the "
    "committed table") {
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    CAPTURE(seed);
    RandomStream random = RandomSource(seed).stream("test");
    CompactedLog node;
    node.budget.map.bytes_max = 100 + random.below(600);
    CompactedLog::Table committed;
    for (int step = 0; step < 60; ++step) {
      std::string records;
      for (std::uint64_t left = 1 + random.below(4); left > 0; --left) {
        records += " k" + std::to_string(random.below(12));
        if (random.chance({3, 4})) records += "=" + std::to_string(step);
      }
      const std::int64_t producer = random.between(-1, 1);
      const bool commit = producer < 0 || random.chance({1, 2});
      const protocol::BatchView batch = keyed_batch(
          records, {.producer_id = producer, .producer_epoch = 0, .transactional = producer >= 0});
      REQUIRE(node.append_stable(batch.bytes()).has_value());
      node.disk.calls_left = static_cast<int>(random.below(150));
      if (random.chance({1, 3})) static_cast<void>(node.compact());
      node.disk.calls_left.reset();
      if (random.chance({1, 8})) node.restart(step % 2 == 0);
      if (producer >= 0)
        REQUIRE(
            node.append_stable(protocol::marker_batch(producer, 0, {.commit = commit}, 0).bytes())
                .has_value());
      if (commit) CompactedLog::apply(committed, batch);
      node.pass(30ms);
      REQUIRE(node.table() == committed);
    }
    node.budget = {};
    node.write("end=1");  // Without this record, trailing tombstones and markers would stay.
    committed["end"] = "1";
    node.log->note_high_watermark(node.log->log_end());
    node.log->expire_producers(0s);
    REQUIRE(node.compact().has_value());
    node.pass(1s);
    REQUIRE(node.compact().has_value());
    std::int64_t records = 0;
    for (const protocol::BatchView& batch : node.batches())
      records += batch.is_control() ? 0 : batch.count();
    CHECK(records == std::ssize(committed));
    CHECK(node.table() == committed);
    CHECK(node.log->producers().transactions().aborted_count() == 0);
  }
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: it stops when the policy no longer includes compaction") {
  fill();
  const std::string before = shown(batches());
  config.compaction->lag_ms_max = 1000;
  restart(false);  // The pass has to read from the disk.
  disk.hold_next_read = true;
  Result<> done;
  world.spawn_root("compactor", [&] { done = compactor().run(budget, progress); });
  settle();
  config.compaction.reset();
  in_fiber([&] { REQUIRE(log->configure(config).has_value()); });
  disk.held_read_passes.set();
  pass(24h * 30);
  CHECK(done.error() == Errc::closed);
  CHECK(shown(batches()) == before);

  CHECK(compactor().plan().reason == compaction::Reason::none);
  compactor().close_overdue_segment();
  CHECK(log->segments().active()->written_bytes > 0);
}

TEST_CASE_METHOD(CompactedLog,
                 "compactor: a rewrite refuses a gap and a log that was cut or reset") {
  fill();
  const std::vector<protocol::BatchView> all = batches();
  const auto work = [&](LogRewrite& rewrite) {
    const std::int64_t first_end = log->segments().first()->next_offset;
    const std::int64_t end = log->segments().active()->base_offset;
    world.spawn_root("follower", [&] { CHECK(log->truncate_to(first_end).has_value()); });
    CHECK(yield().has_value());  // The truncation gets the lock first.
    CHECK(rewrite.begin(end).error() == Errc::closed);
    CHECK(rewrite.begin(first_end).has_value());

    CHECK(rewrite.add(all[0]).has_value());
    CHECK(rewrite.add(all[2]).error() == Errc::malformed);
    CHECK(rewrite.add(all[1]).has_value());

    CHECK(log->start_over_at(0).has_value());
    return rewrite.finish(first_end, 0);
  };
  in_fiber([&] { CHECK(LogRewrite::run(*log, 1000, work).error() == Errc::closed); });
  CHECK(log->compaction().clean_end == 0);
}

TEST_CASE("compactor: it removes nothing more if the policy changes during any of its jobs") {
  for (int changing_job = 0;; ++changing_job) {
    CAPTURE(changing_job);
    CompactedLog node;
    node.fill();
    int jobs_begun = 0;
    std::optional<std::uint64_t> bytes_then;
    node.jobs.meanwhile = [&] {
      if (jobs_begun++ != changing_job) return;
      node.config.compaction.reset();
      node.log->configure(node.config).value();
      bytes_then = node.log->size_bytes();
    };
    const Result<> done = node.compact();
    if (!bytes_then) {
      CHECK(changing_job >= 4);
      break;
    }
    REQUIRE(done.error() == Errc::closed);
    REQUIRE(node.log->size_bytes() == *bytes_then);
  }
}

TEST_CASE("compactor: a read that decompresses to many times its size is divided among jobs") {
  constexpr int batch_count = 12;
  const auto jobs_for = [](std::size_t value_bytes) {
    CompactedLog node;
    node.config.segment_bytes = 1 << 20;
    node.log->configure(node.config).value();
    for (int i = 0; i < batch_count; ++i) {
      const std::string value(value_bytes, static_cast<char>('a' + i));
      const std::string records = "same=" + value + " k" + std::to_string(i % 5) + "=" + value;
      const auto batch = keyed_batch(records, {.codec = protocol::Codec::zstd});
      REQUIRE(node.append_stable(batch.bytes()).has_value());
    }
    REQUIRE(node.log->size_bytes() < 16 << 10);  // One read has all batches.

    const CompactedLog::Table before = node.table();
    int jobs = 0;
    node.jobs.meanwhile = [&] { ++jobs; };
    REQUIRE(node.compact().has_value());
    CHECK((node.table() == before));
    int records = 0;
    for (const protocol::BatchView& batch : node.batches()) records += batch.count();
    CHECK(records == 6);
    return jobs;
  };

  // A pass reads the log twice. A header repeats each value, so a batch has four times its size.
  CHECK(jobs_for(100) == 2);
  CHECK(jobs_for(40'000) == batch_count);
  CHECK(jobs_for(100'000) == 2 * batch_count);
}
