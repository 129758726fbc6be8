#include "harness/systems/kafka/cluster/external_brokers.h"

#include <algorithm>

#include "harness/systems/kafka/cluster/cluster_plan.h"
#include "harness/systems/kafka/cluster/leader_observer.h"
#include "harness/systems/kafka/findings.h"
#include "harness/systems/kafka/monitors/property_monitor.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {
namespace {

class ExternalBrokers final : public KafkaDeployment {
 public:
  ExternalBrokers(Run& run, std::unique_ptr<ExternalServers> servers)
      : run_(run), state_(run), retention_(state_), servers_(std::move(servers)), clients_(state_) {
    broker_on = [](sim::NodeId) { return nullptr; };
    state_.clock_lag = [this] { return servers_->clock_lag(); };
    observer_node_ =
        run.add_node(std::string(leader_observer_name), [this](Env& env) { observer_.run(env); });
  }

  bool set_up() override {
    are_ready_ = servers_->await_ready();
    if (!are_ready_ || !clients_.create_topics()) return false;
    run_.world.restart(observer_node_, Duration{});
    return is_set_up_ = run_.wait_until([this] { return observer_.knows_all_leaders(); },
                                        after(state_.now(), catch_up_bound(run_.scenario)));
  }

  void start_workload() override {
    properties_.start();
    clients_.start();
  }

  void stop_workload() override {
    clients_.note_end_of_workload();
    clients_.stop();
    // Only the report needs the leaders from now on, and a program's responses are expensive.
    if (!run_.scenario.real) run_.world.kill(observer_node_);
  }

  void settle() override {
    servers_->await_ready();
    clients_.finish(after(state_.now(), catch_up_bound(run_.scenario)));
  }

  void check() override {
    servers_->check();
    if (!are_ready_) return;
    if (is_set_up_) properties_.check();
    run_.result.observed_logs = observer_.timelines();
    collect_findings(state_, {.clients = clients_,
                              .retention = retention_,
                              .not_converged = {},
                              .core_failure = {},
                              .proof = {run_.began(), state_.now()},
                              .set_up = is_set_up_});
    if (is_set_up_) properties_.show_samples(on_samples);
  }

  void report_unexpected_errors() override { harness::report_unexpected_errors(state_); }
  void on_fault(const FaultSpec& fault, const std::string& node) override {
    servers_->on_fault(fault, node);
  }
  void on_pause(const std::string& node, bool is_paused) override {
    servers_->on_pause(node, is_paused);
    using enum checkers::ShareMemberEvent::Kind;
    note_share_member(state_, node, is_paused ? paused : resumed);
  }
  void before_end(const std::string& node) override {
    note_share_member(state_, node, checkers::ShareMemberEvent::Kind::crashed);
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = servers_->status();
    std::ranges::move(observer_.status(), std::back_inserter(rows));
    return rows;
  }

  std::string server_with_id(std::int32_t id) const override {
    const auto server = std::ranges::find(run_.topology.servers, id, server_id);
    return server == run_.topology.servers.end() ? std::string() : *server;
  }

  NodeNames resolve(std::string_view role) const override {
    NodeNames names;
    for (const std::int32_t id : observer_.ids_of(*parse_target(role)))
      names.push_back(server_with_id(id));
    std::erase(names, "");
    return names;
  }

 private:
  // These members never change.
  Run& run_;
  sim::NodeId observer_node_ = sim::no_node;
  const Hosts no_hosts_;
  // These members change, and exist only in memory.
  RunState state_;
  RetentionMonitor retention_;  // This monitor receives no events from external brokers.
  PropertyMonitor properties_{state_, no_hosts_};
  std::unique_ptr<ExternalServers> servers_;
  ScenarioClients clients_;
  LeaderObserver observer_{state_};
  bool are_ready_ = false;
  bool is_set_up_ = false;
};

}  // namespace

std::unique_ptr<KafkaDeployment> deploy_external_brokers(Run& run,
                                                         std::unique_ptr<ExternalServers> servers) {
  return std::make_unique<ExternalBrokers>(run, std::move(servers));
}

}  // namespace faultline::harness
