#include "harness/systems/kafka/cluster/protocol_view.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/sort.h"
#include "broker/client/admin/admin.h"
#include "broker/client/coordinator.h"
#include "broker/metadata/features.h"
#include "broker/protocol/messages/api_versions.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/subjects.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

client::ClusterConfig observer_config(const RunState& state) {
  return state.cluster_config(std::string(observer_name), state.own_timeout() / 4);
}

std::vector<std::string> sorted_brokers(const RunState& state, std::vector<std::int32_t> ids) {
  sort_range(ids);
  std::vector<std::string> names;
  for (const std::int32_t id : ids) names.push_back(state.node_of(id));
  return names;
}

// Returns all that two brokers with the same metadata must say alike.
auto essence_of(const RunState& state, const client::Metadata& told) {
  std::vector<std::tuple<std::string, Uuid, std::int32_t, std::int32_t, std::vector<std::string>,
                         std::size_t>>
      all;
  for (const auto& [name, topic] : told.topics) {
    for (const auto& [index, one] : topic.partitions)
      all.emplace_back(name, topic.id, one.leader, one.leader_epoch, sorted_brokers(state, one.isr),
                       one.replicas.size());
  }
  return std::pair(told.brokers.size(), all);
}

// Kafka 4.1 lists the requests of share groups, and refuses them until an operator has raised their
// feature (KIP-584).
bool is_switched_off(const protocol::ApiVersionsResponse& told, std::string_view feature) {
  const auto is_it = [&](const auto& one) { return one.name == feature; };
  const auto is_on = [&](const auto& one) { return is_it(one) && one.max_version_level > 0; };
  return told.finalized_features_epoch >= 0 &&
         std::ranges::any_of(told.supported_features, is_it) &&
         std::ranges::none_of(told.finalized_features, is_on);
}

}  // namespace

ProtocolView::ProtocolView(RunState& state, const Servers& servers)
    : state_(state),
      servers_(servers),
      node_(state.run.add_node(std::string(observer_name), [this](Env& env) { run(env); })) {}

bool ProtocolView::begin() {
  state_.world.restart(node_, Duration{});
  return state_.run.wait_until([this] { return knows_all_roles(); },
                               after(state_.now(), catch_up_bound(state_.scenario)));
}

// Each broker has a fiber, because one that is paused or cut off must not delay what the others
// know.
void ProtocolView::run(Env& env) {
  client::Cluster cluster(env, observer_config(state_), observer_name);
  while (versions_.empty()) {
    const auto listed =
        cluster.call_any(protocol::ApiVersionsRequest{"faultline", "1"},
                         {.deadline = after(env.clock.now(), state_.own_timeout())});
    if (listed) {
      for (const auto& api : listed->api_keys)
        versions_[static_cast<ApiKey>(api.api_key)] = {api.min_version, api.max_version};
      if (is_switched_off(*listed, metadata::group_version))
        versions_.erase(ApiKey::consumer_group_heartbeat);
      if (is_switched_off(*listed, metadata::share_version))
        versions_.erase(ApiKey::share_group_heartbeat);
    }
    if (versions_.empty() && !sleep_until(after(env.clock.now(), state_.traits.observer_pause)))
      return;
  }

  TaskGroup polls(env.tasks);
  for (const std::string& broker : broker_names(state_.scenario))
    polls.spawn("observer", [this, &env, id = state_.id_of(broker)] { poll_broker(env, id); });
  if (lists(ApiKey::describe_quorum, {}))
    polls.spawn("observer", [this, &env] { poll_controller(env); });
  if (!state_.scenario.steps.empty() || has_target(Target::Kind::group_coordinator) ||
      has_target(Target::Kind::transaction_coordinator))
    polls.spawn("observer", [this, &env] { poll_coordinators(env); });
  polls.join();
}

bool ProtocolView::has_target(Target::Kind kind) const {
  if (is_run_by_steps(state_.scenario)) return true;  // The next step may name any role.
  return std::ranges::any_of(state_.scenario.faults, [&](const FaultSpec& fault) {
    NodeNames words{fault.node, fault.peer};
    for (const NodeGroups::Group& group : fault.groups.groups)
      std::ranges::move(names_in_list(group.members), std::back_inserter(words));
    return std::ranges::any_of(words, [&](const std::string& word) {
      const std::optional<Target> target = parse_target(word);
      return target && target->kind == kind;
    });
  });
}

