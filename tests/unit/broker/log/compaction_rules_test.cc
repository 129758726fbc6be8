// Tests the pure rules of compaction: the key map, what a pass keeps, and when a pass is due.

#include "broker/compaction/plan.h"
#include "broker/log/segment/batch_header.h"
#include "broker/log/segment/segment_name.h"
#include "catch2.h"
#include "keyed_batches.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

/// A log in a vector. Tombstones and markers stay for 100 ms.
struct FilteredLog {
  std::vector<protocol::BatchView> batches;
  replication::ProducerStates producers;
  compaction::RecordFilterConfig config{.delete_retention_ms = 100};

  void add(const protocol::BatchView& batch) {
    batch.stamp(batches.empty() ? 0 : batches.back().next_offset(), 0);
    batches.push_back(batch);
    if (batch.has_producer_id()) producers.appended(read_batch_header(batch)->producer(), {});
    producers.transactions().watermark_reached(batch.next_offset());
  }
  void transaction(const std::string& records, bool commit) {
    add(keyed_batch(records, {.producer_id = 7, .producer_epoch = 0, .transactional = true}));
    add(protocol::marker_batch(7, 0, {.commit = commit}, 0));
  }
  std::string pass(std::int64_t now_ms = 0, bool may_purge = true) {
    compaction::RecordFilter filter(config, producers);
    for (const protocol::BatchView& batch : batches) {
      if (!filter.note(compaction::look_up(batch, producers.transactions())).value()) break;
    }
    for (protocol::BatchView& batch : batches) {
      batch =
          filter.apply(compaction::look_up(batch, producers.transactions()), {now_ms, may_purge})
              .value();
      REQUIRE(batch.crc_matches());
    }
    config.clean_end = filter.mapped_end();
    return shown(batches);
  }
};

}  // namespace

