#include "broker/share/manager.h"

#include <algorithm>
#include <utility>

#include "base/names/printable.h"
#include "broker/replica/replicas.h"

namespace faultline::share {

Manager::Manager(const Host& host)
    : commons_{host, tasks_, static_cast<std::size_t>(host.config.share_leader_max_bytes / 4 * 3)},
      sessions_(static_cast<std::size_t>(host.config.group_share_max_share_sessions),
                static_cast<std::size_t>(host.config.share_leader_max_bytes / 4)),
      tasks_(host.env.tasks) {}

Manager::~Manager() noexcept(false) {
  commons_.observers.clear();
  for (const auto& [id, group] : groups_) group->partitions.clear();
}

std::shared_ptr<const std::uint64_t> Manager::new_connection() {
  return {new std::uint64_t(++connections_), [this](const std::uint64_t* number) {
            const std::unique_ptr<const std::uint64_t> owned(number);
            if (commons_.env.tasks.dropping()) return;  // A crashed broker decides nothing.
            for (const SessionPtr& session : sessions_.of_connection(*number)) end(session);
          }};
}

void Manager::end(const SessionPtr& session) {
  if (session->has_ended) return;
  sessions_.close(session);
  const auto group = groups_.find(session->group);
  if (group == groups_.end()) return;
  for (const auto& [id, partition] : group->second->partitions) {
    partition->release(session->member);
    // Kafka drops a group's share-partitions with its last session on this broker.
    if (partition->has_unstored_start() && !sessions_.has_group(session->group))
      partition->close(ErrorCode::fenced_state_epoch);
  }
}

std::shared_ptr<SharePartition> Manager::find(std::string_view group,
                                              const TopicIdPartition& id) const {
  const auto store = groups_.find(group);
  if (store == groups_.end()) return nullptr;
  const auto found = store->second->partitions.find(id);
  if (found == store->second->partitions.end() || !found->second->check_open()) return nullptr;
  return found->second;
}

Outcome<std::shared_ptr<SharePartition>> Manager::open(
    std::string_view group, const std::shared_ptr<Partition>& partition) {
  if (std::shared_ptr<SharePartition> found = find(group, partition->id())) return found;
  auto store = groups_.find(group);
  if (store == groups_.end() ? commons_.is_scarce() : store->second->is_scarce()) {
    commons_.replicas.limit_refusals().note(commons_.env, write_limits::shares, group);
    return ApiError(ErrorCode::kafka_storage_error, "share.leader.max.bytes is reached");
  }

  if (store == groups_.end()) {
    const auto made = std::make_shared<GroupStore>(commons_, std::string(group));
    store = groups_.emplace(made->id(), made).first;
  }
  auto opened = std::make_shared<SharePartition>(store->second, partition);
  store->second->partitions[partition->id()] = opened;
  store->second->start_storing();
  if (!std::exchange(has_timer_, true)) tasks_.spawn("share locks", [this] { run_timer(); });
  return opened;
}

std::int32_t Manager::lock_duration_ms(std::string_view group) const {
  if (const auto store = groups_.find(group); store != groups_.end())
    return store->second->config().share_record_lock_duration_ms;
  return effective_group_config(commons_.config, commons_.image, group)
      .share_record_lock_duration_ms;
}

std::string Manager::dead_letter_topic(std::string_view group) const {
  if (const auto store = groups_.find(group); store != groups_.end())
    return store->second->config().errors_deadletterqueue_topic_name;
  return effective_group_config(commons_.config, commons_.image, group)
      .errors_deadletterqueue_topic_name;
}

std::vector<protocol::StoppedQueue> Manager::stopped_queues() const {
  constexpr std::size_t queues_max = 100;
  constexpr std::size_t group_bytes_max = 255;
  std::vector<protocol::StoppedQueue> stopped;
  for (const auto& [name, group] : groups_) {
    for (const auto& [id, one] : group->partitions) {
      std::string why = one->why_stopped();
      if (why.empty()) continue;
      const TopicPartition& partition = one->partition().topic_partition();
      stopped.push_back({truncated_name(name, group_bytes_max), partition.topic,
                         partition.partition, std::move(why)});
      if (stopped.size() == queues_max) return stopped;
    }
  }
  return stopped;
}

// Most locks end long before their deadline, so one scan is cheaper than a timer for each of them.
void Manager::run_timer() {
  constexpr Duration interval_min = 20ms;
  constexpr Duration interval_max = 500ms;
  while (!groups_.empty()) {
    const Time now = commons_.env.clock.now();
    Time next = after(now, interval_max);
    // Only this fiber removes groups, so the iterator stays valid while it yields.
    for (auto at = groups_.begin(); at != groups_.end(); maybe_yield()) {
      GroupStore& group = *at->second;
      next = std::min(next, after(now, group.rules().lock_duration));
      for (const auto& [id, partition] : group.partitions) next = std::min(next, partition->tick());
      group.drop_closed();
      at = group.partitions.empty() ? groups_.erase(at) : std::next(at);
    }
    if (!sleep_until(std::max(next, after(now, interval_min)))) return;
  }
  has_timer_ = false;
}

}  // namespace faultline::share
