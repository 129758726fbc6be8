// Tests that a replica restores lost data from the other replicas while it keeps leading or
// following.
#include "broker/replica/repair/repair.h"
#include "broker/compaction/thinned_batch.h"
#include "broker/replica/repair/recopy.h"
#include "broker/replica/repair/salvage.h"
#include "broker/replica/repair/scrubber.h"
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;
using Values = std::vector<std::string>;

namespace {

struct RottenCluster : ReplicaCluster {
  using ReplicaCluster::ReplicaCluster;

  /// Creates a topic whose values, and therefore batches, all have the same size.
  TopicIdPartition filled_topic(std::vector<BrokerId> brokers) {
    const TopicIdPartition name = topic("orders", brokers);
    for (const char* value : {"a", "b", "c"})
      REQUIRE(produce_now(brokers.front(), name, value) == ErrorCode::none);
    REQUIRE(run_until([&] { return settled(name); }));
    for (const BrokerId id : brokers) forget_tail(id, name);
    return name;
  }

  void forget_tail(BrokerId id, const TopicIdPartition& name) {
    in_fiber(id, [this, id, name] {
      PartitionLog& log = *partition(id, name)->edit_log();
      LogConfig config = log.config();
      config.tail_cache_bytes = 0;
      REQUIRE(log.configure(config).has_value());
    });
  }

  /// Flips a bit in the value of the record at `offset`, or in another byte of its batch.
  void rot(BrokerId id, const TopicIdPartition& name, std::int64_t offset, std::size_t byte = 0) {
    in_fiber(id, [this, id, name, offset, byte] {
      Disk& disk = world().env(node(id)).disk;
      const std::size_t batch_bytes = batch_of("a").size();
      const std::uint64_t index =
          static_cast<std::uint64_t>(offset) * batch_bytes + (byte == 0 ? batch_bytes - 2 : byte);
      const std::string path = partition(id, name)->log().directory() + "/" + segment_file_name(0);
      const std::unique_ptr<File> file = disk.open(path, OpenMode::write, no_deadline).value();
      const std::uint8_t old = file->read_at(index, 1, no_deadline).value()[0];
      const Slice rotten =
          Slice::copy_of(std::vector<std::uint8_t>{static_cast<std::uint8_t>(old ^ 4)});
      REQUIRE(file->write_at(index, std::span<const Slice>(&rotten, 1), no_deadline).has_value());
      REQUIRE(file->sync(no_deadline).has_value());
    });
  }

  /// Returns the values from one read at `offset`.
  Values read(BrokerId id, const TopicIdPartition& name, std::int64_t offset) {
    Values values;
    in_fiber(id, [&, this] {
      const Outcome<PartitionRead> read =
          partition(id, name)->read(offset, 1 << 20, true, ReadFrom::any_replica);
      values = read ? values_of(read->records) : Values{std::string(to_string(read.error().code))};
    });
    return values;
  }

  void in_fiber(BrokerId id, std::function<void()> work) {
    bool done = false;
    on(id, [&] {
      work();
      done = true;
    });
    REQUIRE(run_until([&] { return done; }));
  }
};

}  // namespace

TEST_CASE("repair: a replica still serves a corrupt record correctly, and keeps its role") {
  const BrokerId id = GENERATE(1, 2);  // Broker 1 leads and broker 2 follows.
  // Corrupt the value, the offset, the length or the leader epoch.
  const std::size_t byte = GENERATE(as<std::size_t>(), 0, 3, 10, 13);
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2, 3});
  const metadata::PartitionRecord before = cluster.at(name);
  cluster.rot(id, name, 1, byte);
  CHECK(cluster.read(id, name, 1) == Values{"b", "c"});
  CHECK(cluster.log_of(id, name) == Values{"a", "b", "c"});  // The local copy is repaired.
  CHECK(cluster.at(name) == before);
}

