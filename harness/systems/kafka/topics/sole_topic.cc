#include "harness/systems/kafka/topics/sole_topic.h"

#include <algorithm>

#include "harness/systems/kafka/monitors/cluster_monitor.h"

namespace faultline::harness {
namespace {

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

std::optional<Uuid> sole_topic(const RunState& state, const std::string& name,
                               std::span<const RunningServer> servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  const metadata::TopicImage* newest = image == nullptr ? nullptr : image->topic(name);
  if (newest == nullptr) return std::nullopt;
  const auto moved_on = std::ranges::count_if(
      servers, [&](const RunningServer& server) { return has_moved_on(server, *newest); });
  const auto others = broker_names(state.scenario).size() - static_cast<std::size_t>(moved_on);
  const std::size_t replicas = newest->partitions.front().replicas.size();
  const bool too_few =
      others < replication::effective_min_isr(state.min_insync_replicas(name), replicas);
  return too_few ? std::optional(newest->id) : std::nullopt;
}

}  // namespace faultline::harness
