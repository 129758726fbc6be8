// Tests replicas that compact at different times, with absent followers, unclean elections and
// repairs.
#include "broker/log/compaction/compactor.h"
#include "keyed_batches.h"
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

struct CompactingCluster : ReplicaCluster {
  const TopicIdPartition name = topic("table", {1, 2});

  CompactingCluster() {
    set_config("table", "cleanup.policy", "compact");
    set_config("table", "delete.retention.ms", "0");
    set_config("table", "min.cleanable.dirty.ratio", "0");
    run_for(1s);
  }
  void with_replica(BrokerId id, const std::function<void(Partition&)>& work) {
    bool done = false;
    on(id, [&] {
      work(*partition(id, name));
      done = true;
    });
    REQUIRE(run_until([&] { return done; }));
  }
  /// Appends the batch at the leader, and lets the followers learn that it is committed.
  void write(const protocol::BatchView& batch) {
    with_replica(at(name).leader, [&](Partition& leader) {
      REQUIRE(leader.edit_log()->append(batch, leader.leader_epoch()).has_value());
    });
    run_for(2s);
  }
  void write(const std::string& records) { write(keyed_batch(records)); }
  /// Runs two compaction passes, because only the second pass purges.
  void compact_twice(BrokerId id) {
    with_replica(id, [](Partition& replica) {
      replica.edit_log()->expire_producers(0s);
      replica.edit_log()->close_active_segment();
      for (int pass = 0; pass < 2; ++pass) REQUIRE(replica.compact({}).has_value());
    });
  }
  std::string on_disk(BrokerId id) {
    std::vector<protocol::BatchView> batches;
    with_replica(id, [&](Partition& replica) {
      for (std::int64_t offset = replica.log_start_offset(); offset < replica.log_end_offset();
           offset = batches.back().next_offset()) {
        const Result<ReadResult> read = replica.edit_log()->read(
            offset, {.upper_bound = INT64_MAX, .max_bytes = 1, .from_disk = true});
        REQUIRE(read.has_value());
        batches.push_back(protocol::BatchView::parse(read->batches.at(0)).value());
      }
    });
    return shown(batches);
  }
  /// Damages the batch at byte `position` of the segment that holds `offset`.
  void damage_and_scrub(BrokerId id, std::int64_t offset, std::size_t position = 0) {
    with_replica(id, [&](Partition& replica) {
      const std::string path = replica.log().segments().holding(offset)->path;
      const auto file =
          replica.log().context().disk.open(path, OpenMode::write, no_deadline).value();
      REQUIRE(file->write_at(position + 30, std::vector{Slice::copy_of("rot")}, no_deadline)
                  .has_value());
      REQUIRE(replica.scrub(offset, 1000).has_value());
    });
    run_for(2s);
  }
  void take_away(BrokerId id) {
    power_loss(id, 40s);
    run_for(15s);
  }
};

constexpr protocol::BatchOptions in_transaction{
    .producer_id = 7, .producer_epoch = 0, .transactional = true};

}  // namespace

TEST_CASE_METHOD(CompactingCluster,
                 "compaction: a follower that was away starts over only if it has missed a purge") {
  write("a=1 b=1");
  const auto while_away = [&](const protocol::BatchView& batch) {
    take_away(2);
    write(batch);
    write("z=1");  // The last record of a log is never purged.
    compact_twice(1);
    run_for(40s);
    CHECK(at(name).isr.size() == 2);
    return on_disk(2);
  };
  SECTION("values") { CHECK(while_away(keyed_batch("a=2 a=3")) == "0:a=1 1:b=1 3:a=3 4:z=1"); }
  SECTION("a tombstone") { CHECK(while_away(keyed_batch("a")) == "1:b=1 3:z=1"); }
  SECTION("a marker") {
    write(keyed_batch("c=1", in_transaction));
    CHECK(while_away(protocol::marker_batch(7, 0, {.commit = false}, 0)) == "0:a=1 1:b=1 4:z=1");
    CHECK(partition(2, name)->last_stable_offset() == 5);
  }
}

TEST_CASE_METHOD(CompactingCluster,
                 "compaction: a leader does not purge while a live follower catches up") {
  cut_link(1, 2);
  write("a=1 a");
  REQUIRE(run_until([&] { return partition(1, name)->high_watermark() == 2; }));
  compact_twice(1);
  CHECK(on_disk(1) == "1:a");
}

TEST_CASE_METHOD(
    CompactingCluster,
    "compaction: after an unclean election a replica gets back what lost records had superseded") {
  set_config("table", "unclean.leader.election.enable", "true");
  write("a=1");
  take_away(2);
  write("a=2");
  compact_twice(1);
  take_away(1);
  run_for(40s);
  REQUIRE(at(name).leader == 2);
  CHECK(on_disk(1) == "0:a=1");
}

TEST_CASE_METHOD(CompactingCluster,
                 "compaction: a repair brings back neither a deleted key nor an aborted record") {
  write("a=1 b=1");
  partition(2, name)->edit_log()->close_active_segment();
  write("a");
  write(keyed_batch("b=2", in_transaction));
  write(protocol::marker_batch(7, 0, {.commit = false}, 0));
  write("z=1");
  compact_twice(1);
  SECTION("from a replica that is less compacted") {
    damage_and_scrub(1, 0);
    CHECK(on_disk(1) == "0:a=1 1:b=1 2:a 4:marker 5:z=1");
  }
  SECTION("after compaction was turned off") {
    set_config("table", "cleanup.policy", "delete");
    run_for(1s);
    damage_and_scrub(1, 0);
    CHECK(on_disk(1) == "0:a=1 1:b=1 2:a 4:marker 5:z=1");
  }
  SECTION("from one that is more") {
    damage_and_scrub(2, 2);
    CHECK(on_disk(2) == "1:b=1 5:z=1");
  }
}

TEST_CASE_METHOD(CompactingCluster,
                 "compaction: a log that only looks compacted keeps aborted records in a repair") {
  set_config("table", "cleanup.policy", "delete");
  write("a=1");
  write("a=2");
  write(keyed_batch("b=1", in_transaction));
  write(protocol::marker_batch(7, 0, {.commit = false}, 0));
  write("z=1");
  // With the first batch gone, the copy is shorter than the indexed run, and so does not fit.
  with_replica(1, [](Partition& leader) { REQUIRE(leader.delete_records_before(1).has_value()); });
  run_for(2s);
  const std::string intact = on_disk(1);
  REQUIRE(intact == "1:a=2 2:b=1 3:marker 4:z=1");

  // Recovery concludes this from a damaged record count.
  partition(2, name)->log().segments().holding(1)->thinned = true;
  damage_and_scrub(2, 1, keyed_batch("a=1").size());
  CHECK(partition(2, name)->log().segments().holding(1)->generation != 0);
  CHECK(on_disk(2) == intact);
}

TEST_CASE_METHOD(CompactingCluster,
                 "compaction: records without keys, and DeleteRecords, are refused") {
  CHECK(produce_now(1, name, "value") == ErrorCode::invalid_record);
  with_replica(1, [](Partition& leader) {
    CHECK(leader.delete_records_before(0).error().code == ErrorCode::policy_violation);
  });
}