client::ClientResult<client::Metadata> ProtocolView::ask(client::Cluster& cluster,
                                                         std::int32_t broker) {
  cluster.add_broker(broker, {state_.node_of(broker), broker_port});
  const auto response =
      TRY(cluster.call(broker, protocol::MetadataRequest(),
                       {.deadline = after(cluster.clock().now(), state_.own_timeout() / 4)}));
  client::Metadata told;
  told.merge(response, cluster.clock().now());
  note(told, broker);
  return told;
}

void ProtocolView::poll_broker(Env& env, std::int32_t broker) {
  client::Cluster cluster(env, observer_config(state_), "observer of " + state_.node_of(broker));
  do {
    client::ClientResult<client::Metadata> told = ask(cluster, broker);
    if (!told) continue;
    Answers& answers = answers_[broker];
    answers = {*std::move(told), std::move(answers.last)};
    if (!lists(ApiKey::describe_quorum, {})) controller_ = answers.last.controller;
  } while (sleep_until(after(env.clock.now(), state_.traits.observer_pause)));
}

// Metadata names any broker as the controller if the controllers are a quorum (KIP-590).
void ProtocolView::poll_controller(Env& env) {
  client::Admin admin(env, observer_config(state_), "observer of the quorum");
  do {
    const auto quorum = admin.describe_quorum(after(env.clock.now(), state_.own_timeout() / 4));
    if (!quorum || quorum->leader < 0 || quorum->leader_epoch <= controller_epoch_) continue;
    controller_ = quorum->leader;
    controller_epoch_ = quorum->leader_epoch;
  } while (sleep_until(after(env.clock.now(), state_.traits.observer_pause)));
}

void ProtocolView::poll_coordinators(Env& env) {
  client::Cluster cluster(env, observer_config(state_), "observer of coordinators");
  const auto find = [&](Target::Kind role, client::CoordinatorKind kind, const std::string& key) {
    if (!has_target(role)) return;
    const auto id = client::Coordinator(cluster, kind, key)
                        .find(after(env.clock.now(), state_.own_timeout() / 4));
    if (id) coordinators_[{role, key}] = *id;
  };
  do {
    for (const Members* group : groups_of(state_.scenario))
      find(Target::Kind::group_coordinator, client::CoordinatorKind::group, group->name);
    for (const std::string& id : transactional_ids(state_.scenario))
      find(Target::Kind::transaction_coordinator, client::CoordinatorKind::transaction, id);
  } while (sleep_until(after(env.clock.now(), state_.traits.observer_pause)));
}

// The highest leader epoch wins, because an isolated broker reports stale leaders. Metadata does
// not order the ISRs of one epoch, so only those that the leader reports are taken. A topic that
// was made again begins at epoch 0.
void ProtocolView::note(const client::Metadata& told, std::int32_t informant) {
  for (const auto& [topic, metadata] : told.topics) {
    if (state_.topics[topic].partitions == 0) continue;
    const bool is_other_topic =
        topic_ids_.try_emplace(topic, metadata.id).first->second != metadata.id;
    if (is_other_topic && sole_topic(topic) != metadata.id) continue;
    topic_ids_[topic] = metadata.id;

    for (const auto& [index, partition] : metadata.partitions) {
      const TopicPartition id{topic, index};
      const std::string name = to_string(id);
      const std::vector<reports::Leadership>& known = leaders_[name];
      const bool is_newer =
          known.empty() || is_other_topic || partition.leader_epoch > known.back().epoch;
      const bool is_from_leader =
          informant == partition.leader || !answers_.contains(partition.leader);
      if (!is_newer && (partition.leader_epoch < known.back().epoch || !is_from_leader)) continue;

      if (partition.leader >= 0) partitions_[id] = {partition, state_.now()};
      if (is_newer && !known.empty() && partition.leader >= 0)
        state_.run.events.add(
            {"partition.leader",
             state_.node_of(partition.leader),
             fmt::format("leads {} in leader epoch {}", name, partition.leader_epoch),
             {id}});
      add_to_timeline(name, partition);
    }
  }
}

void ProtocolView::add_to_timeline(const std::string& name,
                                   const client::PartitionMetadata& partition) {
  reports::Leadership now{state_.now(),
                          partition.leader < 0 ? "" : state_.node_of(partition.leader),
                          partition.leader_epoch, sorted_brokers(state_, partition.replicas),
                          sorted_brokers(state_, partition.isr)};
  std::vector<reports::Leadership>& known = leaders_[name];
  if (known.empty() || known.back().epoch != now.epoch || known.back().isr != now.isr ||
      known.back().replicas != now.replicas)
    known.push_back(std::move(now));
}

