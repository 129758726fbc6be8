// The workload `steps`: a client does nothing but what the scenario's steps tell it (step_kinds.h).
#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <set>

#include "base/sort.h"
#include "harness/systems/zookeeper/deployment.h"
#include "harness/systems/zookeeper/step_kinds.h"
#include "harness/systems/zookeeper/workloads/lock_recipe.h"
#include "harness/systems/zookeeper/workloads/workload.h"
#include "harness/systems/zookeeper/workloads/znode_history.h"

namespace faultline::harness::zk {
namespace {

StepOutcome failed_with(std::string error) {
  return {.kind = StepOutcome::Kind::failed, .error = std::move(error)};
}

Operation operation_of(const ClientStep& step) {
  Operation operation{.path = step.path};
  switch (step.verb) {
    case ClientStep::Verb::create:
      // ZooKeeper's modes are two flags.
      operation = creation(
          step.path, static_cast<CreateMode>((step.ephemeral ? 1 : 0) | (step.sequential ? 2 : 0)));
      break;
    case ClientStep::Verb::get: operation.code = OpCode::get_data; break;
    case ClientStep::Verb::set: operation.code = OpCode::set_data; break;
    case ClientStep::Verb::remove: operation.code = OpCode::remove; break;
    case ClientStep::Verb::children: operation.code = OpCode::get_children2; break;
    case ClientStep::Verb::exists: operation.code = OpCode::exists; break;
    default: operation.code = OpCode::sync;
  }
  if (step.data) operation.data = Slice::copy_of(*step.data);
  operation.version = static_cast<std::int32_t>(step.version);
  return operation;
}

StepOutcome outcome_of_response(Response response) {
  const bool is_missing = response.code == OpCode::exists && response.error == ErrorCode::no_node;
  if (response.error != ErrorCode::ok && !is_missing) return failed_with(to_string(response.error));

  StepOutcome outcome;
  const auto add = [&](const char* key, const auto& value) {
    outcome.value.entries.push_back({key, node_of(value)});
  };
  sort_range(response.names);
  if (is_create(response.code)) add("path", response.path);
  if (response.code == OpCode::exists) add("exists", !is_missing);
  if (response.code == OpCode::get_children2) add("children", response.names);
  if (response.code == OpCode::get_data)
    add("data", std::string(response.data ? as_text(*response.data) : ""));
  if (response.code == OpCode::get_data || response.code == OpCode::set_data ||
      (response.code == OpCode::exists && !is_missing))
    add("version", std::int64_t{response.stat.version});
  return outcome;
}

class StepsWorkload final : public Workload, public StepPerformer {
 public:
  using Workload::Workload;

  StepPerformer* performer() override { return this; }
  bool sets_own_pace() const override { return true; }
  bool must_finish_steps() const override { return false; }

  // The world keeps the time, because a client may be down or paused, or have a wrong clock.
  void begin(const StepKind& /*kind*/, const Spec& arguments, End end) override {
    const auto turn = std::make_shared<Turn>(Turn{arguments.as<ClientStep>(), std::move(end)});
    Lane& lane = lanes_[turn->step.client];
    lane.waiting.push_back(turn);
    lane.changed.notify_all();
    world().schedule(after(world().now(), turn->step.timeout),
                     [this, turn] { interrupt(*turn, "the step's timeout has passed"); });
  }

  Result<> set_up(Worker& worker) override {
    ++lanes_[worker.name()].sessions;
    return {};
  }

  Result<> step(Worker& worker) override {
    Lane& lane = lanes_[worker.name()];
    TRY(await_turn(worker, lane));
    const std::shared_ptr<Turn> turn = lane.current = lane.waiting.front();
    lane.waiting.pop_front();

    bool has_lost_session = false;
    {
      TaskGroup work(worker.env().tasks);
      work.spawn("step", [&] {
        const Result<StepOutcome> outcome = perform(worker, *turn);
        has_lost_session = (!outcome && outcome.error() == Errc::closed);
        if (outcome) end(*turn, *outcome);
        if (has_lost_session) interrupt(*turn, to_string(ErrorCode::session_expired));
      });
      TRY(lane.changed.wait_until([&] { return turn->has_ended(); }));
    }
    worker.session().count_as(std::nullopt);
    return has_lost_session ? Error(Errc::closed) : Result<>();
  }

