#include "harness/systems/zookeeper/external_ensemble.h"

#include <algorithm>

#include "harness/systems/zookeeper/deployment.h"
#include "harness/systems/zookeeper/liveness.h"
#include "harness/systems/zookeeper/workloads/workloads.h"
#include "runtime/sync.h"
#include "zookeeper/client/server_mode.h"

namespace faultline::harness::zk {
namespace {

constexpr Duration mode_poll_interval = 50ms;
constexpr Duration mode_timeout = 500ms;

class ExternalEnsemble final : public Deployment {
 public:
  ExternalEnsemble(Run& run, std::unique_ptr<Servers> servers)
      : state_(run), servers_(std::move(servers)) {
    for (const ClientSpec& client : state_.spec.clients)
      run.add_node(client.name, [this, &client](Env& env) { workloads_.run(env, client); });
    if (run.scenario.real)
      observer_ = run.add_node(std::string(role_observer_name), [this](Env& env) { observe(env); });
  }

  bool set_up() override {
    if (!servers_->await_ready()) return false;
    if (observer_ == sim::no_node) return true;
    state_.run.world.restart(observer_, Duration{});
    return await_progress(state_.run, [this] { return unserving_server(); });
  }

  StepPerformer* step_performer() override { return workloads_.performer(); }

  bool check_episode() override {
    if (!servers_->await_ready()) return false;
    const Time healed = state_.now();
    return await_progress(state_.run, [&] { return workloads_.stuck_client(healed); });
  }

  void settle() override {
    if (!servers_->await_ready()) return;
    const Time healed = state_.now();
    if (await_progress(state_.run, [&] { return workloads_.stuck_client(healed); }))
      await_progress(state_.run, [this] { return workloads_.false_belief(); });
  }

  void check() override {
    Run& run = state_.run;
    servers_->check();
    if (run.result.operations.empty()) return;
    // Other servers than ours may send watch events without a zxid.
    if (run.scenario.real) {
      state_.history.has_transactions = false;
      state_.history.clock_lag = servers_->clock_lag();
      state_.report_sessions();
      workloads_.add_metrics(run.result);
    }
    workloads_.check();
    state_.report_service();
    state_.report_quorum_log();
  }

  NodeNames resolve(std::string_view word) const override {
    if (word == role::leader) return leader().empty() ? NodeNames() : NodeNames{leader()};
    if (word != role::follower) return workloads_.resolve(word);
    for (const auto& [server, mode] : modes_) {
      if (!mode.empty() && server != leader()) return {server};
    }
    return {};
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    servers_->on_fault(fault, node);
  }
  void on_pause(const std::string& node, bool is_paused) override {
    servers_->on_pause(node, is_paused);
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows = servers_->status();
    for (reports::Row& row : rows) {
      if (row.label == leader()) row.text = "leads";
    }
    return rows;
  }

 private:
  std::string leader() const { return leaders_.empty() ? std::string() : leaders_.back().leader; }

  std::string unserving_server() const {
    for (const std::string& server : state_.run.topology.servers) {
      if (!modes_.contains(server) || modes_.at(server).empty()) return server + " does not serve";
    }
    return leader().empty() ? "there is no leader" : "";
  }

  void observe(Env& env) {
    TaskGroup polls(env.tasks);
    for (const std::string& server : state_.run.topology.servers) {
      polls.spawn("observer", [this, &env, &server] {
        do {
          const Result<std::string> mode = zookeeper::server_mode(
              env, {server, client_port}, after(env.clock.now(), mode_timeout));
          if (!mode && mode.error() == Errc::cancelled) return;
          note_mode(server, mode ? *mode : "");
        } while (sleep_until(after(env.clock.now(), mode_poll_interval)));
      });
    }
    polls.join();
  }

  // `srvr` names no term. So of two servers that say that they lead, the later one counts.
  void note_mode(const std::string& server, const std::string& mode) {
    const bool has_changed = std::exchange(modes_[server], mode) != mode;
    const bool leads = mode == "leader" || mode == "standalone";
    if (leads ? !has_changed && !leader().empty() : server != leader()) return;

    Run& run = state_.run;
    leaders_.push_back(
        {run.world.now(), leads ? server : "", /*epoch=*/-1, run.topology.servers, {}});
    if (leads)
      run.events.add({std::string(event::leader_elected), server, "reports that it leads"});
  }

  RunState state_;
  Workloads workloads_{state_};
  std::unique_ptr<Servers> servers_;
  sim::NodeId observer_ = sim::no_node;
  std::map<std::string, std::string> modes_;  // The last answer of each server. Empty for none.
  std::vector<reports::Leadership>& leaders_ = state_.quorum_log.log.leaders;
};

}  // namespace

std::unique_ptr<Deployment> deploy_external_ensemble(Run& run, std::unique_ptr<Servers> servers) {
  return std::make_unique<ExternalEnsemble>(run, std::move(servers));
}

}  // namespace faultline::harness::zk
