#include "harness/systems/zookeeper/workloads/workloads.h"

#include <algorithm>
#include <array>

namespace faultline::harness::zk {

const WorkloadType& type_of(WorkloadKind kind) {
#define FAULTLINE_ADDRESS_OF_TYPE(kind, word) &kind##_type,
  static constexpr std::array types{FAULTLINE_ZOOKEEPER_WORKLOADS(FAULTLINE_ADDRESS_OF_TYPE)};
#undef FAULTLINE_ADDRESS_OF_TYPE
  return *types.at(static_cast<std::size_t>(kind));
}

bool any_workload(const ZooKeeperSpec& spec, bool WorkloadType::* property) {
  return std::ranges::any_of(
      spec.clients, [&](const ClientSpec& client) { return type_of(client.workload).*property; });
}

Workloads::Workloads(RunState& state) : state_(state) {
  for (const ClientSpec& client : state.spec.clients) {
    std::unique_ptr<Workload>& workload = workloads_[client.workload];
    if (workload == nullptr) workload = type_of(client.workload).make(state);
  }
}

void Workloads::run(Env& env, const ClientSpec& client) {
  Workload& workload = *workloads_.at(client.workload);
  RandomStream random = env.random.stream("workload");
  while (Worker(env, state_, workload, client, random).run().error() != Errc::cancelled) {
  }
}

StepPerformer* Workloads::performer() const {
  for (const auto& [kind, workload] : workloads_) {
    if (StepPerformer* const found = workload->performer()) return found;
  }
  return nullptr;
}

NodeNames Workloads::resolve(std::string_view role) const {
  for (const auto& [kind, workload] : workloads_) {
    if (NodeNames found = workload->resolve(role); !found.empty()) return found;
  }
  return {};
}

void Workloads::add_status(std::vector<reports::Row>& rows) const {
  for (const auto& [kind, workload] : workloads_) workload->add_status(rows);
}

std::string Workloads::stuck_client(Time since) const {
  for (const ClientSpec& client : state_.spec.clients) {
    if (!workloads_.at(client.workload)->must_finish_steps()) continue;
    const auto done_at = state_.step_done_at.find(client.name);
    if (done_at == state_.step_done_at.end() || done_at->second <= since)
      return client.name + " has not made a step";
  }
  return {};
}

Duration Workloads::all_turns() const {
  Duration turns{};
  for (const ClientSpec& client : state_.spec.clients)
    turns += workloads_.at(client.workload)->longest_turn(client);
  return turns;
}

std::string Workloads::false_belief() const {
  for (const auto& [kind, workload] : workloads_) {
    if (std::string belief = workload->false_belief(); !belief.empty()) return belief;
  }
  return {};
}

void Workloads::add_metrics(RunResult& result) const {
  for (const auto& [kind, workload] : workloads_) workload->add_metrics(result);
}

void Workloads::check() {
  for (const auto& [kind, workload] : workloads_) workload->check();
}

}  // namespace faultline::harness::zk
