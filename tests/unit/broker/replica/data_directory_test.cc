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

}  // namespace

TEST_CASE(
    "data directory: unfinished logs are removed, and a log without a topic id is kept and "
    "reported") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    REQUIRE(env.disk.create_directory("events-0", no_deadline).has_value());
    CHECK(directory->partitions().find_logs()->empty());
    CHECK(env.disk.list("events-0", no_deadline).error() == Errc::not_found);
    REQUIRE(env.disk.create_directory("backup-20250101", no_deadline).has_value());
    REQUIRE(env.disk.create_directory("backup-20250101/orders-0", no_deadline).has_value());
    CHECK(directory->partitions().find_logs()->empty());
    // This directory is not a log, so it is left alone.
    CHECK(env.disk.list("backup-20250101/orders-0", no_deadline).has_value());

    REQUIRE(directory->partitions()
                .create_log({"orders", 0}, Uuid::of(1, 1), {})
                .value()
                ->close()
                .has_value());
    REQUIRE(directory->partitions().find_logs()->size() == 1);
    // A non-empty log without a checkpoint is kept here, and rejected later.
    const std::unique_ptr<File> segment =
        env.disk.open("orders-0/" + segment_file_name(0), OpenMode::create, no_deadline).value();
    const Slice records = Slice::copy_of("records");
    REQUIRE(segment->write_at(0, std::span<const Slice>(&records, 1), no_deadline).has_value());
    REQUIRE(env.disk.remove("orders-0/log-checkpoint", no_deadline).has_value());
    REQUIRE(directory->partitions().find_logs()->size() == 1);
    REQUIRE(env.disk.remove("orders-0/partition.metadata", no_deadline).has_value());
    // The topic id is restored from its second copy.
    CHECK(directory->partitions().find_logs()->front().topic_id == Uuid::of(1, 1));
    for (const std::string& copy : {std::string(), "." + to_string(Uuid::of(1, 1))})
      REQUIRE(env.disk.remove("orders-0/partition.metadata" + copy, no_deadline).has_value());
    CHECK(directory->partitions().find_logs().error() == Errc::corrupt);
    CHECK(env.disk.list("orders-0", no_deadline).has_value());
  });
}

TEST_CASE(
    "data directory: logs marked for deletion are removed at startup, and no topic name is "
    "mistaken for that mark") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    const std::unique_ptr<DataDirectory> directory = formatted(env);
    for (const std::string topic : {"deleted.orders", "deleted", "orders"}) {
      REQUIRE(directory->partitions()
                  .create_log({topic, 0}, Uuid::of(1, 1), {})
                  .value()
                  ->close()
                  .has_value());
    }
    CHECK(directory->partitions().find_logs()->size() == 3);
    REQUIRE(env.disk.rename("orders-0", "deleted~1", no_deadline).has_value());
    CHECK(directory->partitions().find_logs()->size() == 2);
    wait(env, 1s);
    CHECK(env.disk.list("deleted~1", no_deadline).error() == Errc::not_found);
  });
}