  void forget(const std::string& client) override {
    Lane& lane = lanes_[client];
    lane.locks.clear();
    if (lane.current) interrupt(*lane.current, "the client's process has ended");
  }

  NodeNames resolve(std::string_view word) const override {
    NodeNames holders;
    for (const auto& [client, lane] : lanes_) {
      if (word == role::lock_holder && !lane.locks.empty()) holders.push_back(client);
    }
    return holders;
  }

  void check() override {
    history_.check();
    const auto is_own = [](const ClientSpec& one) { return one.workload == WorkloadKind::steps; };
    if (!has_response_ && std::ranges::all_of(state_.spec.clients, is_own))
      state_.run.report({.anomaly = std::string(checkers::anomaly::vacuous),
                         .sentence = "no step of a client got a response"});
  }

 private:
  struct Turn {
    ClientStep step;
    End end;  // It is null once the step has ended.
    bool may_have_effect = false;

    bool has_ended() const { return end == nullptr; }
  };

  /// A turn is shared with its timer, which may fire long after the step has ended.
  struct Lane {
    std::deque<std::shared_ptr<Turn>> waiting;
    std::shared_ptr<Turn> current;
    Condition changed;
    std::int64_t sessions = 0;    // How many the client has begun.
    std::set<std::string> locks;  // Those that the client believes that it holds.
  };

  sim::World& world() const { return state_.run.world; }

  // The driver hears of it between two turns of the world, and so not after the end of the run.
  void end(Turn& turn, StepOutcome outcome) {
    if (turn.has_ended()) return;
    Lane& lane = lanes_[turn.step.client];
    if (outcome.kind == StepOutcome::Kind::done)
      outcome.value.entries.push_back({"session", node_of(lane.sessions)});
    world().schedule(world().now(), [tell = std::exchange(turn.end, nullptr),
                                     outcome = std::move(outcome)] { tell(outcome); });
    std::erase_if(lane.waiting, [&](const auto& one) { return one.get() == &turn; });
    lane.changed.notify_all();
  }

  void interrupt(Turn& turn, std::string why) {
    using enum StepOutcome::Kind;
    end(turn, {.kind = turn.may_have_effect ? unknown : failed, .error = std::move(why)});
  }

  // An idle client also notices the end of its session.
  static Result<> await_turn(Worker& worker, Lane& lane) {
    for (;;) {
      {
        TaskGroup watcher(worker.env().tasks);
        watcher.spawn("session watcher", [&] {
          if (worker.client().wait_until([] { return false; }).error() == Errc::closed)
            lane.changed.notify_all();
        });
        TRY(lane.changed.wait_until(
            [&] { return !lane.waiting.empty() || worker.client().has_ended(); }));
      }
      if (worker.client().has_ended()) return Error(Errc::closed);
      if (!lane.waiting.empty()) return {};
    }
  }

  // Until there is a connection, the step can still fail without an effect.
  Result<StepOutcome> perform(Worker& worker, Turn& turn) {
    TRY(worker.client().wait_until([&] { return worker.client().is_connected(); }));
    if (turn.has_ended()) return Error(Errc::cancelled);
    switch (turn.step.verb) {
      case ClientStep::Verb::close_session: return close_session(worker, turn);
      case ClientStep::Verb::lock: return lock(worker, turn);
      case ClientStep::Verb::unlock: return unlock(worker, turn);
      default: return call_once(worker, turn);
    }
  }

