#include "harness/systems/broker/memory_view.h"

#include <algorithm>

#include "base/sort.h"
#include "harness/systems/broker/faults/target_nodes.h"
#include "harness/systems/broker/liveness/convergence.h"
#include "harness/systems/broker/monitors/snapshot.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

// The maximum lifetime of a request to add a voter, including its retries and any copies in
// transit.
constexpr Duration voting_request_life = 10s;

// Returns whether all replicas are in sync and no leader is about to change. A partition under
// reassignment also counts as at rest, because a script may have throttled the reassignment to
// inspect it.
bool is_at_rest(const metadata::PartitionRecord& partition, bool restores_leaders) {
  return !partition.adding.empty() ||
         (partition.isr.size() == partition.replicas.size() &&
          (!restores_leaders || partition.leader == partition.replicas.front()));
}

/// Returns whether the broker knows `newest`, and no longer leads or follows an older topic of the
/// same name.
bool has_moved_on(const RunningServer& server, const metadata::TopicImage& newest) {
  if (!server.broker->config().has_broker_role()) return false;
  const metadata::TopicImage* known = server.broker->image().topic(newest.name);
  if (known == nullptr || known->id != newest.id) return false;
  return std::ranges::none_of(
      server.broker->replicas().partitions(), [&](const std::shared_ptr<Partition>& partition) {
        const bool of_older =
            partition->topic_partition().topic == newest.name && partition->topic_id() != newest.id;
        return of_older && partition->leader_epoch() != replication::no_epoch;
      });
}

}  // namespace

std::vector<std::int32_t> MemoryView::ids_of(const Target& target) const {
  std::vector<std::int32_t> ids = harness::ids_of(target, cluster_.running(), cluster_.damage());
  // No fault may wipe the disk of a server that is being made a voter. With two voters, both are
  // needed to remove one of them again.
  if (target.kind == Target::Kind::replaceable_broker) {
    std::erase_if(ids, [this](std::int32_t id) {
      const auto asked = state_.asked_to_vote.find(id);
      return asked != state_.asked_to_vote.end() &&
             state_.now() < after(asked->second, voting_request_life);
    });
  }
  sort_range(ids);
  return ids;
}

bool MemoryView::are_partitions_at_rest(const RunningServer& source) {
  const ImageVersion version = ImageVersion::of(source);
  if (at_rest_.first == version && cluster_.skips_unchanged()) return at_rest_.second;
  at_rest_ = {version, true};
  for (const auto& [id, topic] : source.broker->image().topics()) {
    for (const metadata::PartitionRecord& partition : topic.partitions)
      at_rest_.second = at_rest_.second && is_at_rest(partition, state_.restores_leaders);
  }
  return at_rest_.second;
}

Stability MemoryView::stability_of(RunningServers servers) {
  Stability stability{.disturbances = state_.run.faults_begun()};
  if (servers.size() < state_.run.topology.servers.size() || !state_.run.faults_in_force().empty())
    return stability;

  const RunningServer& source = *best_informed(servers);
  const metadata::ClusterImage& newest = source.broker->image();
  stability.is_healthy = std::ranges::all_of(
      newest.brokers(), [&](const auto& broker) { return newest.active(broker.first); });
  stability.is_settled = stability.is_healthy;

  const raft::Core& first = servers.front().broker->quorum().core();
  for (const RunningServer& server : servers) {
    const raft::Core& core = server.broker->quorum().core();
    stability.disturbances += server.incarnation + static_cast<std::uint64_t>(core.term().value());
    const bool agrees = core.leader() && core.term() == first.term() &&
                        server.broker->image().applied() == newest.applied();
    stability.is_settled =
        stability.is_settled && agrees && core.commit_index() == core.log().last().index;
  }

  stability.is_settled = stability.is_settled && are_partitions_at_rest(source);
  return stability;
}

