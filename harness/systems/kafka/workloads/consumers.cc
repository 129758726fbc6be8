// The workload of the [[consumer]] tables. clients/consumer_load.h is the program of their nodes.
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/systems/kafka/clients/consumer_load.h"
#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class ConsumersWorkload final : public Workload {
 public:
  explicit ConsumersWorkload(ScenarioClients& clients) : Workload(clients) {
    for (const Consumer& table : state_.spec.consumers) {
      for (std::int64_t i = 0; i < table.count; ++i) {
        auto& entry = *starts_.emplace(ScenarioClients::node_name(table.name, i), 0).first;
        StepInbox* const steps = clients.add_inbox(entry.first);
        clients.add_client(entry.first, [this, &table, &entry, steps](Env& env) {
          run_consumer(env, state_, table, entry.first, entry.second, steps);
        });
      }
    }
  }

  void check(OmissionList& omissions) override {
    for (const Consumer& table : omissions.stated().consumers) {
      const bool was_off = OmissionList::is_off(table, state_.spec.consumers);
      for (std::int64_t i = 0; i < table.count; ++i)
        omissions.add_if_idle("consumer", ScenarioClients::node_name(table.name, i), "", was_off);
    }
  }

 private:
  std::map<std::string, std::uint64_t> starts_;  // By node.
};

}  // namespace

std::unique_ptr<Workload> make_consumers_workload(ScenarioClients& clients) {
  return std::make_unique<ConsumersWorkload>(clients);
}

}  // namespace faultline::harness
