// The workload of the [[producer]] tables. clients/producer_load.h is the program of their nodes.
#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/kafka/clients/producer_load.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/stepped_clients.h"
#include "harness/systems/kafka/workloads/needed_requests.h"
#include "harness/systems/kafka/workloads/recent_work.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class ProducersWorkload final : public Workload {
 public:
  explicit ProducersWorkload(ScenarioClients& clients) : Workload(clients) {
    for (const Producer& table : state_.spec.producers)
      clients.add_members(table, lives_, run_producer);
  }

  void name_requests(NeededRequests& needed) const override {
    using enum protocol::ApiKey;
    for (const Producer& producer : state_.spec.producers) {
      if (is_idempotent(producer))
        needed.add("the idempotent producer " + producer.name, {init_producer_id});
      if (producer.transactional)
        needed.add("the transactional producer " + producer.name, {find_coordinator, end_txn});
    }
  }

  // A producer with a number of sends may have made all of them.
  bool has_recovered(const RecentWork& work) const override {
    return work.has_written() || !std::ranges::contains(state_.spec.producers, 0, &Producer::sends);
  }

  void promise(checkers::LogPromises& promises) const override {
    promises.produce_p99 = state_.spec.checks.produce_p99;
    promises.write_bound = state_.spec.liveness.write_stall;
    // A producer sends a partition's batches one after the other, so that records of a key keep
    // their order whatever happens.
    promises.key_order = std::ranges::any_of(
        state_.spec.producers, [](const Producer& producer) { return producer.keys > 0; });
    if (promises.key_order) promises.unfenced_processes = state_.processes.unfenced();
  }

  void check(OmissionList& omissions) override {
    std::map<std::string, Sends> sends = sends_by_node();
    for (const Producer& producer : omissions.stated().producers) {
      const bool was_off = OmissionList::is_off(producer, state_.spec.producers);
      for (std::int64_t i = 0; i < producer.count; ++i) {
        const std::string node = ScenarioClients::node_name(producer.name, i);
        if (!sends[node].has_succeeded && !follows_steps(state_.scenario, node))
          omissions.add_client(OmissionList::Kind::idle_client,
                               "producer " + node + " wrote no record", sends[node].last_error,
                               was_off);
      }
    }
  }

  std::vector<Minimum> minimums() const override {
    std::uint64_t transactions = 0;
    for (const auto& [node, life] : lives_) transactions += life.transactions;
    return {{transactions_minimum, transactions, state_.spec.checks.min_transactions}};
  }

 private:
  struct Sends {
    bool has_succeeded = false;
    std::string last_error;
  };

  std::map<std::string, Sends> sends_by_node() const {
    const checkers::LogHistory& history = state_.run.result.history;
    std::set<std::int32_t> succeeded;
    std::map<std::int32_t, std::uint32_t> errors;
    for (const checkers::LogOperation& send : history.operations) {
      if (history.sent_by(send).empty()) continue;
      if (send.told() == checkers::Outcome::ok) succeeded.insert(send.process);
      if (send.error != 0) errors[send.process] = send.error;
    }

    std::map<std::string, Sends> sends;
    for (const auto& [node, life] : lives_) sends[node].last_error = life.last_error;
    for (const auto& [process, node] : history.names.processes) {
      Sends& of_node = sends[node];
      of_node.has_succeeded |= succeeded.contains(process);
      if (errors.contains(process)) of_node.last_error = history.errors[errors.at(process)];
    }
    return sends;
  }

  std::map<std::string, MemberLife> lives_;
};

}  // namespace

std::unique_ptr<Workload> make_producers_workload(ScenarioClients& clients) {
  return std::make_unique<ProducersWorkload>(clients);
}

}  // namespace faultline::harness