Stability MemoryView::stability() {
  Stability current =
      stability_of(brokers_.are_ready() ? cluster_.running() : std::vector<RunningServer>());
  if (!is_like_kafka(state_.scenario)) current.fetch_backoff = ReplicasConfig{}.fetch_backoff;

  const bool has_recovered = last_.is_settled && last_.disturbances == current.disturbances;
  current.settled_since = has_recovered ? last_.settled_since : state_.now();
  last_ = current;
  last_.is_settled = has_recovered || current.is_settled;
  return current;
}

LivenessFailure MemoryView::not_converged() const {
  const std::vector<RunningServer> servers = cluster_.running();
  const auto all_count = [](std::int32_t) { return true; };
  if (servers.empty()) return harness::not_converged({}, servers, all_count);

  auto& [as_of, missing] = not_converged_;
  const ImageVersion version = ImageVersion::of(*best_informed(servers));
  if (std::exchange(as_of, version) == version && cluster_.skips_unchanged()) return missing;
  const std::vector<TopicPartition> all = state_.partitions_of({});
  missing = harness::not_converged(all, servers, all_count);
  if (missing.empty()) missing = not_as_asked(state_, all, servers);
  return missing;
}

Uuid MemoryView::topic_id(const std::string& name) const {
  return newest_image(cluster_.running())->topic(name)->id;
}

// An older topic commits no records once too few brokers may still host it. A broker that has
// applied the newest topic never goes back, because a restarted broker leads and follows only on
// newer metadata.
std::optional<Uuid> MemoryView::sole_topic(const std::string& name) const {
  const std::vector<RunningServer> servers = cluster_.running();
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* newest = image == nullptr ? nullptr : image->topic(name);
  if (newest == nullptr) return std::nullopt;
  const auto moved_on = std::ranges::count_if(
      servers, [&](const RunningServer& server) { return has_moved_on(server, *newest); });
  const auto others = broker_names(state_.scenario).size() - static_cast<std::size_t>(moved_on);
  const std::size_t replicas = newest->partitions.front().replicas.size();
  const bool too_few =
      others < replication::effective_min_isr(state_.min_insync_replicas(name), replicas);
  return too_few ? std::optional(newest->id) : std::nullopt;
}

std::vector<ServedLog> MemoryView::served_logs(const TopicPartition& partition) const {
  std::vector<ServedLog> logs;
  for (const RunningServer& server : cluster_.running()) {
    if (!server.broker->config().has_broker_role()) continue;
    const metadata::TopicImage* topic = server.broker->image().topic(partition.topic);
    if (topic == nullptr) continue;

    const auto replica = server.broker->replicas().partition(topic->id, partition.partition);
    if (replica && (*replica)->leads())
      logs.push_back({(*replica)->leader_epoch(), server.incarnation,
                      (*replica)->repairs().times_progressed()});
  }
  return logs;
}

std::optional<std::int64_t> MemoryView::replica_lag(const TopicPartition& partition) const {
  const std::vector<RunningServer> servers = cluster_.running();
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(partition.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : image->partition(topic->id, partition.partition);
  if (record == nullptr) return std::nullopt;

  std::optional<std::int64_t> leader_end;
  std::int64_t least_end = checkers::MeasureSample::endless;
  for (const RunningServer& server : servers) {
    if (std::ranges::count(record->replicas, server.broker->node_id()) == 0) continue;
    const auto replica = server.broker->replicas().partition(topic->id, partition.partition);
    if (!replica) continue;
    least_end = std::min(least_end, (*replica)->log_end_offset());
    if (server.broker->node_id() == record->leader && (*replica)->leads())
      leader_end = (*replica)->log_end_offset();
  }
  return leader_end ? std::optional(*leader_end - least_end) : std::nullopt;
}

std::vector<reports::Row> MemoryView::status() const {
  return status_of(snapshot_of(state_.spec, cluster_.running()));
}

}  // namespace faultline::harness