const client::PartitionMetadata* ProtocolView::newest(const TopicPartition& partition) const {
  const auto found = partitions_.find(partition);
  return found == partitions_.end() ? nullptr : &found->second.first;
}

bool ProtocolView::knows_all_roles() const {
  if (controller_ < 0 && has_target(Target::Kind::active_controller)) return false;
  return std::ranges::all_of(state_.spec.topics,
                             [this](const Topic& topic) {
                               for (std::int32_t i = 0; i < first_partitions_of(topic); ++i) {
                                 if (newest({topic.name, i}) == nullptr) return false;
                               }
                               return true;
                             }) &&
         !answers_.empty();
}

std::vector<std::int32_t> ProtocolView::ids_of(const Target& target) const {
  using enum Target::Kind;
  if (target.kind == active_controller) return {controller_};
  if (!target.key.empty()) {
    const auto found = coordinators_.find({target.kind, target.key});
    return found == coordinators_.end() ? std::vector<std::int32_t>() : std::vector{found->second};
  }

  for (const auto& [id, known] : partitions_) {
    if (to_string(id) != target.partition) continue;
    if (target.kind == leader) return {known.first.leader};
    std::vector<std::int32_t> ids = known.first.replicas;
    std::erase(ids, known.first.leader);
    if (target.kind == follower && !ids.empty()) ids.resize(1);
    return ids;
  }
  return {};
}

bool ProtocolView::lists(ApiKey request, std::optional<protocol::Version> version) const {
  const auto found = versions_.find(request);
  return found != versions_.end() &&
         (!version || (found->second.first <= *version && *version <= found->second.second));
}

// A partition under reassignment counts as at rest, because a script may have throttled it.
void ProtocolView::refresh(client::Admin& admin) {
  is_at_rest_ = false;
  const NodeNames brokers = broker_names(state_.scenario);
  std::optional<client::Metadata> agreed;
  for (const std::string& broker : brokers) {
    client::ClientResult<client::Metadata> told = ask(admin.cluster(), state_.id_of(broker));
    if (!told || told->brokers.size() < brokers.size() ||
        (agreed && essence_of(state_, *agreed) != essence_of(state_, *told)))
      return;
    agreed = *std::move(told);
  }

  for (const auto& [name, topic] : agreed->topics) {
    for (const auto& [index, one] : topic.partitions) {
      if (one.leader >= 0 && one.isr.size() == one.replicas.size()) continue;
      const auto moving =
          admin.list_reassignments(after(admin.cluster().clock().now(), state_.own_timeout()));
      if (!moving || !moving->contains({name, index})) return;
    }
  }
  is_at_rest_ = true;
}

Stability ProtocolView::stability() {
  const bool is_healthy = servers_.are_ready() && state_.run.faults_in_force().empty();
  return {.disturbances = state_.run.faults_begun() + servers_.starts() +
                          static_cast<std::uint64_t>(controller_epoch_ + 1),
          .is_healthy = is_healthy,
          .is_settled = is_healthy && is_at_rest_};
}

// Only a leader's recent answer counts. An older one may be from before it noticed the last fault.
LivenessFailure ProtocolView::not_converged() const {
  for (const TopicPartition& partition : state_.partitions_of({})) {
    const auto found = partitions_.find(partition);
    if (found == partitions_.end() || state_.now() - found->second.second >
                                          state_.traits.observer_pause + state_.own_timeout() / 4)
      return {"leaderless", "no broker says that it leads " + to_string(partition), partition};
    const client::PartitionMetadata& known = found->second.first;
    if (known.isr.size() < known.replicas.size())
      return {"out-of-sync",
              fmt::format("{} has {} of {} replicas in sync", to_string(partition),
                          known.isr.size(), known.replicas.size()),
              partition};
  }
  return {};
}

// A broker publishes new metadata before it stops its old replicas, so it has to say the same
// twice.
std::optional<Uuid> ProtocolView::sole_topic(const std::string& name) const {
  std::set<Uuid> ids;
  for (const auto& [broker, answers] : answers_) {
    for (const client::Metadata* told : {&answers.last, &answers.before}) {
      const client::TopicMetadata* const topic = told->topic(name);
      if (topic == nullptr) return std::nullopt;
      ids.insert(topic->id);
    }
  }
  return ids.size() == 1 ? std::optional(*ids.begin()) : std::nullopt;
}

std::vector<ServedLog> ProtocolView::served_logs(const TopicPartition& partition) const {
  const client::PartitionMetadata* const known = newest(partition);
  return {{.leader_epoch = known == nullptr ? -1 : known->leader_epoch,
           .incarnation = servers_.starts()}};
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
