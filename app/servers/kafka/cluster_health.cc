#include "app/servers/kafka/cluster_health.h"

#include <algorithm>
#include <set>
#include "broker/node/broker.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/subjects.h"

namespace faultline::harness {
namespace {

constexpr Duration leader_change_time = 500ms;  // This time spans several ticks.

std::vector<std::int32_t> leader_epochs_in(const metadata::ClusterImage& image,
                                           const std::vector<Topic>& topics) {
  std::vector<std::int32_t> epochs;
  for (const Topic& stated : topics) {
    const metadata::TopicImage* topic = image.topic(stated.name);
    if (topic == nullptr) continue;
    for (const metadata::PartitionRecord& partition : topic->partitions)
      epochs.push_back(partition.leader_epoch);
  }
  return epochs;
}

}  // namespace

ClusterHealth::ClusterHealth(const Run& run, const BrokerInsides& cluster)
    : run_(run), cluster_(cluster), servers_(server_names(run.scenario)) {}

const Broker* ClusterHealth::running_server(const std::string& name) const {
  return cluster_.broker_on(run_.world.node_named(name));
}

bool ClusterHealth::can_serve() const {
  const auto runs = [&](const std::string& name) { return run_.is_running(name); };
  if (std::ranges::all_of(servers_, runs)) return true;

  const NodeNames voters = voter_names(run_.scenario);
  const auto witness = std::ranges::find_if(
      servers_, [&](const auto& name) { return runs(name) && running_server(name); });
  if (witness == servers_.end() || 2 * std::ranges::count_if(voters, runs) <= std::ssize(voters))
    return false;

  const auto has_process = [&](std::int32_t id) { return id >= 0 && runs(broker_called(id)); };
  for (const auto& [id, topic] : running_server(*witness)->image().topics()) {
    const std::int64_t min_isr = std::max(min_insync_replicas(run_.scenario, topic.name), 1);
    for (const metadata::PartitionRecord& partition : topic.partitions) {
      const std::int64_t needed = std::min(min_isr, std::ssize(partition.replicas));
      if (!has_process(partition.leader) ||
          std::ranges::count_if(partition.isr, has_process) < needed)
        return false;
    }
  }
  return true;
}

bool ClusterHealth::has_all_replicas() const {
  const auto is_whole = [](const metadata::PartitionRecord& partition) {
    return partition.leader >= 0 && partition.isr.size() == partition.replicas.size();
  };
  return std::ranges::all_of(servers_, [&](const std::string& name) {
    if (!run_.is_running(name)) return false;
    if (has_program_brokers(run_.scenario) || !is_broker(name)) return true;

    const Broker* broker = running_server(name);
    if (broker == nullptr) return false;
    // A broker that has just started may not know the test's topics yet.
    if (broker->image().topics().empty()) return spec_of(run_.scenario).topics.empty();
    return std::ranges::all_of(broker->image().topics(), [&](const auto& topic) {
      return std::ranges::all_of(topic.second.partitions, is_whole);
    });
  });
}

std::map<std::string, std::int64_t> ClusterHealth::log_ends() const {
  std::map<std::string, std::int64_t> ends;
  if (has_program_brokers(run_.scenario) || !has_all_replicas()) return ends;
  for (const std::string& name : broker_names(run_.scenario)) {
    for (const auto& replica :
         cluster_.broker_on(run_.world.node_named(name))->replicas().partitions()) {
      if (!replica->leads()) continue;
      std::int64_t& end = ends[to_string(replica->topic_partition())];
      end = std::max(end, replica->log_end_offset());
    }
  }
  return ends;
}

void ClusterHealth::note_leaders() {
  if (has_program_brokers(run_.scenario)) return;

  std::set<std::vector<std::int32_t>> views;
  for (const std::string& name : servers_) {
    const Broker* broker = is_broker(name) ? running_server(name) : nullptr;
    if (broker != nullptr)
      views.insert(leader_epochs_in(broker->image(), spec_of(run_.scenario).topics));
  }
  if (views.size() != 1) leaders_unsure_until_ = run_.world.now() + leader_change_time;
}

}  // namespace faultline::harness
