#include "harness/steps/client_calls.h"

#include <algorithm>
#include <optional>

#include "runtime/tasks.h"

namespace faultline::harness {

void describe(Fields& fields, CallKeys& keys) {
  keys.own.add_to(fields);
  fields.add("client", keys.client);
  fields.add("timeout", keys.timeout, {.min = 1, .max = Duration(1h).count()});
}

void check_call(const Scenario& scenario, const Spec& arguments, const std::string& path,
                Problems& problems) {
  const std::string& client = arguments.as<CallKeys>().client;
  const NodeNames known = topology_of(scenario).clients;
  if (client.empty() ? known.empty() : !std::ranges::contains(known, client))
    problems.add(path_below(path, "client"),
                 unknown_word("client", client, {known.begin(), known.end()}));
}

CallDeployment::CallDeployment(Run& run) : run_of_calls_(run) {
  for (const std::string& name : run.topology.clients)
    run.add_node(name, [this, &client = clients_[name]](Env& env) { serve_calls(env, client); });
}

bool CallDeployment::set_up() {
  sim::World& world = run_of_calls_.world;
  world.run_until_idle(after(world.now(), 1s));
  return true;
}

void CallDeployment::begin(const StepKind& kind, const Spec& arguments, End end) {
  const bool deployment_has_called_on_for_each_kind = functions_.contains(kind.name);
  ENSURE(deployment_has_called_on_for_each_kind);
  const auto& keys = arguments.as<CallKeys>();
  const std::string& name =
      keys.client.empty() ? run_of_calls_.topology.clients.front() : keys.client;
  if (!run_of_calls_.is_running(name))
    return end({.kind = StepOutcome::Kind::failed, .error = name + " is not running"});

  PendingCall& call = calls_.emplace_back(PendingCall{kind.name, keys.own, std::move(end)});
  CallingClient& client = clients_.at(name);
  client.waiting.push_back(&call);
  client.has_work.notify_all();
  sim::World& world = run_of_calls_.world;
  world.schedule(after(world.now(), keys.timeout), [&call] {
    const auto outcome =
        call.fiber != nullptr ? StepOutcome::Kind::unknown : StepOutcome::Kind::failed;
    if (call.fiber != nullptr) call.fiber->cancel();
    end_call(call, {.kind = outcome, .error = "the step has timed out"});
  });
}

StepOutcome CallDeployment::call_now(const StepKind& kind, CallKeys keys) {
  sim::World& world = run_of_calls_.world;
  world.run_for(Duration{});  // A client that was down starts.
  std::optional<StepOutcome> outcome;
  begin(kind, Spec(std::move(keys)), [&](StepOutcome ended) { outcome = std::move(ended); });
  world.run_while([&] { return !outcome; }, no_deadline);
  ENSURE(outcome.has_value());
  return *std::move(outcome);
}

void CallDeployment::serve_calls(Env& env, CallingClient& client) {
  // The process may be killed at any suspension, which unwinds this fiber.
  struct UnderWay {
    PendingCall& call;
    ~UnderWay() {
      call.fiber = nullptr;
      end_call(call, {.kind = StepOutcome::Kind::unknown, .error = "its client has died"});
    }
  };

  while (client.has_work.wait_until([&] { return !client.waiting.empty(); })) {
    PendingCall& call = *client.waiting.front();
    client.waiting.pop_front();
    if (call.end == nullptr) continue;
    TaskGroup fiber(env.tasks);
    const UnderWay under_way{call};
    call.fiber = &fiber;
    fiber.spawn("step", [&] { end_call(call, functions_.at(call.kind)(env, call.keys)); });
    fiber.join();
  }
}

void CallDeployment::end_call(PendingCall& call, StepOutcome outcome) {
  if (call.end != nullptr) std::exchange(call.end, nullptr)(std::move(outcome));
}

}  // namespace faultline::harness