  Result<StepOutcome> call_once(Worker& worker, Turn& turn) {
    const ClientStep& step = turn.step;
    const zookeeper::Request request{.operation = operation_of(step)};
    const std::optional<std::size_t> operation = history_.invoke(step, request);
    worker.session().count_as(operation);
    turn.may_have_effect = is_logged(request.code()) && step.verb != ClientStep::Verb::sync;
    // If the read is sent alone on a later connection, the reconnection has gone through the log.
    if (step.sync)
      worker.client().submit({.operation = {.code = OpCode::sync, .path = step.path}},
                             [](const Response&) {});
    const Response response = worker.client().call(request);

    const bool is_lost = response.error == ErrorCode::connection_loss;
    if (is_lost && turn.may_have_effect)
      return StepOutcome{.kind = StepOutcome::Kind::unknown, .error = to_string(response.error)};
    if (operation) history_.complete(*operation, response);
    if (response.error == ErrorCode::session_expired) {
      turn.may_have_effect = false;
      return Error(Errc::closed);
    }
    has_response_ = has_response_ || !is_lost;
    return outcome_of_response(response);
  }

  // A session that turns out to have expired has ended too.
  Result<StepOutcome> close_session(Worker& worker, Turn& turn) {
    turn.may_have_effect = true;
    lanes_[worker.name()].locks.clear();
    const Result<Response> closed = worker.retry({.code = OpCode::close});
    if (!closed && closed.error() != Errc::closed) return closed.error();
    has_response_ = true;
    end(turn, {});
    return Error(Errc::closed);
  }

  Result<StepOutcome> lock(Worker& worker, Turn& turn) {
    const ClientStep& step = turn.step;
    const Time deadline = after(worker.env().clock.now(), step.wait.value_or(step.timeout / 2));
    history_.leave_out(step.path);
    turn.may_have_effect = true;
    const Response created = TRY(worker.retry(creation(step.path)));
    has_response_ = true;
    if (created.error != ErrorCode::ok && created.error != ErrorCode::node_exists)
      return failed_with(to_string(created.error));

    // A step that fails has no effect, so it keeps the place that an unknown one has left.
    const bool was_in_queue = TRY(place_in_queue(worker, step.path)).has_value();
    const Result<Hold> hold = acquire(worker, step.path, deadline);
    if (!hold && hold.error() == Errc::timed_out) {
      const std::optional<std::string> own = TRY(place_in_queue(worker, step.path));
      if (own && !was_in_queue) TRY(worker.retry({.code = OpCode::remove, .path = *own}));
      return failed_with("the lock was not free");
    }
    TRY(hold);

    lanes_[worker.name()].locks.insert(step.path);
    use_resource(worker, step.path, *hold);
    StepOutcome outcome;
    outcome.value.entries = {{"path", node_of(hold->path)}, {"token", node_of(hold->token)}};
    return outcome;
  }

  // Each holder writes once to a resource with fencing, so that the rules of locks apply.
  void use_resource(Worker& worker, const std::string& lock, const Hold& hold) {
    const bool is_accepted = hold.token >= highest_tokens_[lock];
    const std::uint32_t operation = worker.session().add_operation(
        "a write to the resource with token " + zookeeper::hex(hold.token), hold.path,
        is_accepted ? checkers::Outcome::ok : checkers::Outcome::fail);
    if (!is_accepted) return;
    highest_tokens_[lock] = hold.token;
    state_.history.guarded_writes.push_back(
        {worker.name(), hold.path, hold.acquired, operation, state_.now()});
  }

  Result<StepOutcome> unlock(Worker& worker, Turn& turn) {
    const std::optional<std::string> own = TRY(place_in_queue(worker, turn.step.path));
    if (turn.has_ended()) return Error(Errc::cancelled);
    has_response_ = true;
    lanes_[worker.name()].locks.erase(turn.step.path);
    if (!own) return failed_with("the session neither holds nor awaits the lock");
    turn.may_have_effect = true;
    TRY(worker.retry({.code = OpCode::remove, .path = *own}));
    return StepOutcome{};
  }

  std::map<std::string, Lane> lanes_;  // By client.
  ZnodeHistory history_{state_.run};
  std::map<std::string, zookeeper::Zxid> highest_tokens_;  // By lock.
  bool has_response_ = false;
};

}  // namespace

// A step states versions, which count from 0.
constinit const WorkloadType steps_type{.make = make_workload<StepsWorkload>,
                                        .expects_first_values = true};

}  // namespace faultline::harness::zk
