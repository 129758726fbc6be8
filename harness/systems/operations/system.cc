#include "harness/systems/operations/system.h"

#include "broker/catalog/bugs.h"
#include "broker/client/admin/visibility_rule.h"
#include "checkers/rule_needs.h"
#include "harness/faults/words.h"
#include "harness/systems/operations/built_in_scenarios.h"
#include "harness/systems/operations/deployment.h"
#include "harness/systems/operations/founding_monitor.h"
#include "harness/systems/operations/operator.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "runtime/name_cache.h"
#include "zookeeper/catalog/bugs.h"

namespace faultline::harness {
namespace operations {
namespace {

Catalog operations_catalog() {
  Catalog catalog{
      .name = "operations",
      .bugs = {bugs::of_quorum_operations.begin(), bugs::of_quorum_operations.end()},
      .probes = {probes::of_quorum_operations.begin(), probes::of_quorum_operations.end()},
      .rules = {{voters_changed_by_one_file, checkers::Severity::safety, "operator",
                 "the settings file of one node does not change who votes",
                 "docs/guides/servers/zookeeper.md"},
                {second_founding, checkers::Severity::safety, "quorum",
                 "containers found a cluster only if no voter has the data of another",
                 "docs/guides/servers/containers.md"},
                {copy_took_part, checkers::Severity::safety, "quorum",
                 "a copy of a volume runs neither beside its original nor after it has run on",
                 "docs/guides/servers/containers.md"}},
      .scenario_folder = "procedures/",
      .scenarios = {built_in_scenarios().begin(), built_in_scenarios().end()},
      .program = "faultline"};
  catalog.bugs.insert(catalog.bugs.end(),
                      {&bugs::late_lookup_discarded, &bugs::leaders_file_decides,
                       &bugs::ready_before_voting, &bugs::listing_taken_for_all});
  catalog.bugs.insert(catalog.bugs.end(), bugs::of_broker_operations.begin(),
                      bugs::of_broker_operations.end());
  return catalog;
}

class OperationsSystem final : public System, public Hosting, public Shrinking, public Hunting {
 public:
  OperationsSystem() : System(operations_catalog()) {}

  Spec default_spec() const override { return Spec(OperationsSpec()); }
  std::optional<bool> applies_rule(const Scenario&, const checkers::Rule& rule) const override {
    using enum checkers::RuleNeed;
    const checkers::RuleNeed need = checkers::need_of(rule);
    return need == nothing || need == quorum_state || need == broker_state ||
           rule.anomaly == checkers::anomaly::lost_write ||
           rule.anomaly == checkers::anomaly::garbage_read;
  }
  std::unique_ptr<Deployment> deploy(Run& run) const override { return deploy_operator(run); }
  void sample(SampledScenario& sampled) const override { sample_spec(sampled); }
  void add_usual_faults(Scenario&) const override {}

  // The machines that the steps add are not part of the topology, because no fault names them.
  Topology topology(const Scenario& scenario) const override {
    Topology topology{.servers = {}, .clients = {operator_node, client_node}};
    for (std::int64_t i = 1; i <= Operator::first_machines(operations_spec_of(scenario).cluster);
         ++i)
      topology.servers.push_back(Machine::name_of(static_cast<std::size_t>(i)));
    return topology;
  }

  void check(const Scenario& scenario, Problems& problems) const override {
    if (!problems.all_was_read()) return;
    check_spec(operations_spec_of(scenario), problems);
    if (!scenario.faults.empty() || !scenario.chaos.families.empty())
      problems.add(scenario.faults.empty() ? "chaos" : "fault",
                   "this system takes no faults; give a [[step]] a mistake instead");
  }

  Result<std::vector<std::string>> fit_to_real_servers(Scenario&) const override {
    return Error(Errc::unsupported, "an operator's procedures run only in the simulator");
  }

  std::vector<Division> divisions() const override {
    return {{"steps",
             [](const Scenario& scenario) { return operations_spec_of(scenario).steps.size(); },
             [](Scenario scenario, const std::vector<bool>& out) {
               erase_marked(scenario.spec.as<OperationsSpec>().steps, out);
               return scenario;
             }}};
  }

  std::vector<std::string> needs(const Scenario& sampled) const override {
    std::vector<std::string> steps;
    for (const Step& step : operations_spec_of(sampled).steps)
      steps.push_back("the step: " + to_string(step));
    return steps;
  }
};

}  // namespace
}  // namespace operations

const System& operations_system() {
  static const operations::OperationsSystem system;
  return system;
}

}  // namespace faultline::harness
