#include "harness/systems/kafka/actions/operator_actions.h"

#include <algorithm>

#include "base/text.h"
#include "broker/client/admin/admin_groups.h"
#include "broker/client/admin/admin_quotas.h"
#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/steps/client_values.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using QuotaChanges = protocol::AlterClientQuotasRequest::Entry;

client::ClientError impossible_now(std::string why) {
  return {protocol::ErrorCode::invalid_request, std::move(why)};
}

ActionEffect seen_if(bool is_seen) { return is_seen ? ActionEffect::seen : ActionEffect::pending; }

std::string broker_of(const TimedAction& action) {
  return "broker-" + std::to_string(action.broker.value_or(0));
}

QuotaChanges quota_changes_for(const std::string& client_id) {
  return {.entity = {{std::string(protocol::client_id_entity), client_id}}, .ops = {}};
}

}  // namespace

OperatorActions::OperatorActions(Env& env, ScenarioClients& clients)
    : env_(env), clients_(clients), state_(clients.state()), topics_(env, state_, node_) {}

ClientResult<> OperatorActions::request(ActionProgress& progress) {
  const TimedAction& action = progress.action;
  const TopicPartition partition = partition_of(action);
  switch (action.kind) {
    case ActionKind::reassign:
      progress.move_number = ++move_requests_[partition];
      return topics_.reassign(
          {{partition, std::vector<std::int32_t>(action.replicas.begin(), action.replicas.end())}});
    case ActionKind::cancel_reassignment:
      ++move_requests_[partition];
      return topics_.reassign({{partition, std::nullopt}});
    case ActionKind::preferred_leader:
      return topics_.elect_leader(partition, protocol::ElectionType::preferred);
    case ActionKind::unclean_leader:
      return topics_.elect_leader(partition, protocol::ElectionType::unclean);
    case ActionKind::delete_records:
      return topics_.delete_records(partition, [](auto, std::int64_t end) { return end; });
    case ActionKind::recreate_topic: return recreate_topic(action.topic);
    case ActionKind::reset_offsets: return reset_offsets(progress);
    case ActionKind::add_broker: return add_broker(broker_of(action));
    case ActionKind::drain_broker: return drain(progress);
    case ActionKind::add_partitions: return add_partitions(progress);
    case ActionKind::set_quota: return set_quota(progress);
    case ActionKind::stop_member: return stop_members(progress);
    case ActionKind::alter_config: break;
  }
  return alter_config(action);
}

bool OperatorActions::needs_look(ActionKind kind) {
  using enum ActionKind;
  return kind == reassign || kind == add_broker || kind == drain_broker || kind == add_partitions ||
         kind == stop_member;
}

ClientResult<ActionEffect> OperatorActions::look(ActionProgress& progress) {
  const TimedAction& action = progress.action;
  switch (action.kind) {
    case ActionKind::reassign: return look_at_move(progress);
    case ActionKind::drain_broker: return look_at_drain(progress);
    case ActionKind::add_partitions: return look_at_growth(action);
    case ActionKind::stop_member: return look_at_members(progress);
    case ActionKind::add_broker: {
      const auto brokers = TRY(topics_.admin.describe_cluster(topics_.deadline())).brokers;
      const auto added = brokers.find(state_.id_of(broker_of(action)));
      return seen_if(added != brokers.end() && !added->second.is_fenced);
    }
    default: return ActionEffect::seen;
  }
}

// --- topics ---

ClientResult<> OperatorActions::alter_config(const TimedAction& action) {
  std::vector<client::ConfigChange> changes;
  for (const auto& [key, value] : action.config)
    changes.push_back({.name = key, .value = value.text});
  if (!action.topic.empty()) return topics_.alter_config(action.topic, changes);
  return topics_.admin_once.change_configs({client::ResourceType::broker, ""}, changes,
                                           topics_.deadline());
}

// A run does not know from its start that a step will recreate the topic.
ClientResult<> OperatorActions::recreate_topic(const std::string& topic) {
  if (state_.remade.life(topic) == 0) state_.remade.stands(topic, state_.view->topic_id(topic));
  return topics_.recreate_topic(topic);
}

std::int32_t OperatorActions::total_of(const TimedAction& growth) const {
  return static_cast<std::int32_t>(
      growth.partitions.value_or(state_.topics[growth.topic].partitions));
}

// After a lost response, the next attempt finds that the partitions are there.
ClientResult<> OperatorActions::add_partitions(const ActionProgress& progress) {
  const TimedAction& action = progress.action;
  clients_.before_growth(action.topic, total_of(action));
  ClientResult<> added =
      topics_.admin.create_partitions(action.topic, total_of(action), topics_.deadline());
  const bool may_be_repeated = !added &&
                               added.error().code == protocol::ErrorCode::invalid_partitions &&
                               (progress.may_have_effect || !added.error().definite);
  return may_be_repeated ? ClientResult<>() : added;
}

