#include "cli/admin/throttled_moves.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include "broker/client/admin/visibility.h"
#include "cli/admin/topic_batches.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

using client::Assignment;
using client::ClientResult;
using client::ConfigChange;
// The first key is for leaders, and the second key is for followers.
using ThrottleKeys = std::array<std::string_view, 2>;

constexpr ThrottleKeys throttle_rates{"leader.replication.throttled.rate",
                                      "follower.replication.throttled.rate"};
constexpr ThrottleKeys throttle_lists{"leader.replication.throttled.replicas",
                                      "follower.replication.throttled.replicas"};

// Partitions are reassigned in batches, because each takes space on both its old and its new
// broker, and the lists of throttled replicas have a limited length.
constexpr std::size_t moves_at_once = 200;
constexpr Duration move_poll_pause = 250ms;
constexpr Duration move_progress_pause = 2s;

/// An empty value removes its setting.
std::vector<ConfigChange> throttle_changes(const ThrottleKeys& keys,
                                           const std::array<std::string, 2>& values) {
  std::vector<ConfigChange> changes;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    changes.push_back({ConfigChange::Operation::remove, std::string(keys[i]), std::nullopt});
    if (!values[i].empty())
      changes.back() = {ConfigChange::Operation::set, std::string(keys[i]), values[i]};
  }
  return changes;
}

ClientResult<> set_rates(const Administration& cluster, const std::set<std::int32_t>& brokers,
                         std::int64_t bytes_per_second) {
  const std::string rate = bytes_per_second == 0 ? "" : std::to_string(bytes_per_second);
  for (const std::int32_t id : brokers)
    TRY(cluster.admin.change_configs({client::ResourceType::broker, std::to_string(id)},
                                     throttle_changes(throttle_rates, {rate, rate}),
                                     cluster.deadline()));
  return {};
}

ClientResult<> unthrottle_replicas(const Administration& cluster,
                                   const std::set<std::string>& topics) {
  TopicChanges changes;
  for (const std::string& topic : topics) changes[topic] = throttle_changes(throttle_lists, {});
  return change_topics(cluster, changes);
}

/// Throttles the current replicas as senders, since any of them may be the leader, and the new
/// replicas as receivers. Returns the affected topics.
ClientResult<std::set<std::string>> throttle_replicas(const Administration& cluster,
                                                      const PlannedMoves& moves,
                                                      const Assignment& batch) {
  std::map<std::string, std::array<std::string, 2>> lists;
  for (const auto& [name, replicas] : batch) {
    const std::array<std::vector<std::int32_t>, 2> sides{moves.layout.partitions.at(name),
                                                         moves.added(name)};
    for (std::size_t side = 0; side < sides.size() && !sides[1].empty(); ++side) {
      std::string& list = lists[name.topic][side];
      for (const std::int32_t id : sides[side])
        list += fmt::format("{}{}:{}", list.empty() ? "" : ",", name.partition, id);
    }
  }

  std::set<std::string> topics;
  TopicChanges changes;
  for (const auto& [topic, values] : lists) {
    changes[topic] = throttle_changes(throttle_lists, values);
    topics.insert(topic);
  }
  TRY(change_topics(cluster, changes));
  return topics;
}

class MoveProgress {
 public:
  MoveProgress(const Administration& cluster, const PlannedMoves& moves)
      : cluster_(cluster), moves_(moves) {
    for (const auto& [name, replicas] : moves.targets) bytes_ += moves.bytes_to_copy(name);
  }

  /// Prints the progress until all reassignments of `batch` have ended.
  ClientResult<> follow(const Assignment& batch) {
    for (Time next_line = after(cluster_.clock.now(), move_progress_pause);;) {
      auto running = TRY(cluster_.admin.list_reassignments(cluster_.deadline()));
      std::erase_if(running, [&](const auto& move) { return !batch.contains(move.first); });
      std::int64_t bytes = 0;
      for (const auto& [name, replicas] : batch)
        bytes += running.contains(name) ? 0 : moves_.bytes_to_copy(name);

      if (running.empty()) {
        moved_ += batch.size();
        copied_ += bytes;
        print(moved_, copied_);
        return {};
      }

      if (cluster_.clock.now() >= next_line) {
        print(moved_ + batch.size() - running.size(), copied_ + bytes + bytes_arrived(running));
        next_line = after(cluster_.clock.now(), move_progress_pause);
      }
      TRY(sleep_until(after(cluster_.clock.now(), move_poll_pause)));
    }
  }

 private:
  // Returns how many bytes the new replicas of the running reassignments have copied so far.
  std::int64_t bytes_arrived(const std::map<TopicPartition, client::Reassignment>& running) const {
    std::map<std::int32_t, std::vector<TopicPartition>> arriving;
    for (const auto& [name, move] : running) {
      for (const std::int32_t id : move.adding) arriving[id].push_back(name);
    }
    std::int64_t bytes = 0;
    for (const auto& [id, names] : arriving) {
      PartitionSizes there = describe_sizes(cluster_, {id});
      for (const TopicPartition& name : names) bytes += there[name];
    }
    return bytes;
  }

  void print(std::size_t moved, std::int64_t copied) const {
    fmt::print(stderr, "{} of {} partitions done, {} of {} copied\n", moved, moves_.targets.size(),
               size_in_words(std::min(copied, bytes_)), size_in_words(bytes_));
  }

