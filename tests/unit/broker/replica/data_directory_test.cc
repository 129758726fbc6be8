// Tests how a starting broker handles the contents of its data directory.
#include "broker/node/data_directory.h"
#include "lone_partition.h"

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
