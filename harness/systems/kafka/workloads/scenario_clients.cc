#include "harness/systems/kafka/workloads/scenario_clients.h"

#include <algorithm>
#include <utility>

#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/needed_requests.h"
#include "harness/systems/kafka/workloads/workload_list.h"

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

/// Returns whether rules apply to anything else that steps have done: to the records of a
/// transaction that did not commit, or to the partitions and offsets of a member.
bool has_checkable_steps(const RunState& state) {
  const checkers::LogHistory& history = state.recorder.history();
  const auto is_of_member = [&](const checkers::LogOperation& operation) {
    return (operation.kind == checkers::OperationKind::rebalance ||
            operation.kind == checkers::OperationKind::commit) &&
           operation.outcome == checkers::Outcome::ok && operation.record_count > 0 &&
           history.names.processes.at(operation.process) != operator_name;
  };
  return std::ranges::any_of(state.acknowledged,
                             [](const auto& one) { return !one.second.empty(); }) ||
         std::ranges::any_of(history.operations, is_of_member);
}

}  // namespace

Workload::Workload(ScenarioClients& clients) : clients_(clients), state_(clients.state()) {}

ScenarioClients::ScenarioClients(RunState& state) : state_(state) {
#define FAULTLINE_MAKE_WORKLOAD(name) workloads_.push_back(make_##name##_workload(*this));
  FAULTLINE_WORKLOADS(FAULTLINE_MAKE_WORKLOAD)
#undef FAULTLINE_MAKE_WORKLOAD

  for (const bool is_late : {false, true}) {
    for (const auto& workload : workloads_) {
      if (workload->outlasts_final_reads() == is_late)
        in_order_of_finish_.push_back(workload.get());
    }
  }
}

sim::NodeId ScenarioClients::add_client(const std::string& name, sim::Program program) {
  return clients_.emplace_back(state_.run.add_node(name, std::move(program)));
}

sim::NodeId ScenarioClients::add_member(const std::string& name, sim::Program program) {
  MemberNode& member = members_[name];
  return member.id = state_.run.add_node(
             name, [this, name, &member, program = std::move(program)](Env& env) {
               for (;;) {
                 program(env);
                 if (!state_.is_closing(name)) return;
                 ++member.exits;
                 set_closing(name, false);
                 // The final reads would take a member that is down for one that has caught up.
                 if (!state_.stopping)
                   return state_.world.restart(member.id, member.restart.delay(state_.run));
               }
             });
}

bool ScenarioClients::stop_member(const std::string& node, Duration restart_after) {
  const auto member = members_.find(node);
  if (member == members_.end() || !state_.world.is_running(member->second.id)) return false;
  member->second.restart = {state_.run, restart_after};
  set_closing(node, true);
  return true;
}

void ScenarioClients::set_closing(const std::string& node, bool is_closing) {
  Event& request = state_.close_requests[node];
  is_closing ? request.set() : request.reset();
  if (inboxes_.contains(node)) inbox(node).set_withheld(is_closing);
}

bool ScenarioClients::add_broker(const std::string& broker) {
  if (state_.absent_brokers.erase(broker) == 0) return false;
  state_.world.restart(state_.world.node_named(broker), Duration{});
  return true;
}

void ScenarioClients::before_growth(const std::string& topic, std::int32_t total) {
  std::int32_t& asked =
      asked_partitions_.try_emplace(topic, state_.topics[topic].first_partitions).first->second;
  for (; asked < total; ++asked) {
    for (const auto& workload : workloads_) workload->before_new_partition({topic, asked});
  }
}

StepInbox* ScenarioClients::add_inbox(const std::string& node) {
  return follows_steps(state_.scenario, node) ? &inboxes_[node] : nullptr;
}

std::string ScenarioClients::node_name(const std::string& table, std::int64_t index) {
  return table + "-" + std::to_string(index);
}

bool ScenarioClients::have_ended() const {
  return std::ranges::none_of(clients_,
                              [this](sim::NodeId node) { return state_.world.is_running(node); });
}

bool ScenarioClients::set_up() { return std::ranges::all_of(workloads_, &Workload::await_set_up); }

std::string ScenarioClients::unlisted_request() const {
  using enum protocol::ApiKey;
  NeededRequests needed(state_);
  needed.add("every scenario", {produce, fetch, list_offsets});
  for (const auto& workload : workloads_) workload->name_requests(needed);
  return needed.refusal();
}

void ScenarioClients::create_topics_again(Duration delay) {
  for (const auto& workload : workloads_) workload->on_lost_cluster(delay);
}

void ScenarioClients::start() {
  for (Workload* const workload : in_order_of_finish_) workload->start();
}

void ScenarioClients::before_end(const std::string& node) {
  for (const auto& workload : workloads_) workload->before_end(node);
  if (state_.is_closing(node)) set_closing(node, false);
  if (inboxes_.contains(node)) inbox(node).cut_short("the process of " + node + " has ended");
}

void ScenarioClients::note_end_of_workload() {
  have_achieved_ = achieved_anything(state_.recorder.history()) ||
                   (is_run_by_steps(state_.scenario) && has_checkable_steps(state_));
}

void ScenarioClients::stop() {
  state_.stopping = true;
  stopped_at_ = state_.now();
  // The final checks are made on the whole cluster.
  for (const std::string& broker : std::set(state_.absent_brokers)) add_broker(broker);
  for (const auto& workload : workloads_) workload->stop();
  for (auto& [node, inbox] : inboxes_) inbox.close();
}

std::optional<Time> ScenarioClients::finish(Time deadline) {
  // Clients that were down now start, see that the workload is over, and exit.
  state_.world.run_for(start_time);
  const auto extended = [&] { return after(deadline, state_.groups.catching_up_time()); };
  state_.run.wait_until([&] { return have_ended() || state_.now() >= extended(); }, no_deadline);
  have_finished_ = have_ended();
  if (!have_finished_) return std::nullopt;

  std::optional<Time> next = extended();
  for (Workload* const workload : in_order_of_finish_) {
    if (next) next = workload->finish(*next);
  }
  return next;
}

}  // namespace faultline::harness
