// The workload of the operator, who performs the [[action]] tables and the steps that are actions.
// Its node is not in the topology, so no fault hits it.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/systems/kafka/actions/operator_actions.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

struct OrderedAction : ActionProgress {
  std::string label{};       // Such as "action[0] (reassign)".
  bool is_step = false;      // It begins at once.
  StepPerformer::End end{};  // It is set until a step has had its outcome.
  bool is_asking = false;    // Whether a request is under way.
  bool is_accepted = false;
  bool has_timed_out = false;
  ActionEffect effect = ActionEffect::pending;
  std::string last_error{};

  void conclude() {
    if (end == nullptr) return;
    StepOutcome outcome{.value = value};
    if (effect != ActionEffect::seen) {
      using enum StepOutcome::Kind;
      outcome = {.kind = may_have_effect || is_asking ? unknown : failed,
                 .error = what_is_missing()};
      if (!last_error.empty())
        outcome.error = is_accepted ? outcome.error + ": " + last_error : last_error;
    }
    std::exchange(end, nullptr)(std::move(outcome));
  }

  std::string what_is_missing() const {
    if (!is_accepted) return "was not accepted";
    if (effect == ActionEffect::pending) return "was not seen to complete during the workload";
    return action.kind == ActionKind::reassign ? "was cancelled or replaced before it was complete"
                                               : "was not complete when a fault ended the member";
  }
};

class ActionLoad {
 public:
  ActionLoad(Env& env, ScenarioClients& clients)
      : env_(env), state_(clients.state()), actions_(env, clients) {}

  /// `orders` grows while steps run, and `changed` then wakes this process.
  void run(std::deque<OrderedAction>& orders, Condition& changed) {
    TaskGroup tasks(env_.tasks);
    std::size_t next = 0;
    do {
      for (; next < orders.size(); ++next)
        tasks.spawn("load.action", [this, &order = orders[next]] { perform(order); });
    } while (is_run_by_steps(state_.scenario) && !state_.stopping && changed.wait());
    tasks.join();

    if (!actions_.has_limits()) return;
    while (!state_.stopping && rest(between_attempts)) continue;
    actions_.lift_limits();
  }

 private:
  bool rest(Duration time) const { return sleep_until(after(env_.clock.now(), time)).has_value(); }
  bool gives_up(const OrderedAction& order) const { return state_.stopping || order.has_timed_out; }

  void perform(OrderedAction& order) {
    const TimedAction& action = order.action;
    if (!order.is_step && !rest(after(state_.run.began(), action.at) - state_.now())) return;
    // A request that is under way goes on, so that no topic stays half recreated.
    if (action.timeout) {
      state_.world.schedule(after(state_.now(), *action.timeout), [&order] {
        order.has_timed_out = true;
        order.conclude();
      });
    }
    if (!state_.stopping) tell(action, "an operator " + action_text(action));
    if (request(order)) await_effect(order);
    order.conclude();
  }

  // Retries until the cluster accepts or refuses the action.
  bool request(OrderedAction& order) {
    for (bool is_repeated = false; !gives_up(order); is_repeated = true) {
      order.is_asking = true;
      const client::ClientResult<> result = actions_.request(order);
      order.is_asking = false;
      order.may_have_effect = order.may_have_effect || result || !result.error().definite;
      if (result && is_repeated) tell(order.action, "the operator's repeated request succeeded");
      if (result) return true;

      state_.check_error(std::string(operator_name), result.error());
      order.last_error = to_string(result.error());
      const bool is_retried = may_pass(result.error());
      if (!is_repeated || !is_retried)
        tell(order.action, "the operator's request failed: " + order.last_error);
      if (!is_retried || !rest(between_attempts)) break;
    }
    return false;
  }

  // What is seen only after the healing does not count.
  void await_effect(OrderedAction& order) {
    order.is_accepted = true;
    order.last_error.clear();
    if (!order.action.name.empty()) state_.run.announce(order.action.name);
    if (!OperatorActions::needs_look(order.action.kind)) order.effect = ActionEffect::seen;
    while (order.effect == ActionEffect::pending && rest(between_attempts) && !gives_up(order)) {
      const client::ClientResult<ActionEffect> effect = actions_.look(order);
      order.last_error = effect ? "" : to_string(effect.error());
      if (effect && !state_.stopping) order.effect = *effect;
    }
  }