TEST_CASE("repair: a follower can fetch a record that was corrupt on the leader") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2, 3});
  cluster.cut_link(1, 3);
  cluster.cut_link(2, 3);
  REQUIRE(cluster.produce_now(1, name, "d") == ErrorCode::none);
  cluster.rot(1, name, 3);
  cluster.cut_link(1, 3, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.log_of(3, name) == Values{"a", "b", "c", "d"});
}

TEST_CASE(
    "repair: a leader discards an unreadable uncommitted record, and the followers catch up") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2, 3});
  cluster.set_config("orders", "min.insync.replicas", "2");
  cluster.run_for(100ms);
  cluster.forget_tail(1, name);
  for (const BrokerId id : {2, 3}) cluster.world().crash(cluster.node(id));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 1; }));
  REQUIRE(cluster.produce_now(1, name, "d", 1) == ErrorCode::none);
  cluster.rot(1, name, 3);
  const bool eligible_one_has_lost_its_disk = GENERATE(false, true);
  if (eligible_one_has_lost_its_disk) cluster.wipe(cluster.at(name).elr.front());
  for (const BrokerId id : {2, 3}) cluster.start(id);
  REQUIRE(
      cluster.run_until([&] { return cluster.up(2) && cluster.up(3) && cluster.settled(name); }));
  CHECK(cluster.log_of(1, name) == Values{"a", "b", "c"});
}

TEST_CASE("repair: a compacted log recovers from a committed and an uncommitted damaged batch") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  // The follower stays eligible only if it leaves the ISR below the minimum.
  cluster.set_config("orders", "min.insync.replicas", GENERATE("1", "2"));
  cluster.run_for(100ms);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 1; }));
  cluster.set_config("orders", "min.insync.replicas", "2");
  cluster.run_for(100ms);
  REQUIRE(cluster.produce_now(1, name, "d", 1) == ErrorCode::none);
  cluster.set_config("orders", "cleanup.policy", "compact");
  cluster.run_for(100ms);
  cluster.forget_tail(1, name);
  // Corrupt the value, the offset, the length or the magic byte.
  cluster.rot(1, name, 1, GENERATE(as<std::size_t>(), 0, 3, 10, 16));
  cluster.rot(1, name, 3);
  if (GENERATE(false, true)) {
    cluster.run_for(2s);
    cluster.power_loss(1, 10ms);
  }

  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.up(2) && cluster.settled(name); }));
  for (const BrokerId id : {1, 2}) CHECK(cluster.log_of(id, name) == Values{"a", "b", "c"});
}

TEST_CASE(
    "repair: the only eligible replica discards an irreparable record, unless it is known to be "
    "committed") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.set_config("orders", "min.insync.replicas", "2");
  cluster.run_for(100ms);
  const bool is_committed = GENERATE(false, true);
  if (is_committed) REQUIRE(cluster.produce_now(1, name, "d") == ErrorCode::none);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 1; }));
  if (!is_committed) REQUIRE(cluster.produce_now(1, name, "d", 1) == ErrorCode::none);
  cluster.wipe(2);
  cluster.rot(1, name, 3);
  cluster.run_for(2s);
  cluster.power_loss(1, 10ms);
  cluster.start(2);
  cluster.run_for(30s);
  if (!is_committed) CHECK(cluster.log_of(2, name) == Values{"a", "b", "c"});
  if (is_committed) CHECK(cluster.at(name).isr.size() < 2);
}

TEST_CASE(
    "repair: the last in-sync replica repairs a batch from a lagging replica, and keeps its newer "
    "records") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.produce_now(1, name, "d") == ErrorCode::none);
  const std::int64_t damaged = GENERATE(1, 3);
  cluster.rot(1, name, damaged);
  cluster.power_loss(1, 10ms);
  cluster.run_for(5s);
  CHECK(cluster.at(name).leader == replication::no_broker);
  cluster.start(2);
  cluster.run_for(10s);
  if (damaged == 1) CHECK(cluster.log_of(2, name) == Values{"a", "b", "c", "d"});
  // No copy of this committed record is left, so an operator must decide.
  if (damaged == 3) CHECK(cluster.at(name).leader == replication::no_broker);
}

