#include "harness/systems/zookeeper/deployment.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/coordination/rules.h"
#include "harness/systems/zookeeper/liveness.h"
#include "harness/systems/zookeeper/server_host.h"
#include "harness/systems/zookeeper/workloads/workloads.h"
#include "zookeeper/server/membership.h"

namespace faultline::harness::zk {
namespace {

class EnsembleDeployment final : public Deployment {
 public:
  explicit EnsembleDeployment(Run& run)
      : state_(run), replicas_(state_), votes_([&run](std::vector<checkers::Finding> findings) {
          for (checkers::Finding& finding : findings) run.report(std::move(finding));
        }) {
    for (std::size_t i = 0; i < run.topology.servers.size(); ++i)
      hosts_.emplace_back(state_, static_cast<std::int32_t>(i + 1), replicas_, votes_, histories_,
                          erasures_);
    for (const ClientSpec& client : state_.spec.clients)
      run.add_node(client.name, [this, &client](Env& env) {
        if (!are_clients_dead_) workloads_.run(env, client);
      });
    run.world.set_damage_filter(
        [this](sim::NodeId node, std::string_view path, sim::FaultKind kind) {
          return may_damage(node, path, kind);
        });
  }

  bool set_up() override {
    return await([this] { return unsettled_server(); });
  }

  // The set-up transactions happen before time zero of the results, so their times are reset to
  // zero.
  void start_workload() override {
    for (coordination::Transaction& transaction : state_.history.transactions)
      transaction.at = Time{};
  }

  StepPerformer* step_performer() override { return workloads_.performer(); }

  void settle() override {
    if (state_.run.is_beyond_fault_model()) return histories_.settle();
    const Time healed = state_.now();
    if (!await([&] { return workloads_.stuck_client(healed); }, workloads_.all_turns()) ||
        !await([this] { return workloads_.false_belief(); }))
      return;

    state_.run.events.add_phase(audit_phase, "all clients are killed, and their sessions must end");
    are_clients_dead_ = true;
    for (const ClientSpec& client : state_.spec.clients)
      world().kill(world().node_named(client.name));

    Duration longest{};
    for (const coordination::SessionHistory& session : state_.sessions)
      longest = std::max(longest, session.timeout);
    is_settled_ = await([this] { return living_session(); }, longest) &&
                  await([this] { return unsettled_server(); });
    if (is_settled_) compare_all();
  }

  void audit() override {
    if (!is_settled_) return;
    state_.run.events.add_phase(audit_phase, "all servers lose power, and start again");
    for (const ServerHost& host : hosts_) {
      world().crash(host.node());
      world().restart(host.node(), 10ms);
    }
    if (await([this] { return unsettled_server(); })) compare_all();
  }

  void check() override {
    Run& run = state_.run;
    state_.report_quorum_log();
    coordination::History& history = state_.history;

    history.has_true_clocks =
        std::ranges::none_of(run.scenario.faults, [&](const FaultSpec& fault) {
          return (fault.kind == FaultKind::clock_drift || fault.kind == FaultKind::clock_freeze) &&
                 std::ranges::count(run.topology.clients, fault.node) == 0;
        });
    if (!history.has_true_clocks)
      run.result.exemptions.push_back({std::string(coordination::anomaly::session_expired_early),
                                       "a server's clock ran at a wrong rate"});

    state_.report_sessions();
    workloads_.add_metrics(run.result);
    if (run.is_beyond_fault_model()) return;
    workloads_.check();
    state_.report_service();
    std::ranges::move(votes_.examined(), std::back_inserter(run.result.examined));
  }

  NodeNames resolve(std::string_view word) const override {
    const ServerHost* const leading = leader();
    const ServerHost* found = word == role::leader ? leading : nullptr;
    for (const ServerHost& host : hosts_) {
      if (word == role::follower && found == nullptr && &host != leading && host.is_ready())
        found = &host;
      if (word == role::replaceable && host.id() == state_.spec.ensemble.servers.low &&
          is_replaceable(host))
        found = &host;
    }
    return found != nullptr ? NodeNames{found->name()} : workloads_.resolve(word);
  }

  std::string server_with_id(std::int32_t id) const override {
    return id >= 1 && id <= std::ssize(hosts_) ? server_name(id) : "";
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    ServerHost& host = *std::ranges::find(hosts_, node, &ServerHost::name);
    if (fault.kind == FaultKind::stop) host.stop(fault.restart_after->low);
    if (fault.kind == FaultKind::force_recovery) return host.recover_at_start();
    if (!destroys_data(fault.kind)) return;

    was_wiped_ = true;
    histories_.forget(node);
    // If a majority of the servers is empty and cannot reach the other servers, that majority
    // creates a new ensemble.
    const std::int64_t voters = state_.spec.ensemble.servers.low;
    if (host.id() <= voters) without_vote_.insert(node);
    if (voters > 1 && std::ssize(without_vote_) > voters / 2) state_.run.leave_fault_model();
  }