TEST_CASE("compaction: the key map grows on demand, stays within its limit, and forgets no key") {
  for (const std::size_t limit : {200u, 5000u, 600'000u}) {
    compaction::KeyMap map({.bytes_max = limit});
    CHECK(map.bytes() == 0);
    std::int64_t count = 0;
    while (map.put(as_bytes(std::to_string(count)), count)) ++count;
    CHECK(map.bytes() <= limit);
    CHECK(map.key_count() >= limit / 80);
    std::int64_t known = 0;
    while (map.newest(as_bytes(std::to_string(known))) == known) ++known;
    CHECK(known == count);
    CHECK(map.put(as_bytes("0"), 99));
    CHECK(map.newest(as_bytes("0")) == 99);
    CHECK(map.newest(Bytes()) == -1);
  }
}

TEST_CASE("compaction: the last record of a key keeps its offset, timestamp, headers and codec") {
  for (std::uint8_t number = 0; number <= 4; ++number) {
    FilteredLog log;
    log.add(keyed_batch("a=1 b=1 c =1 a=2", {.codec = protocol::Codec{number}}));
    log.add(keyed_batch("a=3"));
    CHECK(log.pass(5000) == "1:b=1 2:c 5:a=3");
    const protocol::BatchView& thinned = log.batches[0];
    CHECK(thinned.codec() == protocol::Codec{number});
    CHECK(thinned.next_offset() == 5);
    CHECK(thinned.max_timestamp() == 1002);
    const protocol::Record record = protocol::read_records(thinned)->front();
    CHECK(record.timestamp == 1001);
    CHECK(as_text(record.headers.at(0).value->bytes()) == "b=1");
  }
}

TEST_CASE_METHOD(FilteredLog,
                 "compaction: a tombstone stays for delete.retention.ms from its first pass on") {
  add(keyed_batch("a=1"));
  add(keyed_batch("a b=1"));
  CHECK(pass(5000) == "1:a 2:b=1");
  CHECK(pass(5099) == "1:a 2:b=1");
  CHECK(pass(5100, false) == "1:a 2:b=1");
  CHECK(!batches[1].is_purged());
  SECTION("and leaves a mark") {
    CHECK(pass(5100) == "2:b=1");
    add(keyed_batch("b=2"));
    CHECK(pass(5100) == "3:b=2");
    CHECK(batches[1].is_purged());
  }
  SECTION("on each replica that copies it") {
    config.clean_end = 0;
    CHECK(pass(9000) == "1:a 2:b=1");
  }
}

TEST_CASE_METHOD(
    FilteredLog,
    "compaction: aborted records supersede nothing, and markers outlive their records") {
  transaction("a=1", true);
  transaction("a=2", false);
  CHECK(pass(0) == "0:a=1 1:marker 3:marker");
  CHECK(pass(500) == "0:a=1 1:marker 3:marker");
  producers.expire(Time(1s), 1s);
  CHECK(pass(1000) == "0:a=1 1:marker 3:marker");
  CHECK(protocol::read_marker(batches[3]) == protocol::MarkerRecord{.commit = false});
  CHECK(pass(1100) == "0:a=1 1:marker");
  add(keyed_batch("a=3"));
  CHECK(pass(2000) == "1:marker 4:a=3");
  CHECK(pass(2100) == "4:a=3");
}

TEST_CASE_METHOD(FilteredLog,
                 "compaction: a record with the key of a marker supersedes no marker") {
  const bool commits = GENERATE(true, false);
  transaction("a=1", commits);
  const protocol::Record marker = protocol::read_records(batches.back())->front();
  add(keyed_batch(std::string(as_text(marker.key->bytes())) + "=1"));
  for (const std::int64_t now_ms : {0, 1000}) pass(now_ms);
  CHECK(protocol::read_marker(batches[1]) == protocol::MarkerRecord{.commit = commits});
}

TEST_CASE_METHOD(FilteredLog, "compaction: a copy of the log has the same producer state") {
  for (std::int32_t i = 0; i < 7; ++i)
    add(keyed_batch("a=1", {.producer_id = 7, .producer_epoch = 0, .base_sequence = i}));
  add(keyed_batch("a=2"));
  CHECK(pass() == "7:a=2");
  CHECK(compaction::is_filler(batches[1]));
  FilteredLog copy;
  for (const protocol::BatchView& batch : batches) copy.add(batch);
  CHECK(copy.producers.entries() == producers.entries());
}

TEST_CASE_METHOD(FilteredLog, "compaction: a map for one key gets through a batch of many") {
  config.map.bytes_max = 1;
  add(keyed_batch("a=1 b=1 a b=2"));
  for (int i = 0; i < 3; ++i) pass(1000 * i);
  CHECK(pass(9000) == "2:a 3:b=2");
}

TEST_CASE(
    "compaction: filler batches merge within a leader epoch, and the purged flag does not spread "
    "forward") {
  using compaction::filler;
  CHECK(compaction::joined(filler(0, 5, 1, false), filler(5, 9, 1, true))->is_purged());
  CHECK(!compaction::joined(filler(0, 5, 1, true), filler(5, 9, 1, false)));
  CHECK(!compaction::joined(filler(0, 5, 1, false), filler(5, 9, 2, false)));
  CHECK(!compaction::joined(filler(0, 5, 1, false),
                            filler(5, std::int64_t{INT32_MAX} + 1, 1, false)));
}

TEST_CASE("compaction: a coordinator's empty batch is not thinned, also after it was copied") {
  const protocol::BatchView batch = compaction::filler(3, 4, 1, false);
  CHECK(read_batch_header(batch.bytes())->thinned);
  batch.set_timestamps(protocol::TimestampType::create_time, 1000);
  CHECK(!read_batch_header(batch.bytes())->thinned);
  CHECK(!read_batch_header(compaction::clipped(batch, 0, 9).bytes())->thinned);
  CHECK(!compaction::joined(batch, compaction::filler(4, 5, 1, false)));

  FilteredLog log;
  log.add(batch);
  log.add(keyed_batch("a=1"));
  CHECK(log.pass() == "1:a=1");
  CHECK(read_batch_header(log.batches[0].bytes())->thinned);
}

TEST_CASE(
    "compaction: a pass is triggered by ratio, lag or horizon, and stops at young or unstable "
    "records") {
  using compaction::Reason;
  const std::vector<compaction::SegmentFacts> closed{
      {10, 200, 1000}, {20, 100, 2000}, {30, 100, 3000}};
  compaction::LogFacts log{.closed = closed, .stable_end = 30, .clean_end = 10, .reach = 10};
  CHECK(plan_pass(log, {}, {4000}).reason == Reason::dirty_ratio);
  CHECK(plan_pass(log, {.lag_ms_min = 1500}, {4000}).end == 20);
  log.stable_end = 29;
  CHECK(plan_pass(log, {}, {4000}).end == 20);
  CHECK(plan_pass(log, {.lag_ms_max = 2000}, {4000}).reason == Reason::none);
  CHECK(plan_pass(log, {.lag_ms_max = 1999}, {4000}).reason == Reason::max_lag);
  log.last_horizon_ms = 4000;
  CHECK(plan_pass(log, {}, {4000}).reason == Reason::delete_horizon);
  CHECK(plan_pass(log, {}, {4000, false}).reason == Reason::none);
  log.reach = 20;
  CHECK(plan_pass(log, {}, {0}).reason == Reason::unfinished);

  CHECK(may_join(closed[0], closed[1], 300, INT64_MAX));
  CHECK(!may_join(closed[0], closed[1], 299, INT64_MAX));
  CHECK(!may_join(closed[0], closed[1], 300, 1500));
}

TEST_CASE("compaction: the newest of several overlapping segment files wins") {
  std::vector<SegmentName> names{{0}, {10}, {20}, {30}, {0, 20, 1}, {10, 30, 2}};
  CHECK(take_replaced(names).size() == 3);
  CHECK(names == std::vector<SegmentName>{{0}, {10, 30, 2}, {30}});
  for (const SegmentName& name : names) CHECK(SegmentName::parse(name.text()) == name);
  for (const char* text :
       {"", "5.log", "00000000000000000005.5.1.log", "00000000000000000005.6.log",
        "00000000000000000005.log.tmp", "-0000000000000000005.log", "09223372036854775807.log",
        "00000000000000000005.6.-1.log", "00000000000000000005.6.9223372036854775807.log"}) {
    CHECK(!SegmentName::parse(text));
  }
}

TEST_CASE_METHOD(FilteredLog,
                 "compaction: the last record below the last stable offset stays, whatever it is") {
  add(keyed_batch("a=1"));
  std::string last;
  SECTION("a tombstone") {
    add(keyed_batch("b=1 b"));
    last = "2:b";
  }
  SECTION("a record without a key") {
    add(keyed_batch("=1 =2"));
    last = "2:=2";
  }
  SECTION("a tombstone and the marker that commits it") {
    transaction("b", true);
    last = "1:b 2:marker";
  }
  SECTION("the marker of a producer that has expired") {
    add(protocol::marker_batch(7, 0, {.commit = false}, 0));
    producers = {};
    last = "1:marker";
  }
  SECTION("an aborted record whose marker lies after an open transaction") {
    transaction("b=1", false);
    batches.pop_back();
    last = "1:b=1";
  }
  config.stable_end = batches.back().next_offset();
  for (const std::int64_t now_ms : {0, 1000, 2000}) CHECK(pass(now_ms) == "0:a=1 " + last);
}
