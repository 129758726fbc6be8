#include "harness/systems/kafka/steps/stepped_clients.h"

#include <algorithm>

namespace faultline::harness {

bool is_run_by_steps(const Scenario& scenario) { return !scenario.steps.empty(); }

std::vector<StepClient> step_clients(const Scenario& scenario) {
  std::vector<StepClient> clients;
  const auto add = [&]<class Table>(const std::vector<Table>& tables,
                                    const Table* StepClient::* kind) {
    for (const Table& table : tables) {
      for (std::int64_t i = 0; i < table.count; ++i) {
        StepClient client{table.name + "-" + std::to_string(i), table.name, table.count,
                          table.every != Table().every};
        client.*kind = &table;
        if (client.producer != nullptr && client.producer->rate > 0) client.has_own_rate = true;
        clients.push_back(std::move(client));
      }
    }
  };

  const KafkaSpec& spec = spec_of(scenario);
  add(spec.producers, &StepClient::producer);
  add(spec.consumers, &StepClient::consumer);
  add(spec.groups, &StepClient::group);
  add(spec.share_groups, &StepClient::share_group);
  return clients;
}

std::optional<StepClient> find_step_client(const Scenario& scenario, std::string_view name) {
  const std::vector<StepClient> clients = step_clients(scenario);
  auto found = std::ranges::find(clients, name, &StepClient::node);
  if (found == clients.end())
    found = std::ranges::find_if(
        clients, [&](const StepClient& one) { return one.table == name && one.count == 1; });
  return found == clients.end() ? std::nullopt : std::optional(*found);
}

bool follows_steps(const Scenario& scenario, std::string_view name) {
  if (!is_run_by_steps(scenario)) return false;
  return name == step_reader_name ||
         std::ranges::any_of(step_clients(scenario), [&](const StepClient& one) {
           return !one.has_own_rate && (one.node == name || one.table == name);
         });
}

}  // namespace faultline::harness