  void on_tick() override {
    histories_.tick();
    for (const ServerHost& host : hosts_) {
      if (host.is_ready() && host.service()->replica.core().is_voter())
        without_vote_.erase(host.name());
    }
  }

  std::vector<reports::Row> status() const override {
    std::vector<reports::Row> rows;
    for (const ServerHost& host : hosts_) rows.push_back({host.name(), role_of(host)});
    workloads_.add_status(rows);
    return rows;
  }

 private:
  sim::World& world() const { return state_.run.world; }

  static std::string role_of(const ServerHost& host) {
    if (host.service() == nullptr) return "is down";
    if (host.service()->replica.node().is_left_out()) return "is left out";
    const raft::Core& core = host.service()->replica.core();
    if (core.leads()) return "leads";
    if (!core.leader()) return "has no leader";
    return core.is_voter() ? "follows" : "observes";
  }

  std::vector<HistoryMonitor::Server> running_servers() const {
    std::vector<HistoryMonitor::Server> servers;
    for (const ServerHost& host : hosts_) {
      if (host.service() != nullptr)
        servers.push_back(
            {host.name(), &host.service()->replica.node(), host.service()->is_serving()});
    }
    return servers;
  }

  /// If several servers believe that they lead, returns the server with the newest term.
  const ServerHost* leader() const {
    const ServerHost* found = nullptr;
    for (const ServerHost& host : hosts_) {
      if (host.service() == nullptr || !host.service()->replica.core().leads()) continue;
      if (found == nullptr ||
          host.service()->replica.core().term() > found->service()->replica.core().term())
        found = &host;
    }
    return found;
  }

  // --- damage ---

  // Returns whether the server may lose its data. This holds for observers and for the last of
  // three or more voters, unless clients reconfigure the ensemble.
  bool is_replaceable(const ServerHost& host) const {
    const std::int64_t voters = state_.spec.ensemble.servers.low;
    return !any_workload(state_.spec, &WorkloadType::changes_voters) &&
           (host.id() > voters || (host.id() == voters && voters >= 3));
  }

  /// If two files back each other up, faults damage only one of them. A new disk may not have both
  /// files yet.
  bool may_damage(sim::NodeId node, std::string_view path, sim::FaultKind kind) {
    const auto host = std::ranges::find(hosts_, node, &ServerHost::node);
    if (!state_.spec.spare_last_copy || kind == sim::FaultKind::lying_sync || host == hosts_.end())
      return true;
    const bool may_tear_promises = std::ranges::count(state_.run.scenario.faults,
                                                      FaultKind::write_error, &FaultSpec::kind) > 0;
    if (!is_replaceable(*host) || (was_wiped_ && host->service() == nullptr)) return false;
    if (path.starts_with("identity"))
      return path.starts_with("identity.copy") == (host->id() % 2 == 0);
    return path.starts_with("quorum/promises") == (may_tear_promises || state_.run.seed % 4 == 0);
  }

  // --- liveness: each check describes an unmet condition, or returns an empty string ---

  bool await(const std::function<std::string()>& missing, Duration extra = {}) {
    return await_progress(state_.run, missing, extra);
  }

  std::string unsettled_server() const {
    for (const ServerHost& host : hosts_) {
      if (!host.is_ready()) return host.name() + " does not serve";
      const zookeeper::Replica& replica = host.service()->replica;
      const zookeeper::Members members = replica.state().configuration().members;
      if (hosts_.size() > 1 && !has_voters_of(replica.core(), members))
        return host.name() + " has other voters than the configuration says";
      if (replica.state().zxid < state_.newest_zxid())
        return host.name() + " lacks committed transactions";
      if (replica.core().durable_index() < replica.core().commit_index())
        return host.name() + " has not written its log";
    }
    return {};
  }

  std::string living_session() const {
    const ServerHost* const leading = leader();
    if (leading == nullptr || !leading->service()->replica.is_active_leader())
      return "there is no leader";
    const auto& sessions = leading->service()->replica.state().sessions;
    return sessions.empty() ? ""
                            : fmt::format("session {} of a dead client has not expired",
                                          zookeeper::hex(sessions.begin()->first));
  }

  // --- results ---

  void compare_all() {
    for (const ServerHost& host : hosts_)
      replicas_.compare(host.name(), host.service()->replica.state());
  }

  RunState state_;
  Workloads workloads_{state_};
  ReplicaMonitor replicas_;
  VoteMonitor votes_;
  HistoryMonitor histories_{state_.run, [this] { return running_servers(); }};
  ErasureMonitor erasures_{state_.run};
  std::deque<ServerHost> hosts_;
  // The voters that have lost their disks and have not become voters again.
  std::set<std::string> without_vote_;
  bool was_wiped_ = false;
  // Whether the clients must stay down, even if a fault still has a pending restart.
  bool are_clients_dead_ = false;
  bool is_settled_ = false;
};

}  // namespace

std::unique_ptr<Deployment> deploy_ensemble(Run& run) {
  return std::make_unique<EnsembleDeployment>(run);
}

}  // namespace faultline::harness::zk
