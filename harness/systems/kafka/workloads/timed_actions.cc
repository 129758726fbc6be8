// The workload of the [[action]] tables. Its node is not in the topology, so no fault hits it.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/problems.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/topic_admin.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using client::ClientResult;

struct ActionOutcome {
  bool is_done = false;
  bool is_moving = false;  // A reassignment was accepted, and has not been seen to complete.
  std::string last_error{};
};

class ActionLoad {
 public:
  ActionLoad(Env& env, RunState& state) : env_(env), state_(state), topics_(env, state, node_) {}

  // Begins each action at its time, and retries it until the cluster accepts or refuses it, or the
  // workload ends.
  void run(std::vector<ActionOutcome>& outcomes) {
    TaskGroup tasks(env_.tasks);
    for (std::size_t i = 0; i < state_.spec.actions.size(); ++i)
      tasks.spawn("load.action", [&, i] { perform(state_.spec.actions[i], outcomes[i]); });
    tasks.join();
    lift_throttles();
  }

 private:
  static constexpr Duration retry_pause = 50ms;

  bool rest(Duration time) const { return sleep_until(after(env_.clock.now(), time)).has_value(); }

  void perform(const TimedAction& action, ActionOutcome& outcome) {
    if (!rest(after(state_.run.began(), action.at) - state_.now())) return;
    if (!state_.stopping) tell(action, "an operator " + action_text(action));
    for (bool is_repeated = false; !state_.stopping; is_repeated = true) {
      const ClientResult<> result = attempt(action);
      if (result && is_repeated) tell(action, "the operator's repeated request succeeded");
      if (result) return note_done(action, outcome);
      state_.check_error(node_, result.error());
      outcome.last_error = to_string(result.error());
      const bool may_pass = result.error().retriable() || result.error().is_transport();
      if (!is_repeated || !may_pass)
        tell(action, "the operator's request failed: " + outcome.last_error);
      if (!may_pass || !rest(retry_pause)) return;
    }
  }

  // An action is recorded when it is sent, because its effects precede its response.
  void tell(const TimedAction& action, std::string text) const {
    std::vector subjects{action_subject(std::string(name_of(action.kind)))};
    if (!action.partition.empty()) subjects.emplace_back(partition_of(action));
    state_.run.events.add({.kind = "action." + std::string(name_of(action.kind)),
                           .text = std::move(text),
                           .subjects = std::move(subjects),
                           .role = RunEvent::Role::fault});
  }

  void note_done(const TimedAction& action, ActionOutcome& outcome) {
    outcome.is_done = true;
    if (!action.name.empty()) state_.run.announce(action.name);
    if (action.kind == ActionKind::reassign) await_move(partition_of(action), outcome);
  }

  // The controller accepts a move at once, also to a broker that is down.
  void await_move(const TopicPartition& partition, ActionOutcome& outcome) {
    outcome.is_moving = true;
    while (outcome.is_moving && rest(retry_pause) && !state_.stopping) {
      const auto moves = topics_.admin.list_reassignments(topics_.deadline());
      outcome.is_moving = !moves || state_.stopping || moves->contains(partition);
    }
  }

  ClientResult<> attempt(const TimedAction& action) {
    const TopicPartition partition = partition_of(action);
    switch (action.kind) {
      case ActionKind::reassign:
        return topics_.reassign(partition, {action.replicas.begin(), action.replicas.end()});
      case ActionKind::preferred_leader:
        return topics_.elect_leader(partition, protocol::ElectionType::preferred);
      case ActionKind::unclean_leader:
        return topics_.elect_leader(partition, protocol::ElectionType::unclean);
      case ActionKind::delete_records:
        return topics_.delete_records(partition, [](auto, std::int64_t end) { return end; });
      case ActionKind::recreate_topic: return topics_.recreate_topic(action.topic);
      case ActionKind::alter_config: break;
    }

    std::vector<client::ConfigChange> changes;
    for (const auto& [key, value] : action.config)
      changes.push_back({.name = key, .value = value.text});
    if (!action.topic.empty()) return topics_.alter_config(action.topic, changes);
    return topics_.admin_once.change_configs({client::ResourceType::broker, ""}, changes,
                                             topics_.deadline());
  }

  // Healing ends a throttle as it ends a fault, or a move could outlast the final check.
  void lift_throttles() {
    std::vector<std::string> rates;
    for (const char* key :
         {"leader.replication.throttled.rate", "follower.replication.throttled.rate"}) {
      const auto sets_it = [&](const TimedAction& action) { return action.config.contains(key); };
      if (std::ranges::any_of(state_.spec.actions, sets_it)) rates.emplace_back(key);
    }
    if (rates.empty()) return;
    while (!state_.stopping && rest(retry_pause)) continue;
    topics_.remove_settings("", rates);
  }

  Env& env_;
  RunState& state_;
  const std::string node_{operator_name};
  TopicAdmin topics_;
};

class TimedActionsWorkload final : public Workload {
 public:
  explicit TimedActionsWorkload(ScenarioClients& clients)
      : Workload(clients), outcomes_(state_.spec.actions.size()) {
    if (outcomes_.empty()) return;
    node_ = clients.add_client(std::string(operator_name),
                               [this](Env& env) { ActionLoad(env, state_).run(outcomes_); });
  }

  void start() override {
    if (node_ != sim::no_node) state_.world.restart(node_, Duration{});
  }

  void check(OmissionList& omissions) override {
    for (std::size_t i = 0; i < outcomes_.size(); ++i) {
      const std::string_view kind = name_of(state_.spec.actions[i].kind);
      const ActionOutcome& outcome = outcomes_[i];
      omissions.count_action(kind, outcome.is_done ? 1 : 0);
      if (outcome.is_moving)
        omissions.add(
            OmissionList::Kind::action,
            {item_path("action", i) + " (reassign) was not seen to complete during the workload",
             "", true});
      if (!outcome.is_done)
        omissions.add(OmissionList::Kind::action,
                      {fmt::format("{} ({}) was not accepted", item_path("action", i), kind),
                       outcome.last_error});
    }
  }

 private:
  std::vector<ActionOutcome> outcomes_;  // In the order of the scenario's tables.
  sim::NodeId node_ = sim::no_node;
};

}  // namespace

std::unique_ptr<Workload> make_timed_actions_workload(ScenarioClients& clients) {
  return std::make_unique<TimedActionsWorkload>(clients);
}

}  // namespace faultline::harness