ClientResult<ActionEffect> OperatorActions::look_at_growth(const TimedAction& action) {
  const auto topic = TRY(topics_.admin.describe_topic(action.topic, topics_.deadline()));
  if (std::ssize(topic.partitions) < total_of(action)) return ActionEffect::pending;
  state_.topics.note_grown(action.topic, total_of(action));
  return ActionEffect::seen;
}

// --- offsets ---

// As with kafka-consumer-groups.sh, an offset outside the log becomes the nearest one inside it.
ClientResult<client::Offsets> OperatorActions::offsets_to_reset(const TimedAction& action) {
  const std::vector<const Members*> groups = groups_of(state_.scenario);
  const auto group = std::ranges::find(groups, action.group, &Members::name);
  if (group == groups.end()) return impossible_now("this run has no such group");

  const TopicPartition named = partition_of(action);
  client::Offsets offsets;
  for (const std::string& topic : topics_read_by(state_.scenario, **group)) {
    if (!named.topic.empty() && named.topic != topic) continue;
    const auto described = TRY(topics_.admin.describe_topic(topic, topics_.deadline()));
    for (const auto& [index, metadata] : described.partitions) {
      if (!action.partition.empty() && named.partition != index) continue;
      const std::int64_t start = TRY(topics_.offset_of({topic, index}, client::earliest_offset));
      const std::int64_t end = TRY(topics_.offset_of({topic, index}, client::latest_offset));
      const std::int64_t wanted =
          action.offset.value_or(action.to == StartAt::latest ? end : start);
      offsets[{topic, index}] = std::clamp(wanted, start, std::max(start, end));
    }
  }
  if (offsets.empty()) return impossible_now("the partition does not exist yet");
  return offsets;
}

// The history has each attempt as a commit without a generation (checkers/log/operator_resets.h).
ClientResult<> OperatorActions::reset_offsets(ActionProgress& progress) {
  const std::string& group = progress.action.group;
  ClientResult<client::Offsets> offsets = offsets_to_reset(progress.action);
  if (!offsets) {
    client::ClientError error = offsets.error();
    error.definite = true;  // It has only read so far.
    return error;
  }

  if (!process_) process_ = state_.new_process(node_);
  client::PartitionSet partitions;
  for (const auto& [partition, offset] : *offsets) partitions.insert(partition);
  const checkers::OperationId commit =
      state_.recorder.invoke_positioning(checkers::OperationKind::commit, *process_, state_.now(),
                                         state_.listed(partitions, *offsets));
  state_.recorder.set_group(commit, group);

  ClientResult<> reset =
      client::GroupAdmin(topics_.admin_once).set_offsets(group, *offsets, topics_.deadline());
  // The other partitions are reset even if the coordinator does not know one of them yet.
  if (!reset && reset.error().code == protocol::ErrorCode::unknown_topic_or_partition)
    reset = client::ClientError(reset.error()).indefinite_if(offsets->size() > 1);
  state_.recorder.complete(commit, state_.now(), history_outcome(reset),
                           reset ? "" : to_string(reset.error()));
  if (!reset && reset.error().code == protocol::ErrorCode::unknown_member_id) {
    client::ClientError error = reset.error();
    error.detail = "the group has members; stop them first";
    return error;
  }
  TRY(reset);

  state_.groups.note_commit(group, *offsets, /*is_after_healing=*/false);
  progress.value = offsets_value(*offsets);
  return {};
}

// --- replicas and brokers ---

// The controller accepts a move at once, also to a broker that is down. A move that is no longer
// listed is complete, unless another request for its partition may have replaced it.
ClientResult<ActionEffect> OperatorActions::look_at_move(const ActionProgress& progress) {
  const TopicPartition partition = partition_of(progress.action);
  if (TRY(topics_.admin.list_reassignments(topics_.deadline())).contains(partition))
    return ActionEffect::pending;
  if (move_requests_[partition] == progress.move_number) return ActionEffect::seen;

  const auto topic = TRY(topics_.admin.describe_topic(partition.topic, topics_.deadline()));
  const auto found = topic.partitions.find(partition.partition);
  const bool has_moved = found != topic.partitions.end() &&
                         std::ranges::equal(found->second.replicas, progress.action.replicas);
  return has_moved ? ActionEffect::seen : ActionEffect::overtaken;
}

ClientResult<> OperatorActions::add_broker(const std::string& broker) {
  if (!clients_.add_broker(broker)) return impossible_now(broker + " has been added already");
  return {};
}