TEST_CASE("repair: two replicas that are damaged at different positions repair each other") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(1, name, 2);
  cluster.rot(2, name, 0);
  const BrokerId first = GENERATE(1, 2);
  const BrokerId second = 3 - first;
  CHECK(cluster.read(first, name, first == 1 ? 2 : 0) ==
        (first == 1 ? Values{"c"} : Values{"a", "b", "c"}));
  CHECK(cluster.read(second, name, second == 1 ? 2 : 0) ==
        (second == 1 ? Values{"c"} : Values{"a", "b", "c"}));
  CHECK(cluster.log_of(1, name) == cluster.log_of(2, name));
}

TEST_CASE("repair: two replicas that are damaged at the same position do not wait for each other") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  for (const BrokerId id : {1, 2}) cluster.rot(id, name, 1);
  int refused = 0;
  const auto read = [&](BrokerId id) {
    cluster.on(id, [&cluster, &refused, name, id] {
      const Outcome<PartitionRead> response =
          cluster.partition(id, name)->read(1, 1 << 20, true, ReadFrom::any_replica);
      if (!response && response.error().code == ErrorCode::corrupt_message) ++refused;
    });
  };
  read(1);
  read(2);
  cluster.run_for(100ms);
  CHECK(refused == 2);
  const std::size_t reads = cluster.repair_reads;
  cluster.run_for(5s);
  CHECK(cluster.repair_reads == reads);
}

TEST_CASE("repair: a read fails at once if the only copy of a batch is damaged") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1});
  cluster.rot(1, name, 1);
  const Time before = cluster.world().now();
  CHECK(cluster.read(1, name, 1) == Values{"CORRUPT_MESSAGE"});
  CHECK(cluster.world().now() - before < 100ms);
  CHECK(cluster.read(1, name, 0) == Values{"a"});
}

TEST_CASE("repair: a read that reaches no other replica waits for a while, and is refused") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(1, name, 1);
  cluster.cut_link(1, 2);
  CHECK(cluster.read(1, name, 1) == Values{"CORRUPT_MESSAGE"});
  cluster.cut_link(1, 2, false);
  CHECK(cluster.read(1, name, 1) == Values{"b", "c"});
}

TEST_CASE("repair: concurrent reads share one repair") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(1, name, 1);
  int found = 0;
  for (int i = 0; i < 5; ++i) {
    cluster.on(1, [&] {
      const Outcome<PartitionRead> read = cluster.partition(1, name)->read(1, 1 << 20, true);
      if (read && values_of(read->records) == Values{"b", "c"}) ++found;
    });
  }
  REQUIRE(cluster.run_until([&] { return found == 5; }));
  CHECK(cluster.repair_reads == 1);
}

TEST_CASE("repair: records that no client reads are scrubbed once in an interval, and repaired") {
  ReplicaCluster::Options options;
  options.replicas.scrub_interval = 60s;
  RottenCluster cluster(options);
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(2, name, 1);
  cluster.run_for(120s);
  CHECK(cluster.log_of(2, name) == Values{"a", "b", "c"});
}

TEST_CASE("repair: a constantly growing log does not keep other logs from being scrubbed") {
  ReplicaCluster::Options options;
  options.replicas.scrub_interval = 3s;
  RottenCluster cluster(options);
  const TopicIdPartition busy = cluster.topic("busy", {1, 2});
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  const auto work = [&] {
    for (int i = 0; i < 200; ++i) {
      cluster.produce(1, busy, "x");
      cluster.run_for(100ms);
    }
  };
  work();
  cluster.rot(2, name, 1);
  work();
  CHECK(cluster.log_of(2, name) == Values{"a", "b", "c"});
}

