// Tests how a starting broker handles the contents of its data directory.
#include "broker/node/data_directory.h"
#include "codec/text_checkpoint.h"
#include "lone_partition.h"
#include "scripted_disk.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

std::unique_ptr<DataDirectory> formatted(Env& env) {
  const std::string meta =
      "version=1\ncluster.id=test-cluster\nnode.id=1\ndirectory.id=" + to_string(Uuid::of(2, 1)) +
      "\n";
  REQUIRE(replace_file(env.disk, "meta.properties", Slice::copy_of(meta), no_deadline).has_value());
  return DataDirectory::open(env, 1, 5s).value();
}

void create_log(DataDirectory& directory, const std::string& topic, const Uuid& id) {
  REQUIRE(directory.partitions().create_log({topic, 0}, id, {}).value()->close().has_value());
}

bool has(Env& env, const std::string& path) { return exists(env.disk, path, no_deadline).value(); }

}  // namespace

TEST_CASE("data directory: an empty folder is removed only if the broker had begun to create it") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    PartitionDirectories& partitions = directory->partitions();
    partitions.inventory().add({Uuid::of(1, 1), 0}, "events");
    REQUIRE(partitions.inventory().save().has_value());
    for (const char* folder : {"events-0", "backup-20250101"})
      REQUIRE(env.disk.create_directory(folder, no_deadline).has_value());

    CHECK(partitions.find_logs()->empty());
    CHECK(has(env, "events-0"));
    CHECK(partitions.take_logs()->empty());
    CHECK(!has(env, "events-0"));
    CHECK(has(env, "backup-20250101"));
  });
}

TEST_CASE("data directory: a log that has lost its checkpoint or its topic id is kept") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    PartitionDirectories& partitions = directory->partitions();
    create_log(*directory, "orders", Uuid::of(1, 1));
    const std::string segment = segment_file_name(0);
    REQUIRE(replace_file(env.disk, "orders-0/" + segment, Slice::copy_of("records"), no_deadline)
                .has_value());
    REQUIRE(env.disk.remove("orders-0/log-checkpoint", no_deadline).has_value());
    REQUIRE(partitions.take_logs()->size() == 1);

    // The topic id is restored from its second copy.
    REQUIRE(env.disk.remove("orders-0/partition.metadata", no_deadline).has_value());
    CHECK(partitions.take_logs()->front().topic_id == Uuid::of(1, 1));
    for (const std::string& copy : {std::string(), "." + to_string(Uuid::of(1, 1))})
      REQUIRE(env.disk.remove("orders-0/partition.metadata" + copy, no_deadline).has_value());
    CHECK(partitions.take_logs()->empty());
    CHECK(has(env, "stray~orders-0~1/" + segment));
    CHECK(partitions.strays().current().size() == 1);
  });
}

TEST_CASE(
    "data directory: logs marked for deletion are removed at startup, and no other name is "
    "mistaken for that mark") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    std::uint64_t ids = 0;
    for (const std::string topic : {"deleted.orders", "deleted", "orders", "events"})
      create_log(*directory, topic, Uuid::of(1, ++ids));
    CHECK(directory->partitions().take_logs()->size() == 4);
    const std::string marked = name_of_deleted_folder(Uuid::of(7, 7));
    REQUIRE(env.disk.rename("orders-0", marked, no_deadline).has_value());
    REQUIRE(env.disk.rename("events-0", "deleted~events", no_deadline).has_value());
    CHECK(directory->partitions().take_logs()->size() == 2);
    wait(env, 1s);
    CHECK(!has(env, marked));
    CHECK(has(env, "deleted~events/log-checkpoint"));
  });
}

TEST_CASE("data directory: a stray with the longest name gets a name of its own each time") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    const std::string topic(249, 't');
    for (std::uint64_t i = 1; i <= 3; ++i) {
      create_log(*directory, topic, Uuid::of(1, i));
      REQUIRE(
          replace_file(env.disk, topic + "-0/notes", Slice::copy_of("x"), no_deadline).has_value());
    }
    CHECK(directory->partitions().strays().current().size() == 2);
    CHECK(directory->partitions().strays().find({topic, 0}, Uuid::of(1, 2)).has_value());
  });
}

TEST_CASE("data directory: an inventory with a valid checksum and a bad line is corrupt") {
  const auto decode = [](const std::string& line) {
    return Inventory::decode(codec::seal_checkpoint(line + "\n"));
  };
  const std::string id = to_string(Uuid::of(1, 1));
  const std::string log = " " + id + " orders-0 ";
  const std::string moved = " " + std::string(to_string(EraseCause::replica_moved));
  CHECK(decode("owner " + id + "\nposition 2147483647 2 3 4").has_value());
  CHECK(decode("removed" + log + id + moved)->removals.begin()->second.cause ==
        EraseCause::replica_moved);
  for (const std::string& line : std::vector<std::string>{
           "generation -1", "generation x", "dropped " + id, "dropped x 0", "dropped " + id + " -1",
           "dropped " + id + " 1x", "owner x", "position 1 2 3", "position -1 2 3 4",
           "position 2147483648 2 3 4", "log x orders-0", "log " + id + " orders",
           "erased" + log + id + moved, "removed" + log + "x" + moved,
           "removed" + log + id + " x"}) {
    CAPTURE(line);
    CHECK(decode(line).error() == Errc::corrupt);
  }
}

