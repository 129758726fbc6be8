#include "harness/systems/zookeeper/server_host.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/quorum/replica_state.h"
#include "harness/systems/quorum/timer_monitor.h"
#include "quorum/node/recovery.h"
#include "zookeeper/server/directory.h"

namespace faultline::harness::zk {
namespace {

// The time that an operator needs to restart a server that has given up.
constexpr Duration operator_delay = 500ms;

}  // namespace

zookeeper::ServerConfig config_of(const ZooKeeperSpec& spec, std::int32_t id) {
  const Ensemble& ensemble = spec.ensemble;
  zookeeper::ServerConfig config;
  config.id = id;
  for (std::int32_t member = 1; member <= ensemble.servers.low + ensemble.observers.low; ++member) {
    config.members[member] = {.address = {server_name(member), peer_port},
                              .election_port = 3888,
                              .is_observer = member > ensemble.servers.low,
                              .client_address = Endpoint{server_name(member), client_port}};
  }

  config.tick_ms = ensemble.tick / 1ms;
  config.container_check_interval_ms = config.tick_ms;
  config.snapshot_after_bytes = ensemble.snapshot_after_bytes.low;
  config.snapshot_piece_bytes = ensemble.snapshot_piece_bytes.low;
  config.is_reconfig_enabled = true;
  config.super_digest = Secret(zookeeper::digest_identity(super_credentials).id);
  config.cluster_key = ClusterKey();
  config.complete().value();
  return config;
}

ServerHost::ServerHost(RunState& state, std::int32_t id, ReplicaMonitor& replicas,
                       VoteMonitor& votes, HistoryMonitor& histories, ErasureMonitor& erasures)
    : state_(state),
      replicas_(replicas),
      votes_(votes),
      histories_(histories),
      erasures_(erasures),
      name_(server_name(id)),
      config_(config_of(state.spec, id)),
      node_(state.run.add_node(name_, [this](Env& env) { run(env); })) {
  erasures.watch(node_);
}

void ServerHost::run(Env& env) {
  Event stop;
  struct Leave {
    ServerHost& host;
    ~Leave() {
      host.stop_ = nullptr;
      host.state_.quorum_log.note_down(host.state_.run.world.now(), host.name_);
    }
  };
  const Leave leave{*this};
  stop_ = &stop;
  durability_.started();
  is_ready_ = false;
  restart_ = {state_.run, operator_delay};

  // If the recovery refuses the directory, the operator starts the server anyway.
  if (std::exchange(recovers_at_start_, false)) static_cast<void>(recover(env));
  const Result<> ended =
      zookeeper::run_server(env, config_, stop,
                            {.on_opened = [this](zookeeper::Service& service) { opened(service); },
                             .on_ready = [this](const Endpoint&) { is_ready_ = true; },
                             .on_closing = [this] { service_ = nullptr; }});

  if (!ended) {
    const Error error = ended.error();
    if (error == Errc::cancelled) return;
    state_.run.events.add("server.gave_up", "ended: " + to_string(error));
    const Scenario& scenario = state_.run.scenario;
    const bool may_be_damaged =
        !scenario.bugs.empty() || std::ranges::any_of(scenario.faults, [](const FaultSpec& fault) {
          return destroys_data(fault.kind);
        });
    const bool is_damage = error == Errc::corrupt || error == Errc::incomplete;
    if (!error.injected && !(is_damage && may_be_damaged)) {
      state_.run.report({.anomaly = std::string(checkers::anomaly::unexpected_error),
                         .sentence = name_ + " ended: " + to_string(error),
                         .variant = std::string(to_string(error.code))});
    }
  }

  state_.run.world.restart(node_, restart_.delay(state_.run));
}

Result<> ServerHost::recover(Env& env) {
  const std::optional<zookeeper::Identity> identity = TRY(zookeeper::read_identity(env));
  if (!identity) return Error(Errc::not_found);
  return TRY(quorum::Recovery::open(env, identity->key)).force();
}

void ServerHost::opened(zookeeper::Service& service) {
  service_ = &service;
  zookeeper::Replica& replica = service.replica;
  snapshot_index_ = replica.core().snapshot().last.index;

  replica.on_applied(
      [this, &replica](const zookeeper::Command& command, const zookeeper::Outcome& outcome) {
        replicas_.applied(name_, replica.state(), command, outcome);
      });
  replica.on_replaced([this, &replica] {
    state_.run.events.add("snapshot.loaded",
                          "loaded a snapshot of zxid " + zookeeper::hex(replica.state().zxid),
                          {{"replica", name_}});
    replicas_.loaded(name_, replica.state());
    replicas_.compare(name_, replica.state());
  });

  replicas_.loaded(name_, replica.state());
  durability_.watch(replica.node());
  watch_timers(state_.run, replica.node(),
               [this](checkers::Finding finding) { state_.run.report(std::move(finding)); });
  histories_.watch(name_, replica.node());
  erasures_.note_opened(node_);
  replica.node().on_step([this](const raft::Core& core, const raft::Effects& effects) {
    votes_.stepped(core, effects);
    stepped(core);
  });
  replica.node().on_rejection([this](const Error& why) {
    state_.run.report({.anomaly = std::string(checkers::anomaly::unexpected_error),
                       .sentence = name_ + " refused what another server sent: " + to_string(why),
                       .variant = "faulty-server"});
  });
}

void ServerHost::stepped(const raft::Core& core) {
  const EventLog& events = state_.run.events;
  if (!events.has_listener() && !state_.run.keeps_trace()) return;
  const Time now = state_.run.world.now();
  if (state_.run.keeps_trace()) state_.quorum_log.note(now, name_, replica_state_of(core));
  if (core.leads() && std::exchange(led_term_, core.term()) != core.term()) {
    state_.quorum_log.log.leaders.push_back({now, name_, core.term().value(), {name_}, {}});
    events.add(std::string(event::leader_elected),
               fmt::format("was elected leader in term {}", core.term().value()));
  }
  if (std::exchange(snapshot_index_, core.snapshot().last.index) != core.snapshot().last.index)
    events.add("snapshot.written", "wrote a snapshot", {{"replica", name_}}, Weight::routine);
}

void ServerHost::stop(Duration restart_after) {
  if (stop_ == nullptr) return;
  restart_ = {state_.run, restart_after};
  stop_->set();
}

}  // namespace faultline::harness::zk