  const Administration& cluster_;
  const PlannedMoves& moves_;
  std::int64_t bytes_ = 0;
  std::size_t moved_ = 0;  // The number of partitions in the finished batches.
  std::int64_t copied_ = 0;
};

/// Checks that the partitions have their target replicas, because a reassignment may have ended by
/// being cancelled. The check is retried, because a broker's metadata can lag behind the
/// controller's.
ClientResult<> confirm_moved(const Administration& cluster, const Assignment& batch) {
  std::set<std::string> names;
  for (const auto& [name, replicas] : batch) names.insert(name.topic);
  for (const Time deadline = cluster.deadline();;) {
    const client::TopicsByName topics = TRY(describe_topics(cluster, names));
    for (const auto& [name, topic] : topics) {
      if (topic.error == protocol::ErrorCode::topic_authorization_failed)
        return client::ClientError(topic.error, name);
    }
    const auto differs = std::ranges::find_if(batch, [&](const auto& move) {
      const auto& partitions = topics.at(move.first.topic).partitions;
      const auto found = partitions.find(move.first.partition);
      return found != partitions.end() && found->second.replicas != move.second;
    });
    if (differs == batch.end()) return {};
    if (cluster.clock.now() >= deadline)
      return Error(Errc::closed,
                   "the move of " + to_string(differs->first) + " was cancelled or changed");
    TRY(sleep_until(after(cluster.clock.now(), move_poll_pause)));
  }
}

ClientResult<> move_batch(const Administration& cluster, const Assignment& batch,
                          MoveProgress& progress) {
  for (const auto& [name, begun] :
       TRY(cluster.admin.alter_reassignments({batch.begin(), batch.end()}, cluster.deadline())))
    TRY(begun);
  TRY(progress.follow(batch));
  TRY(confirm_moved(cluster, batch));

  std::vector<TopicPartition> names;
  for (const auto& [name, replicas] : batch) names.push_back(name);
  for (const auto& [name, elected] : TRY(cluster.admin.elect_leaders(
           protocol::ElectionType::preferred, names, cluster.deadline()))) {
    if (!elected && elected.error().code != protocol::ErrorCode::election_not_needed)
      print_line(stderr, "the preferred leader does not lead yet: {}", to_string(elected.error()));
  }
  return {};
}

}  // namespace

std::vector<std::int32_t> PlannedMoves::added(const TopicPartition& partition) const {
  std::vector<std::int32_t> brokers = targets.at(partition);
  std::erase_if(brokers, [&](std::int32_t id) {
    return std::ranges::count(layout.partitions.at(partition), id) > 0;
  });
  return brokers;
}

std::int64_t PlannedMoves::bytes_to_copy(const TopicPartition& partition) const {
  const auto size = sizes.find(partition);
  return size == sizes.end() ? 0 : size->second * std::ssize(added(partition));
}

PartitionSizes describe_sizes(const Administration& cluster,
                              const std::set<std::int32_t>& brokers) {
  PartitionSizes sizes;
  for (const std::int32_t id : brokers) {
    const auto directories = cluster.admin.describe_log_dirs(id, cluster.deadline());
    if (!directories) continue;
    for (const client::LogDirDescription& directory : *directories) {
      for (const client::ReplicaSize& replica : directory.replicas)
        sizes[replica.partition] = std::max(sizes[replica.partition], replica.bytes);
    }
  }
  return sizes;
}

ClientResult<> carry_out(const Administration& cluster, const PlannedMoves& moves,
                         std::int64_t bytes_per_second) {
  const bool throttles = bytes_per_second > 0;
  if (throttles) TRY(set_rates(cluster, moves.layout.serving, bytes_per_second));
  MoveProgress progress(cluster, moves);
  for (auto next = moves.targets.begin(); next != moves.targets.end();) {
    Assignment batch;
    while (next != moves.targets.end() && batch.size() < moves_at_once) batch.insert(*next++);

    std::set<std::string> topics;
    if (throttles) topics = TRY(throttle_replicas(cluster, moves, batch));
    TRY(move_batch(cluster, batch, progress));
    TRY(unthrottle_replicas(cluster, topics));
  }
  return throttles ? set_rates(cluster, moves.layout.serving, 0) : ClientResult<>();
}

ClientResult<> finish_moves(const Administration& cluster) {
  for (std::size_t told = 0;;) {
    const std::size_t running = TRY(cluster.admin.list_reassignments(cluster.deadline())).size();
    if (running == 0) break;
    if (std::exchange(told, running) != running)
      fmt::print(stderr, "partitions that are being moved: {}\n", running);
    TRY(sleep_until(after(cluster.clock.now(), move_poll_pause)));
  }

  const client::ClusterLayout layout = TRY(admin::describe_layout(cluster));
  std::set<std::string> topics;
  for (const auto& [name, replicas] : layout.partitions) topics.insert(name.topic);
  TRY(unthrottle_replicas(cluster, topics));
  return set_rates(cluster, layout.serving, 0);
}

std::string size_in_words(std::int64_t bytes) {
  if (bytes < 1000) return fmt::format("{} B", bytes);
  double size = static_cast<double>(bytes) / 1000;
  std::string_view units = "kMGT";
  for (; size >= 1000 && units.size() > 1; units.remove_prefix(1)) size /= 1000;
  return fmt::format("{:.1f} {}B", size, units.front());
}

}  // namespace faultline::cli
