// Shards is the driver that all coordinators use. For one internal topic, it keeps a Shard for each
// partition that this broker leads, and maps keys to shards.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "broker/coordinator/shard.h"

namespace faultline::coordinator {

class Shards {
 public:
  Shards(const CoordinatorHost& host, ShardKind kind);

  /// Follows the leadership of the topic's partitions. Errors: cancelled.
  Result<> run();

  /// Returns the shard that serves a group id or transactional id.
  /// Errors: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS (also if the metadata names this broker
  /// as the leader, but the broker does not lead yet).
  Outcome<std::shared_ptr<Shard>> of_key(std::string_view key) const;
  Outcome<std::shared_ptr<Shard>> of_partition(std::int32_t index) const;
  /// Errors: COORDINATOR_LOAD_IN_PROGRESS, if any shard is not serving yet.
  Outcome<std::vector<std::shared_ptr<Shard>>> all() const;

  /// `listener` sees each step of each shard, with its cause. It must not suspend.
  void on_step(std::function<void(Shard&, const Step&)> listener) {
    kind_.observed = std::move(listener);
  }

 private:
  std::int32_t partition_count() const;
  std::shared_ptr<Partition> led_partition(std::int32_t index) const;
  void keep_loaded(std::int32_t index);

  // These members never change.
  const CoordinatorHost host_;
  ShardKind kind_;
  // These members change, and exist only in memory.
  RandomStream random_;
  /// The map has one entry for each fiber. The pointer is null between two loads.
  std::map<std::int32_t, std::shared_ptr<Shard>> shards_;
};

}  // namespace faultline::coordinator