TEST_CASE("data directory: a malformed topic id or placement note is ignored") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const auto write = [&](const std::string& path, const std::string& line) {
      REQUIRE(create_directories(env.disk, parent_path(path), no_deadline).has_value());
      REQUIRE(replace_file(env.disk, path, codec::seal_checkpoint(line + "\n"), no_deadline)
                  .has_value());
    };
    const std::string id = to_string(Uuid::of(1, 1));
    const std::string good = "topic-id " + id;
    for (const std::string& line :
         {good, good + "\nmore 1", "id " + id, good + "!", "topic-id " + to_string(Uuid())}) {
      CAPTURE(line);
      write("orders-0/partition.metadata", line);
      CHECK(LogFolder::read(env.disk, {env.clock, 5s}, "orders-0")->topic_id.has_value() ==
            (line == good));
    }

    for (const std::string& note :
         {id + ".1." + id, "x.2." + id, id + ".3.x", id + ".4x." + id, id + ".2147483648." + id})
      write("log-placement/" + note, "");
    LogDirectories directories(env, 5s);
    REQUIRE(directories.load().has_value());
    CHECK(directories.noted_logs() == std::vector<TopicIdPartition>{{Uuid::of(1, 1), 1}});
  });
}

TEST_CASE("data directory: a file that the broker may not open does not count as lost") {
  on_a_node([](sim::World&, sim::NodeId, Env& node) {
    ScriptedDisk disk;
    Env env{node.clock, node.network, disk,         node.random, node.tasks,
            node.trace, node.buggify, node.secrets, node.jobs};
    for (const Errc code : {Errc::permission_denied, Errc::too_large}) {
      const Errc expected = code == Errc::too_large ? Errc::none : code;
      disk.fail_next(DiskCall::open, code);
      CHECK(LogInventory(env, 5s).load().error() == expected);
      disk.fail_next(DiskCall::open, code);
      CHECK(DurableExtents(env, 5s).load().error() == expected);
      disk.fail_next(DiskCall::open, code);
      CHECK(LogFolder::read(disk, {env.clock, 5s}, "").has_value() == (expected == Errc::none));
    }
  });
}

TEST_CASE(
    "data directory: a stray is taken back only by its own partition and if it still exists") {
  const bool is_removed = GENERATE(false, true);
  on_a_node([&](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    PartitionDirectories& partitions = directory->partitions();
    const PartitionDirectories::FoundDirectory log{{"orders", 0}, Uuid::of(1, 1)};
    create_log(*directory, "orders", log.topic_id);
    REQUIRE(partitions.set_log_aside(log, "test").has_value());
    CHECK(partitions.strays().partitions().empty());  // A blank log is removed instead.
    CHECK(partitions.delete_log(log, EraseCause::topic_deleted).has_value());

    create_log(*directory, "orders", log.topic_id);
    REQUIRE(env.disk.open("orders-0/notes", OpenMode::create, no_deadline).has_value());
    REQUIRE(partitions.set_log_aside(log, "test").has_value());
    CHECK_FALSE(partitions.take_back_stray({{"orders", 1}, log.topic_id}).value());
    if (is_removed) REQUIRE(remove_tree(env.disk, "stray~orders-0~1", no_deadline).has_value());
    CHECK(partitions.take_back_stray(log).value() == !is_removed);
    CHECK(has(env, "orders-0") == !is_removed);
    CHECK(partitions.strays().partitions().empty());
  });
}

TEST_CASE("data directory: the metadata directory does not replace offline log directories") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    ScriptedDisk disk;
    PartitionDirectories partitions(env, 5s);
    LogDirectories& directories = partitions.directories();
    directories.first().takes_logs = false;
    directories.all().push_back({.path = "data", .disk = &disk, .id = Uuid::of(3, 1)});
    REQUIRE(disk.create_directory("stray~old-0~1", no_deadline).has_value());
    CHECK(Replicas::open(env, partitions, ReplicaCluster::default_replicas(), {}).has_value());

    directories.fail(directories.all().back(), Error(Errc::read_only));
    CHECK(Replicas::open(env, partitions, ReplicaCluster::default_replicas(), {}).error() ==
          Errc::read_only);
    CHECK(partitions.create_log({"orders", 0}, Uuid::of(1, 1), {}).error() == Errc::io_error);
    CHECK(!has(env, "orders-0"));
    REQUIRE(disk.remove_directory("stray~old-0~1", no_deadline).has_value());
    CHECK(partitions.strays().current().size() == 1);  // An offline disk is not read again.
  });
}
