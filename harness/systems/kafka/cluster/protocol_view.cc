#include "harness/systems/kafka/cluster/protocol_view.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/client/admin/admin.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/subjects.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// Each request to a simulated program costs much processor time. Real brokers are asked more often.
constexpr Duration program_poll_interval = 500ms;
constexpr Duration real_poll_interval = 50ms;
constexpr Duration poll_timeout = 500ms;

client::ClusterConfig observer_config(const RunState& state) {
  return state.cluster_config(std::string(observer_name), poll_timeout);
}

std::vector<std::string> sorted_brokers(std::vector<std::int32_t> ids) {
  std::ranges::sort(ids);
  std::vector<std::string> names;
  for (const std::int32_t id : ids) names.push_back(broker_called(id));
  return names;
}

}  // namespace

ProtocolView::ProtocolView(RunState& state)
    : state_(state),
      node_(state.run.add_node(std::string(observer_name), [this](Env& env) { run(env); })) {}

bool ProtocolView::begin() {
  state_.world.restart(node_, Duration{});
  return state_.run.wait_until([this] { return knows_all_leaders(); },
                               after(state_.now(), catch_up_bound(state_.scenario)));
}

// Only the report needs the leaders from now on, and a program's responses are expensive.
void ProtocolView::stop() {
  if (!state_.scenario.real) state_.world.kill(node_);
}

void ProtocolView::run(Env& env) {
  if (!state_.scenario.real) return poll_any_broker(env);

  // A broker that is paused or cut off must not delay what the others know.
  TaskGroup polls(env.tasks);
  for (const std::string& broker : broker_names(state_.scenario))
    polls.spawn("observer", [this, &env, id = server_id(broker)] { poll_broker(env, id); });
  poll_quorum(env);
}

void ProtocolView::poll_any_broker(Env& env) {
  client::Cluster cluster(env, observer_config(state_), observer_name);
  do {
    if (const auto told = cluster.describe(std::nullopt, after(env.clock.now(), poll_timeout)))
      note(*told, std::nullopt);
  } while (sleep_until(after(env.clock.now(), program_poll_interval)));
}

void ProtocolView::poll_broker(Env& env, std::int32_t broker) {
  client::Cluster cluster(env, observer_config(state_), "observer of " + broker_called(broker));
  cluster.add_broker(broker, {broker_called(broker), broker_port});
  do {
    const auto response = cluster.call(broker, protocol::MetadataRequest(),
                                       {.deadline = after(env.clock.now(), poll_timeout)});
    if (!response) continue;
    client::Metadata told;
    told.merge(*response, env.clock.now());
    note(told, broker);
  } while (sleep_until(after(env.clock.now(), real_poll_interval)));
}

void ProtocolView::poll_quorum(Env& env) {
  client::Admin admin(env, observer_config(state_), observer_name);
  do {
    const auto quorum = admin.describe_quorum(after(env.clock.now(), poll_timeout));
    if (!quorum || quorum->leader < 0 || quorum->leader_epoch <= controller_epoch_) continue;
    controller_ = quorum->leader;
    controller_epoch_ = quorum->leader_epoch;
  } while (sleep_until(after(env.clock.now(), real_poll_interval)));
}

// The highest leader epoch wins, because an isolated broker reports stale leaders. Metadata does
// not order the ISRs of one epoch, so only those that the leader reports are taken.
void ProtocolView::note(const client::Metadata& told, std::optional<std::int32_t> informant) {
  for (const auto& [topic, metadata] : told.topics) {
    partition_counts_[topic] = metadata.partitions.size();
    for (const auto& [index, partition] : metadata.partitions) {
      const std::string name = to_string(TopicPartition{topic, index});
      const std::vector<reports::Leadership>& known = leaders_[name];
      const bool is_newer = known.empty() || partition.leader_epoch > known.back().epoch;
      if (!is_newer &&
          (partition.leader_epoch < known.back().epoch || informant != partition.leader))
        continue;

      if (partition.leader >= 0) topics_[topic][index] = partition;
      if (is_newer && !known.empty() && partition.leader >= 0 && !metadata.is_internal)
        state_.run.events.add(
            {"partition.leader",
             broker_called(partition.leader),
             fmt::format("leads {} in leader epoch {}", name, partition.leader_epoch),
             {TopicPartition{topic, index}}});
      add_to_timeline(name, partition);
    }
  }
}

void ProtocolView::add_to_timeline(const std::string& name,
                                   const client::PartitionMetadata& partition) {
  reports::Leadership now{state_.now(), partition.leader < 0 ? "" : broker_called(partition.leader),
                          partition.leader_epoch, sorted_brokers(partition.replicas),
                          sorted_brokers(partition.isr)};
  std::vector<reports::Leadership>& known = leaders_[name];
  if (known.empty() || known.back().epoch != now.epoch || known.back().isr != now.isr ||
      known.back().replicas != now.replicas)
    known.push_back(std::move(now));
}

bool ProtocolView::knows_all_leaders() const {
  if (state_.scenario.real && controller_ < 0) return false;
  return std::ranges::all_of(state_.spec.topics, [this](const Topic& topic) {
    const auto known = topics_.find(topic.name);
    return known != topics_.end() &&
           std::ssize(known->second) >= topic.partitions.high - (topic.grows_at ? 1 : 0);
  });
}

std::vector<std::int32_t> ProtocolView::ids_of(const Target& target) const {
  using enum Target::Kind;
  if (target.kind == active_controller) return {controller_};

  std::string name = target.partition;
  if (!target.key.empty()) {
    const std::string topic(target.kind == group_coordinator ? metadata::offsets_topic
                                                             : metadata::transactions_topic);
    const auto count = partition_counts_.find(topic);
    if (count == partition_counts_.end() || count->second == 0) return {};
    name =
        to_string(TopicPartition{topic, coordinator::partition_of_key(target.key, count->second)});
  }

  for (const auto& [topic, partitions] : topics_) {
    for (const auto& [index, partition] : partitions) {
      if (to_string(TopicPartition{topic, index}) != name) continue;
      if (target.kind != follower && target.kind != followers) return {partition.leader};
      std::vector<std::int32_t> ids = partition.replicas;
      std::erase(ids, partition.leader);
      if (target.kind == follower && !ids.empty()) ids.resize(1);
      return ids;
    }
  }
  return {};
}

std::vector<reports::LogTimeline> ProtocolView::timelines() const {
  std::vector<reports::LogTimeline> logs;
  for (const TopicPartition& partition : state_.partitions_of({})) {
    const auto known = leaders_.find(to_string(partition));
    if (known == leaders_.end()) continue;
    logs.push_back({.name = known->first, .leaders = known->second});
    for (reports::Leadership& one : logs.back().leaders) one.at = state_.run.since_begin(one.at);
  }
  return logs;
}

std::vector<reports::Row> ProtocolView::status() const {
  std::vector<reports::Row> rows;
  for (const reports::LogTimeline& log : timelines()) {
    const reports::Leadership& last = log.leaders.back();
    rows.push_back({log.name, fmt::format("leader {}, epoch {}, ISR {}",
                                          last.leader.empty() ? "none" : last.leader, last.epoch,
                                          fmt::join(last.isr, " "))});
  }
  return rows;
}

}  // namespace faultline::harness
