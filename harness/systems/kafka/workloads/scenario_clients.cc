#include "harness/systems/kafka/workloads/scenario_clients.h"

#include <algorithm>

#include "harness/systems/kafka/clients/consumer_load.h"
#include "harness/systems/kafka/clients/group_load.h"
#include "harness/systems/kafka/clients/pipeline_load.h"
#include "harness/systems/kafka/clients/producer_load.h"
#include "harness/systems/kafka/linearizability.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/action_load.h"
#include "harness/systems/kafka/workloads/admin_load.h"

namespace faultline::harness {
namespace {

constexpr Duration start_time = 20ms;

/// Returns whether any client received an acknowledgement, sent a record with acks=0, or read a
/// record.
bool achieved_anything(const checkers::LogHistory& history) {
  return std::ranges::any_of(history.operations, [](const checkers::LogOperation& operation) {
    const bool moves_records = operation.kind == checkers::OperationKind::send ||
                               operation.kind == checkers::OperationKind::txn ||
                               operation.kind == checkers::OperationKind::poll;
    return moves_records && operation.told() == checkers::Outcome::ok && operation.record_count > 0;
  });
}

}  // namespace

template <class MakeProgram>
void ScenarioClients::add_group(const std::string& name, std::int64_t count,
                                MakeProgram make_program) {
  for (std::int64_t i = 0; i < count; ++i) {
    Client& client = clients_.emplace_back(Client{name + "-" + std::to_string(i)});
    client.node = run_.add_node(client.name, make_program(client));
  }
}

template <class Kind, class State>
void ScenarioClients::add_members(const Kind& spec,
                                  void (*program)(Env&, State&, const Kind&, MemberLife&)) {
  std::int64_t index = 0;
  add_group(spec.name, spec.count, [&](Client& client) {
    MemberLife& life = state_.groups.members[client.name];
    life.node = client.name;
    life.index = index++;
    life.sender = senders_++;
    return [this, &spec, &life, program](Env& env) { program(env, state_, spec, life); };
  });
}

ScenarioClients::ScenarioClients(RunState& state) : state_(state), run_(state.run) {
  for (const Producer& spec : state.spec.producers) add_members(spec, run_producer);
  for (const Consumer& spec : state.spec.consumers) {
    add_group(spec.name, spec.count, [this, &spec](Client& client) {
      return [this, &spec, &client](Env& env) {
        run_consumer(env, state_, spec, client.name, client.count);
      };
    });
  }
  for (const Admin& spec : state.spec.admins) {
    add_group(spec.name, spec.count, [this, &spec](Client& client) {
      return [this, &spec, &client](Env& env) {
        run_admin(env, state_, spec, client.name, client.count);
      };
    });
  }
  for (const Group& spec : state.spec.groups) add_members(spec, run_group_member);
  for (const Pipeline& spec : state.spec.pipelines) add_members(spec, run_pipeline_member);
  if (!state.spec.actions.empty()) {
    operator_ =
        run_.add_node(std::string(operator_name), [this](Env& env) { run_actions(env, state_); });
    clients_.push_back({std::string(operator_name), operator_});
  }
  first_share_member_ = clients_.size();
  for (const ShareGroup& spec : state.spec.share_groups) add_members(spec, run_share_member);
  if (!state.spec.share_groups.empty()) {
    add_share_groups(state);
    share_observer_ = run_.add_node(std::string(share_observer_name),
                                    [this](Env& env) { run_share_observer(env, state_); });
  }

  setup_ = run_.add_node("setup", [this](Env& env) { run_setup(env, state_, set_up_); });
  reader_ = run_.add_node("final-reader", [this, number = senders_++](Env& env) {
    run_final_reads(env, state_, "final-reader", number, state_.partitions_of({}), reads_);
  });
  // It is not in the topology, so no fault cuts it off from a broker.
  if (checks_linearizability(run_.scenario)) {
    end_reader_node_ = run_.add_node(std::string(end_reader_name), [this](Env& env) {
      end_reader_.run(env, end_reader_options(state_));
    });
  }
}

void ScenarioClients::start() {
  if (operator_ != sim::no_node) run_.world.restart(operator_, Duration{});
  if (end_reader_node_ != sim::no_node) run_.world.restart(end_reader_node_, Duration{});
  if (share_observer_ != sim::no_node) run_.world.restart(share_observer_, Duration{});
}

bool ScenarioClients::create_topics() {
  run_.world.restart(setup_, Duration{});
  const Duration registration = state_.traits.registration_time.value_or(0s);
  // Each topic has the whole bound, because they are made one after the other.
  const Duration bound = registration + catch_up_bound(run_.scenario);
  set_up_.stepped_at = state_.now();
  const auto has_ended = [&] {
    return set_up_.done || !state_.set_up_refusal.empty() ||
           state_.now() >= after(set_up_.stepped_at, bound);
  };
  run_.wait_until(has_ended, no_deadline);
  return set_up_.done;
}

void ScenarioClients::create_topics_again(Duration delay) {
  run_.world.kill(setup_);
  run_.world.restart(setup_, delay);
}

void ScenarioClients::note_end_of_workload() {
  have_achieved_ = achieved_anything(state_.recorder.history());
}

bool ScenarioClients::have_worked_since(Time since) const {
  const checkers::LogHistory& history = state_.recorder.history();
  bool has_written = std::ranges::none_of(state_.spec.producers,
                                          [](const Producer& one) { return one.sends == 0; });
  std::set<std::string_view> committed;
  for (auto one = history.operations.rbegin();
       one != history.operations.rend() && one->invoked >= since; ++one) {
    if (one->told() != checkers::Outcome::ok) continue;
    has_written = has_written || !history.sent_by(*one).empty();
    if (one->kind == checkers::OperationKind::commit)
      committed.insert(history.groups[history.details_of(*one).group]);
  }
  return has_written &&
         committed.size() == state_.spec.groups.size() + state_.spec.pipelines.size();
}

LivenessFailure ScenarioClients::refused_writes(Time since, Time overdue) const {
  const checkers::LogHistory& history = state_.recorder.history();
  LivenessFailure refused;
  for (const checkers::LogOperation& one : history.operations) {
    if (one.invoked < since || history.sent_by(one).empty()) continue;
    if (one.told() == checkers::Outcome::ok) return {};
    const bool is_open = one.completion_index == checkers::no_event;
    if (!is_open && one.completed >= overdue && one.error != 0)
      refused = {"writes",
                 "no write had succeeded; the last error was: " + history.errors[one.error]};
    if (is_open && one.invoked < overdue && refused.empty())
      refused = {"writes", "no write had succeeded, and one was still waiting for its response"};
  }
  return refused;
}

void ScenarioClients::stop() {
  state_.stopping = true;
  stopped_at_ = state_.now();
  demand_progress_of_groups(state_);
}

bool ScenarioClients::have_ended(std::size_t clients) const {
  for (std::size_t i = 0; i < clients; ++i) {
    if (run_.world.is_running(clients_[i].node)) return false;
  }
  return true;
}

// This follows the final reads, because only then no record and no transaction is on its way.
bool ScenarioClients::drain_share_groups() {
  if (share_observer_ == sim::no_node) return true;
  state_.groups.are_shares_draining = true;
  Duration longest{};
  for (const ShareGroup& spec : state_.spec.share_groups)
    longest = std::max(longest, drain_timeout(state_, spec));

  // A backlog may take any time, as long as a group's start offsets rise.
  const Duration bound = longest + catch_up_bound(run_.scenario);
  Time advanced_at = state_.now();
  const auto is_over = [&] {
    for (const auto& [name, ledger] : state_.groups.shares)
      advanced_at = std::max(advanced_at, ledger.advanced_at);
    return have_ended(clients_.size()) || state_.now() >= after(advanced_at, bound);
  };
  run_.wait_until(is_over, no_deadline);
  return have_ended(clients_.size());
}

std::optional<Time> ScenarioClients::finish(Time deadline) {
  // Clients that were down now start, see that the workload is over, and exit.
  run_.world.run_for(start_time);
  const auto extended = [&] { return after(deadline, state_.groups.catching_up_time); };
  run_.wait_until([&] { return have_ended(first_share_member_) || state_.now() >= extended(); },
                  no_deadline);
  have_finished_ = have_ended(first_share_member_);
  if (!have_finished_) return std::nullopt;

  run_.events.add_phase(
      "phase.prove",
      "the clients have finished: each partition must take a write and be read to its end");
  run_.world.restart(reader_, Duration{});
  if (!await_final_reads(run_, reads_, extended())) return std::nullopt;
  const Time next = deadline_after_reads(state_, reads_, extended());
  return drain_share_groups() ? std::optional(next) : std::nullopt;
}

}  // namespace faultline::harness