TEST_CASE(
    "repair: truncating a log during its scrub does not keep other logs from being scrubbed") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    TopicConfig config;
    config.segment_bytes = 300;  // A segment holds two batches.
    LonePartition lone(env, config);
    lone.respond(4);
    wait(env, 1s);
    REQUIRE(lone.partition->log().segment_count() == 2);
    int passes = 0;
    Scrubber scrubber(env, 30s, [&] {
      ++passes;
      return Scrubber::Partitions{lone.partition};
    });
    TaskGroup tasks(env.tasks);
    tasks.spawn("scrubber", [&] { scrubber.run(); });
    wait(env, 15s);  // Each segment takes a third of a pass, so the first one has now been read.
    REQUIRE(lone.partition->edit_log()->truncate_to(1).has_value());
    wait(env, 15s);
    CHECK(passes == 2);
    tasks.cancel();
    tasks.join();
    lone.partition->retire();
  });
}

TEST_CASE("repair: a search by time finds its record after damage") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(1, name, 0, 3);
  Outcome<OffsetAndTimestamp> found = ApiError();
  cluster.in_fiber(1, [&] { found = cluster.partition(1, name)->find_offset(1); });
  REQUIRE(found.has_value());
  CHECK(found->offset == 0);
}

TEST_CASE("repair: a segment is replaced only by a stable copy of the same offsets and epoch") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    Partition& partition = *lone.partition;
    lone.respond(std::vector{batch_of("a")});
    wait(env, 1s);
    const auto copy = [&](std::int64_t damaged, Slice first_pass, const Slice& second_pass) {
      return recopy(partition, damaged, [&](std::int64_t) -> Result<PeerResponse> {
        PeerResponse response;
        response.aborted_transactions.reset();
        response.records.append(std::exchange(first_pass, second_pass));
        return response;
      });
    };
    const auto held = [&] {
      return values_of(partition.read(0, 1, true, ReadFrom::any_log)->records);
    };
    const Slice good = batch_of("b", {.leader_epoch = epoch});
    const Slice rotten =
        concatenate(std::vector{good.part(0, good.size() - 1), Slice::copy_of("x")});
    for (const Slice& bad : {rotten, batch_of("b", {.leader_epoch = epoch + 1}),
                             batch_of("b", {.base_offset = 1, .leader_epoch = epoch})})
      CHECK(copy(0, bad, bad).error() == Errc::malformed);
    CHECK(copy(0, {}, good).error() == Errc::not_found);
    CHECK(copy(0, good, compaction::filler(0, 1, epoch, true).bytes()).error() == Errc::not_found);
    CHECK(copy(1, good, good).error() == Errc::closed);
    CHECK(held() == Values{"a"});
    CHECK(copy(0, good, good).has_value());
    CHECK(held() == Values{"b"});

    const Slice uncommitted = batch_of("c", {.base_offset = 1, .leader_epoch = epoch});
    REQUIRE(partition.edit_log()->append_as_follower(uncommitted).has_value());
    wait(env, 1s);
    CHECK(copy(1, uncommitted, uncommitted).error() == Errc::not_found);
    partition.retire();
  });
}

TEST_CASE("repair: a malformed or refused response of another replica repairs nothing") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1});
  cluster.set_config("orders", "cleanup.policy", "compact");
  cluster.run_for(100ms);
  cluster.forget_tail(1, name);
  cluster.rot(1, name, 1);
  cluster.in_fiber(1, [&] {
    Partition& partition = *cluster.partition(1, name);
    const std::int32_t written_in = partition.leader_epoch();
    protocol::FetchResponse response;
    ErrorCode committed_read = ErrorCode::kafka_storage_error;
    Peers peers;
    peers.read = [&](BrokerId, const protocol::FetchRequest& request, Time) {
      protocol::FetchResponse sent = response;
      if (request.isolation_level == 1) sent.responses[0].partitions[0].error_code = committed_read;
      return Result<protocol::FetchResponse>(sent);
    };
    const auto damage_after_repair = [&] {
      REQUIRE(partition.edit_log()->read(1, {3, 1 << 20, true}).has_error());
      Repair(cluster.world().env(cluster.node(1)), peers, partition, {{2}, 1, 1s}).run();
      const std::optional<std::int64_t> offset = first_unrepaired(partition);
      wait(cluster.world().env(cluster.node(1)), 100ms);  // That call starts the broker's repair.
      return offset;
    };
    CHECK(damage_after_repair() == 1);  // The response has no topic.
    auto& partitions = response.responses.emplace_back().partitions;
    CHECK(damage_after_repair() == 1);
    protocol::Records& records = partitions.emplace_back().records;
    const Slice lost = batch_of("b", {.base_offset = 1, .leader_epoch = written_in});
    // The filler does not fit in place, so the repair goes on to a read_committed fetch.
    for (const Slice& bytes :
         {lost.part(0, lost.size() - 1), batch_of("a", {.leader_epoch = written_in}),
          compaction::filler(0, 3, written_in, false).bytes()}) {
      records = bytes;
      CHECK(damage_after_repair() == 1);
    }
    committed_read = ErrorCode::none;
    CHECK_FALSE(damage_after_repair());
  });
}