// A partition that is moving lists its old and its new replicas.
ClientResult<client::ClusterLayout> OperatorActions::layout_after_moves() {
  client::ClusterLayout layout = TRY(client::describe_layout(topics_.admin, topics_.deadline()));
  for (const auto& [partition, move] : TRY(topics_.admin.list_reassignments(topics_.deadline()))) {
    std::vector<std::int32_t>& replicas = layout.partitions[partition] = move.replicas;
    std::erase_if(replicas,
                  [&](std::int32_t id) { return std::ranges::count(move.removing, id) > 0; });
  }
  return layout;
}

ClientResult<> OperatorActions::drain(ActionProgress& progress) {
  const std::int32_t id = state_.id_of(broker_of(progress.action));
  const Result<client::Assignment> plan =
      client::plan_drain(TRY(layout_after_moves()), {id}, /*may_shrink=*/false);
  if (!plan) return impossible_now(plan.error().detail);
  if (plan->empty()) return {};

  // Some moves may begin although others are refused.
  progress.may_have_effect = true;
  for (const auto& [partition, replicas] : *plan) ++move_requests_[partition];
  return topics_.reassign({plan->begin(), plan->end()});
}

// A topic that was created meanwhile, such as a coordinator's, needs another plan.
ClientResult<ActionEffect> OperatorActions::look_at_drain(ActionProgress& progress) {
  const std::int32_t id = state_.id_of(broker_of(progress.action));
  const auto has_replica = [id](const auto& one) { return std::ranges::count(one.second, id) > 0; };
  const auto is_leaving = [id](const auto& one) {
    return std::ranges::count(one.second.removing, id) > 0;
  };
  if (std::ranges::any_of(TRY(topics_.admin.list_reassignments(topics_.deadline())), is_leaving))
    return ActionEffect::pending;
  if (std::ranges::none_of(
          TRY(client::describe_layout(topics_.admin, topics_.deadline())).partitions, has_replica))
    return ActionEffect::seen;
  if (!state_.stopping) TRY(drain(progress));
  return ActionEffect::pending;
}

// --- clients ---

ClientResult<> OperatorActions::set_quota(ActionProgress& progress) {
  const std::vector<std::string> nodes = clients_of(state_.scenario, progress.action);
  if (nodes.empty()) return impossible_now("this run has no such client");
  for (const std::string& node : nodes) {
    QuotaChanges changes = quota_changes_for(node);
    for (const auto& [key, value] : progress.action.config) {
      const auto rate = static_cast<double>(integer_value<std::int32_t>(value.text).value_or(0));
      changes.ops.push_back({.key = key, .value = rate, .remove = value.text == no_quota});
      quotas_[node].insert(key);
    }
    TRY(client::QuotaAdmin(topics_.admin).alter(changes, topics_.deadline()));
    progress.may_have_effect = true;
  }
  return {};
}

ClientResult<> OperatorActions::stop_members(ActionProgress& progress) {
  const Duration down = progress.action.restart_after.value_or(until_healed);
  for (const std::string& node : clients_of(state_.scenario, progress.action)) {
    if (clients_.stop_member(node, down)) progress.exits[node] = clients_.graceful_exits(node);
  }
  if (progress.exits.empty()) return impossible_now(progress.action.client + " is not running");
  return {};
}

ActionEffect OperatorActions::look_at_members(const ActionProgress& progress) const {
  ActionEffect effect = ActionEffect::seen;
  for (const auto& [node, exits] : progress.exits) {
    if (clients_.graceful_exits(node) > exits) continue;
    if (state_.is_closing(node)) return ActionEffect::pending;
    effect = ActionEffect::overtaken;
  }
  return effect;
}

// --- the healing ---

std::vector<std::string> OperatorActions::throttles() const {
  std::vector<std::string> rates;
  for (const char* key :
       {"leader.replication.throttled.rate", "follower.replication.throttled.rate"}) {
    const auto sets_it = [&](const TimedAction& action) { return action.config.contains(key); };
    if (std::ranges::any_of(state_.spec.actions, sets_it)) rates.emplace_back(key);
  }
  return rates;
}

bool OperatorActions::has_limits() const { return !quotas_.empty() || !throttles().empty(); }

void OperatorActions::lift_limits() {
  if (const std::vector<std::string> rates = throttles(); !rates.empty())
    topics_.remove_settings("", rates);

  for (const auto& [node, keys] : quotas_) {
    QuotaChanges changes = quota_changes_for(node);
    for (const std::string& key : keys) changes.ops.push_back({.key = key, .remove = true});
    for (;;) {
      const auto removed = client::QuotaAdmin(topics_.admin).alter(changes, topics_.deadline());
      if (removed || !may_pass(removed.error())) break;
      if (!sleep_until(after(env_.clock.now(), between_attempts))) return;
    }
  }
}

}  // namespace faultline::harness
