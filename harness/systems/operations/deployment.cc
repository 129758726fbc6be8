#include "harness/systems/operations/deployment.h"

#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {
namespace {

constexpr Duration address_check_pause = 50ms;

std::unique_ptr<Service> service_of(Run& run, ErasureMonitor& erasures) {
  return operations_spec_of(run.scenario).service == ServiceKind::broker
             ? broker_service(run, erasures)
             : zookeeper_service(run, erasures);
}

class OperatorDeployment final : public Deployment {
 public:
  explicit OperatorDeployment(Run& run)
      : run_(run),
        erasures_(run),
        service_(service_of(run, erasures_)),
        ledger_(run),
        operator_(run, *service_, ledger_, erasures_) {
    run.add_node(operator_node, [this](Env& env) {
      if (!is_done_) static_cast<void>(operator_.run(env));
      is_done_ = true;
    });
    run.add_node(client_node, [this](Env& env) { static_cast<void>(run_client(env)); });
    if (run.events.has_listener())
      run.world.on_event([this](const sim::TraceEvent& traced) { add_log_line(traced); });
  }

  // The steps decide how long a run takes, and not the scenario's duration.
  void stop_workload() override {
    run_.wait_until([this] { return is_done_; }, no_deadline);
    for (const char* node : {operator_node, client_node})
      run_.world.kill(run_.world.node_named(node));
  }

  void on_tick() override {
    if (!is_done_ && !ledger_.check_service()) is_done_ = true;
  }

  void check() override {
    run_.result.metrics.push_back({"steps", "steps of the operator", operator_.steps_taken()});
    for (const auto& [mistake, count] : operator_.mistakes_made())
      run_.result.ordered.push_back({std::string(name_of(mistake)), count});
    for (const auto& [procedure, count] : operator_.container_faults())
      run_.result.ordered.push_back({std::string(name_of(procedure)), count});
    ledger_.conclude();
  }

  std::vector<reports::Row> status() const override {
    return {{operator_node, operator_.activity()}};
  }

 private:
  /// Writes to all targets. The client is restarted whenever the operator changes its addresses.
  Result<> run_client(Env& env) {
    while (!is_done_) {
      const std::vector<Endpoint> servers = operator_.client_addresses();
      const std::vector<std::string> targets = service_->targets();
      TaskGroup writers(env.tasks);
      for (const std::string& target : targets) {
        if (servers.empty()) break;
        writers.spawn("writer",
                      [&] { static_cast<void>(service_->write(env, servers, target, ledger_)); });
      }
      while (operator_.client_addresses() == servers)
        TRY(sleep_until(after(env.clock.now(), address_check_pause)));
    }
    return {};
  }

  /// Adds what an operator would find in the servers' logs to the report.
  void add_log_line(const sim::TraceEvent& traced) const {
    if (traced.point == nullptr || traced.point->level < TraceLevel::notice) return;
    Weight weight = Weight::detail;
    if (traced.point->level == TraceLevel::warning) weight = Weight::routine;
    if (traced.point->level == TraceLevel::error) weight = Weight::alarming;
    const std::string name(traced.point->name);
    run_.events.add({.kind = name,
                     .node = run_.world.name_of(traced.node),
                     .text = "logged " + name + " " + sim::format_fields(traced.fields),
                     .weight = weight});
  }

  Run& run_;
  ErasureMonitor erasures_;
  const std::unique_ptr<Service> service_;
  Ledger ledger_;
  Operator operator_;
  bool is_done_ = false;
};

}  // namespace

std::unique_ptr<Deployment> deploy_operator(Run& run) {
  return std::make_unique<OperatorDeployment>(run);
}

}  // namespace faultline::harness::operations
