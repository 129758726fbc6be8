// Tests that the two files of the log inventory give back what was saved, or list nothing.
#include <algorithm>

#include "broker/replica/folders/log_inventory.h"
#include "codec/text_checkpoint.h"
#include "lone_partition.h"
#include "scripted_disk.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

using Listed = std::map<TopicIdPartition, std::string>;

Listed listed_after_start(Env& env) {
  LogInventory inventory(env, 5s);
  REQUIRE(inventory.load().has_value());
  return inventory.content().logs;
}

/// Saves ten logs in the whole inventory, and then the removal of the first in the changes.
void save_both_files(Env& env) {
  LogInventory inventory(env, 5s);
  REQUIRE(inventory.load().has_value());
  for (std::int32_t index = 0; index < 10; ++index) inventory.add({Uuid::of(1, 1), index}, "a");
  REQUIRE(inventory.save().has_value());
  inventory.remove({Uuid::of(1, 1), 0});
  REQUIRE(inventory.save().has_value());
  REQUIRE(listed_after_start(env).size() == 9);
}

void put_file(Env& env, std::string_view file, const Slice& content) {
  REQUIRE(replace_file(env.disk, file, content, no_deadline).has_value());
}

}  // namespace

TEST_CASE("inventory: a start finds the last save, or the one that failed") {
  on_a_node([](sim::World&, sim::NodeId, Env& node) {
    ScriptedDisk disk;
    Env env{node.clock, node.network, disk,         node.random, node.tasks,
            node.trace, node.buggify, node.secrets, node.jobs};
    RandomStream random(1);
    for (int process = 0; process < 30; ++process) {
      LogInventory inventory(env, 5s);
      REQUIRE(inventory.load().has_value());
      std::vector<Listed> possible{inventory.content().logs};
      for (std::uint64_t saves = random.below(25); saves > 0; --saves) {
        const TopicIdPartition log{Uuid::of(1, 1), static_cast<std::int32_t>(random.below(20))};
        random.chance({2, 3}) ? inventory.add(log, "a") : inventory.remove(log);
        if (random.chance({1, 5}))
          disk.fail_next(random.chance({1, 2}) ? DiskCall::rename : DiskCall::sync_dir,
                         Errc::io_error);
        if (inventory.save()) possible.clear();
        possible.push_back(inventory.content().logs);
        REQUIRE(std::ranges::count(possible, listed_after_start(env)) > 0);
      }
    }
  });
}

TEST_CASE("inventory: without its changes it lists nothing, because they may remove a log") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    save_both_files(env);
    put_file(env, inventory_changes_file, Slice::copy_of(std::string_view("damaged")));
    CHECK(listed_after_start(env).empty());

    save_both_files(env);
    REQUIRE(env.disk.remove(inventory_changes_file, no_deadline).has_value());
    CHECK(listed_after_start(env).empty());

    save_both_files(env);
    const Slice earlier = read_whole(env.disk, inventory_file, SIZE_MAX, no_deadline).value();
    save_both_files(env);
    put_file(env, inventory_file, earlier);
    CHECK(listed_after_start(env).empty());
  });
}

TEST_CASE("inventory: a file without a generation stands alone") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    save_both_files(env);
    put_file(env, inventory_file,
             codec::seal_checkpoint("log " + to_string(Uuid::of(1, 1)) + " a-0\n"));
    CHECK((listed_after_start(env) == Listed{{{Uuid::of(1, 1), 0}, "a"}}));
  });
}
