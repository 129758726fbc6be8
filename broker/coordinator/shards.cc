#include "broker/coordinator/shards.h"

#include <utility>

#include "broker/coordinator/common/key_partition.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

constexpr TracePoint shard_unloaded{"coordinator.unloaded", TraceLevel::info};

// The pause before a shard is reloaded in the same leader epoch. Such a shard stopped because the
// disk is full or damaged, and the pause gives the disk time to recover.
constexpr Duration reload_pause = 200ms;

}  // namespace

Shards::Shards(const CoordinatorHost& host, ShardKind kind)
    : host_(host), kind_(std::move(kind)), random_(host.env.random.stream(kind_.topic)) {}

Result<> Shards::run() {
  TaskGroup fibers(host_.env.tasks);
  for (;;) {
    for (const auto& [index, shard] : shards_) {
      if (shard != nullptr) shard->wake();
    }
    for (std::int32_t index = 0, count = partition_count(); index < count; ++index) {
      if (shards_.contains(index) || led_partition(index) == nullptr) continue;
      shards_[index] = nullptr;
      fibers.spawn("coordinator", [this, index] { keep_loaded(index); });
    }
    TRY(host_.replicas.wait_for_change());
  }
}

/// Runs a shard for as long as this broker leads the partition, and reloads it whenever it stops.
void Shards::keep_loaded(std::int32_t index) {
  while (const std::shared_ptr<Partition> partition = led_partition(index)) {
    const std::int32_t epoch = partition->leader_epoch();
    shards_[index] = std::make_shared<Shard>(host_, kind_, random_, partition);
    const ApiError why = shards_[index]->run();
    shards_[index] = nullptr;
    host_.env.trace.emit(
        shard_unloaded, {{"partition", partition->name()}, {"epoch", epoch}, {"why", why.message}});
    if (partition->leader_epoch() == epoch &&
        !sleep_until(after(host_.env.clock.now(), reload_pause)))
      break;
  }
  shards_.erase(index);
}

std::int32_t Shards::partition_count() const {
  const metadata::TopicImage* topic = host_.image.topic(kind_.topic);
  return topic == nullptr ? 0 : static_cast<std::int32_t>(topic->partitions.size());
}

std::shared_ptr<Partition> Shards::led_partition(std::int32_t index) const {
  const Outcome<std::shared_ptr<Partition>> found = host_.replicas.partition(kind_.topic, index);
  return found && (*found)->leads() ? *found : nullptr;
}

Outcome<std::shared_ptr<Shard>> Shards::of_key(std::string_view key) const {
  const auto count = static_cast<std::size_t>(partition_count());
  if (count == 0) return ApiError(ErrorCode::not_coordinator);
  return of_partition(partition_of_key(key, count));
}

Outcome<std::shared_ptr<Shard>> Shards::of_partition(std::int32_t index) const {
  const auto found = shards_.find(index);
  if (found != shards_.end() && found->second != nullptr && found->second->check_serving())
    return found->second;

  const metadata::TopicImage* topic = host_.image.topic(kind_.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : host_.image.partition(topic->id, index);
  const bool will_serve = record != nullptr && record->leader == host_.replicas.broker_id() &&
                          host_.replicas.is_registered();
  return ApiError(will_serve ? ErrorCode::coordinator_load_in_progress
                             : ErrorCode::not_coordinator);
}

Outcome<std::vector<std::shared_ptr<Shard>>> Shards::all() const {
  std::vector<std::shared_ptr<Shard>> serving;
  for (std::int32_t index = 0, count = partition_count(); index < count; ++index) {
    const Outcome<std::shared_ptr<Shard>> shard = of_partition(index);
    if (shard || shard.error().code != ErrorCode::not_coordinator) serving.push_back(TRY(shard));
  }
  return serving;
}

}  // namespace faultline::coordinator