TEST_CASE("repair: the last in-sync replica trims damaged records that another has deleted") {
  const int start = GENERATE(1, 2, 3);  // The other replica's log start.
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  const auto trim = [&](BrokerId id, std::int64_t offset) {
    cluster.in_fiber(id, [&] {
      REQUIRE(
          cluster.partition(id, name)->edit_log()->delete_records_before(offset, 3).has_value());
    });
  };
  trim(2, start);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.produce_now(1, name, "d") == ErrorCode::none);
  for (const int offset : {0, start == 3 ? 2 : 1}) cluster.rot(1, name, offset);
  cluster.power_loss(1, 10ms);
  cluster.run_for(5s);
  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  const Values all{"a", "b", "c", "d"};
  CHECK(cluster.log_of(1, name) == Values(all.begin() + start, all.end()));
}

TEST_CASE("repair: a follower copies a salvaged or renamed log again") {
  const bool is_salvaged = GENERATE(false, true);
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  if (is_salvaged) cluster.rot(2, name, 1);
  cluster.in_fiber(2, [&] {
    Env& env = cluster.world().env(cluster.node(2));
    if (is_salvaged) {
      PartitionDirectories directories(env, 5s);
      REQUIRE(salvage_log(directories, find_damaged_logs(directories)->at(0)).has_value());
    } else {
      REQUIRE(env.disk.rename("orders-0", "other-0", no_deadline).has_value());
      REQUIRE(env.disk.remove(inventory_file, no_deadline).has_value());
      REQUIRE(env.disk.sync_dir("", no_deadline).has_value());
    }
  });
  cluster.power_loss(2, 10ms);
  cluster.run_for(5s);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK(cluster.partition(2, name)->name() == "orders-0");
  CHECK(cluster.log_of(2, name) == Values{"a", "b", "c"});
}

TEST_CASE("repair: damage that a truncation finds is repaired and is not a disk failure") {
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2});
  cluster.rot(2, name, 1, 16);
  cluster.in_fiber(2, [&] {
    CHECK(cluster.partition(2, name)->edit_log()->truncate_to(1).error() == Errc::corrupt);
  });
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }));
  CHECK_FALSE(cluster.replicas(2).disk_failure());
  CHECK(cluster.log_of(2, name) == Values{"a", "b", "c"});
}

// --- a log is lost together with its extent ---

