#include "harness/systems/zookeeper/program_servers.h"

#include <algorithm>

#include "harness/programs/server_programs.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/zookeeper/workloads.h"

namespace faultline::harness::zk {
namespace {

class ProgramEnsemble final : public Deployment {
 public:
  explicit ProgramEnsemble(Run& run) : state_(run), servers_(run) {
    servers_.add(state_.spec.ensemble.program, {{{"peers", run.topology.servers}}});
    for (const ClientSpec& client : state_.spec.clients)
      run.add_node(client.name, [this, &client](Env& env) { run_workload(env, state_, client); });
  }

  bool set_up() override { return servers_.await_ready(); }

  void settle() override {
    Run& run = state_.run;
    if (!servers_.await_ready()) return;
    const auto has_made_step = [this, healed = state_.now()](const ClientSpec& client) {
      return state_.step_done_at[client.name] > healed;
    };
    const Duration bound = run.scenario.liveness_bound;
    if (run.wait_until([&] { return std::ranges::all_of(state_.spec.clients, has_made_step); },
                       after(run.world.now(), bound)))
      return;
    run.report({.anomaly = std::string(checkers::anomaly::no_progress),
                .sentence = format_duration(bound) + " after the servers had recovered, " +
                            std::ranges::find_if_not(state_.spec.clients, has_made_step)->name +
                            " has not made a step"});
  }

  void check() override {
    servers_.check();
    if (state_.run.result.operations.empty()) return;
    if (has(Workload::registers)) state_.registers.check();
    if (has(Workload::multi)) state_.multis.check();
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    servers_.on_fault(fault, node);
  }
  std::vector<reports::Row> status() const override { return servers_.status(); }

 private:
  bool has(Workload workload) const {
    return std::ranges::count(state_.spec.clients, workload, &ClientSpec::workload) > 0;
  }

  RunState state_;
  ServerPrograms servers_;
};

}  // namespace

void check_program_servers(const Scenario& scenario, Problems& problems) {
  if (!has_program_servers(scenario)) return;
  const ZooKeeperSpec& spec = spec_of(scenario);
  check_program(spec.ensemble.program, true, {{{"peers", {server_name(1)}}}}, "ensemble.program",
                problems);
  const auto refuse = [&](bool is_used, const std::string& path) {
    if (is_used)
      problems.add(path,
                   "this setting needs Faultline's own server, but the servers are a program");
  };
  refuse(spec.ensemble.observers.high > 0, "ensemble.observers");
  refuse(spec.spare_last_copy, "disk.spare_last_copy");
  refuse(!scenario.bugs.empty(), "bugs");
  for (std::size_t i = 0; i < spec.clients.size(); ++i) {
    if (spec.clients[i].workload != Workload::registers &&
        spec.clients[i].workload != Workload::multi)
      problems.add(item_path("client", i) + ".workload",
                   "with servers that are a program, only register and multi are checked");
  }
}

std::unique_ptr<Deployment> deploy_program_servers(Run& run) {
  return std::make_unique<ProgramEnsemble>(run);
}

}  // namespace faultline::harness::zk