  // An action is recorded when it is sent, because its effects precede its response.
  void tell(const TimedAction& action, std::string text) const {
    std::vector subjects{action_subject(std::string(name_of(action.kind)))};
    if (!action.partition.empty()) subjects.emplace_back(partition_of(action));
    if (!action.group.empty()) subjects.push_back({"group", action.group});
    state_.run.events.add({.kind = "action." + std::string(name_of(action.kind)),
                           .text = std::move(text),
                           .subjects = std::move(subjects),
                           .role = RunEvent::Role::fault});
  }

  Env& env_;
  RunState& state_;
  OperatorActions actions_;
};

class TimedActionsWorkload final : public Workload, private StepPerformer {
 public:
  explicit TimedActionsWorkload(ScenarioClients& clients) : Workload(clients) {
    for (const TimedAction& action : state_.spec.actions) {
      const std::string path = item_path("action", orders_.size());
      orders_.push_back({{action}, fmt::format("{} ({})", path, name_of(action.kind))});
    }
    if (orders_.empty() && !is_run_by_steps(state_.scenario)) return;
    node_ = clients.add_client(std::string(operator_name), [this](Env& env) {
      ActionLoad(env, clients_).run(orders_, changed_);
    });
  }

  void start() override {
    if (node_ != sim::no_node) state_.world.restart(node_, Duration{});
  }

  StepPerformer* performer_of(const StepKind& kind) override {
    const auto is_it = [&](const StepKind& own) { return &own == &kind; };
    return std::ranges::any_of(action_step_kinds(), is_it) ? this : nullptr;
  }

  void stop() override { changed_.notify_all(); }

  void check(OmissionList& omissions) override {
    // The steps of a driver come last. It has seen their outcomes, so they are no omissions.
    const auto is_action = [](const ScenarioStep& step) {
      return std::ranges::count(action_step_kinds(), step.kind, &StepKind::name) > 0;
    };
    auto listed_left = std::ranges::count_if(state_.scenario.steps, is_action);
    for (const OrderedAction& order : orders_) {
      const bool is_of_driver = order.is_step && listed_left == 0;
      if (order.is_step && !is_of_driver) --listed_left;
      const bool is_done = order.effect == ActionEffect::seen;
      omissions.count_action(name_of(order.action.kind), is_done ? 1 : 0);
      if (is_done || is_of_driver || is_cancelled(order)) continue;
      omissions.add(OmissionList::Kind::action, {order.label + " " + order.what_is_missing(),
                                                 order.last_error, order.is_accepted});
    }
  }

 private:
  void begin(const StepKind& kind, const Spec& arguments, End end) override {
    state_.topics.resolve_again();  // The action has joined the scenario of the run.
    orders_.push_back({{arguments.as<ActionStep>().action},
                       fmt::format("a step ({})", kind.name),
                       /*is_step=*/true,
                       [this, end = std::move(end)](StepOutcome outcome) {
                         end(std::move(outcome));
                         state_.topics.resolve_again();  // An action that has failed has left it.
                       }});
    changed_.notify_all();
  }

  // A move that the scenario has cancelled has done what it was for.
  bool is_cancelled(const OrderedAction& move) const {
    return move.effect == ActionEffect::overtaken &&
           std::ranges::any_of(orders_, [&](const OrderedAction& one) {
             return one.action.kind == ActionKind::cancel_reassignment && one.is_accepted &&
                    one.action.partition == move.action.partition;
           });
  }

  std::deque<OrderedAction> orders_;  // The scenario's tables, and then the steps so far.
  Condition changed_;
  sim::NodeId node_ = sim::no_node;
};

}  // namespace

std::unique_ptr<Workload> make_timed_actions_workload(ScenarioClients& clients) {
  return std::make_unique<TimedActionsWorkload>(clients);
}

}  // namespace faultline::harness