namespace {

enum class Loss : std::uint8_t {
  log,             // The log's directory and the extents are gone, so nothing shows the loss.
  data_directory,  // The same, but a note says that the log was in another data directory.
  tail,            // The extents are gone, and the log has only its first batch.
  given_up,        // The log's directory is gone, and an operator has given it up.
};

/// Inflicts `loss` on orders-0 of broker 1, and crashes the broker.
void lose(RottenCluster& cluster, const TopicIdPartition& name, Loss loss) {
  cluster.run_for(2s);  // The broker syncs its extents, and then leaves the file alone.
  cluster.in_fiber(1, [&] {
    Env& env = cluster.world().env(cluster.node(1));
    if (loss == Loss::tail) {
      const std::unique_ptr<File> segment =
          env.disk.open("orders-0/" + segment_file_name(0), OpenMode::write, no_deadline).value();
      REQUIRE(segment->truncate(batch_of("a").size(), no_deadline).has_value());
      REQUIRE(segment->sync(no_deadline).has_value());
    } else {
      REQUIRE(remove_tree(env.disk, "orders-0", no_deadline).has_value());
    }

    if (loss == Loss::given_up) {
      DurableExtents extents(env, 5s);
      REQUIRE(extents.load().has_value());
      REQUIRE(extents.give_up(name).has_value());
    } else {
      REQUIRE(env.disk.remove(extents_file, no_deadline).has_value());
    }

    if (loss == Loss::data_directory) {
      const std::string notes(placement_directory);
      const std::string note = to_string(name.topic_id) + ".0." + to_string(Uuid::of(3, 1));
      REQUIRE(env.disk.create_directory(notes, no_deadline).has_value());
      REQUIRE(env.disk.open(notes + "/" + note, OpenMode::create, no_deadline).has_value());
      REQUIRE(env.disk.sync_dir(notes, no_deadline).has_value());
    }
    REQUIRE(env.disk.sync_dir("", no_deadline).has_value());
  });
  cluster.world().crash(cluster.node(1));
}

}  // namespace

TEST_CASE(
    "repair: the last in-sync replica loses its log and its extent, and the election waits for "
    "the complete replica however often it restarts") {
  const Loss loss = GENERATE(Loss::log, Loss::data_directory, Loss::tail, Loss::given_up);
  CAPTURE(loss);
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1, 2, 3});
  cluster.world().crash(cluster.node(3));
  REQUIRE(cluster.produce_now(1, name, "d") == ErrorCode::none);
  cluster.world().crash(cluster.node(2));
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr == std::vector<BrokerId>{1}; }));

  lose(cluster, name, loss);
  cluster.start(1);
  cluster.start(3);
  for (int restarts = 0; restarts < 3; ++restarts) {
    CAPTURE(restarts);
    cluster.run_for(5s);
    REQUIRE(cluster.at(name).leader == replication::no_broker);
    cluster.power_loss(1, 10ms);
  }

  cluster.start(2);
  REQUIRE(cluster.run_until([&] { return cluster.at(name).isr.size() == 3; }));
  for (const BrokerId id : {1, 2, 3}) CHECK(cluster.log_of(id, name) == Values{"a", "b", "c", "d"});
}

TEST_CASE("repair: the only replica begins anew if no record of its lost log is known") {
  const Loss loss = GENERATE(Loss::log, Loss::data_directory, Loss::given_up);
  CAPTURE(loss);
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1});
  lose(cluster, name, loss);
  cluster.start(1);
  REQUIRE(cluster.run_until(
      [&] { return cluster.has(1, name) && cluster.partition(1, name)->leads(); }));
  CHECK(cluster.produce_now(1, name, "d") == ErrorCode::none);
  CHECK(cluster.log_of(1, name) == Values{"d"});
}

TEST_CASE("repair: the only replica takes its log back from a stray unless that is gone too") {
  const bool is_gone = GENERATE(false, true);
  RottenCluster cluster;
  const TopicIdPartition name = cluster.filled_topic({1});
  const auto rename = [&](const char* from, const char* to) {
    cluster.run_for(2s);
    Disk& disk = cluster.world().env(cluster.node(1)).disk;
    cluster.in_fiber(1, [&] {
      REQUIRE(disk.rename(from, to, no_deadline).has_value());
      REQUIRE(disk.sync_dir("", no_deadline).has_value());
    });
  };
  rename("orders-0", "stray~orders-0~1");
  cluster.cut_from_controller(1);
  cluster.power_loss(1, 10ms);
  if (is_gone) rename("stray~orders-0~1", "backup");
  cluster.cut_from_controller(1, false);
  REQUIRE(cluster.run_until([&] { return cluster.settled(name); }) == !is_gone);
  if (!is_gone) CHECK(cluster.consume(1, name) == Values{"a", "b", "c"});
}
