#include "zookeeper/server/run_server.h"

#include <fmt/format.h>

#include "reserve/reserving_disk.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/server/membership.h"
#include "zookeeper/server/peers/peer_port.h"
#include "zookeeper/server/server_monitor.h"

namespace faultline::zookeeper {
namespace {

// The number of znodes that the leader examines, and may delete, between two pauses.
constexpr std::size_t reaped_at_once = 500;

/// A group of fibers that each run as long as the server runs. The first fiber to end supplies the
/// reason for the server's exit.
class Parts {
 public:
  explicit Parts(Tasks& tasks) : group_(tasks) {}

  void start(std::string_view name, std::function<Result<>()> part) {
    group_.spawn(name, [this, part = std::move(part)] {
      Result<> ended = part();
      if (!first_end_) first_end_ = std::move(ended);
      group_.cancel();
    });
  }
  Result<> join() {
    group_.join();
    return first_end_.value_or(Result<>());
  }

 private:
  std::optional<Result<>> first_end_;
  TaskGroup group_;
};

Result<> run_rounds(Service& service) {
  for (;;) {
    service.check_connections();
    TRY(sleep_until(after(service.now(), service.config.round_interval())));
  }
}

Result<> run_membership(Service& service) {
  for (;;) {
    if (service.replica.is_active_leader())
      reconcile_members(service.replica, service.config, service.sessions.files_of_voters(),
                        service.env.clock);
    TRY(sleep_until(after(service.now(), service.config.round_interval())));
  }
}

Result<> run_watch_sweeps(Service& service) {
  for (;;) {
    while (service.watches.sweep()) maybe_yield();
    TRY(sleep_until(after(service.now(), service.config.round_interval())));
  }
}

/// On the leader, proposes to delete expired container and TTL znodes. The tree checks each znode
/// again when it applies the command.
Result<> run_reaper(Service& service) {
  const State& state = service.replica.state();
  for (std::string last_seen;;) {
    const bool begins_pass = last_seen.empty();
    const Duration pause =
        std::chrono::milliseconds(begins_pass ? service.config.container_check_interval_ms : 1);
    TRY(sleep_until(after(service.now(), pause)));

    const std::int64_t now_ms = to_unix_ms(service.env.clock.wall_now());
    const DataTree::Paths& paths = state.tree.containers_and_ttl_znodes();
    std::vector<Command> commands;
    auto next = service.replica.is_active_leader() ? paths.upper_bound(last_seen) : paths.end();
    for (std::size_t seen = 0; next != paths.end() && seen < reaped_at_once; ++next, ++seen) {
      last_seen = *next;
      if (state.tree.find(last_seen)->is_due(now_ms))
        commands.push_back({.kind = Command::Kind::reap, .time_ms = now_ms, .text = last_seen});
    }

    if (next == paths.end()) last_seen.clear();
    service.replica.propose_once(commands);
  }
}

Result<> announce_when_ready(Service& service, const Endpoint& address,
                             const ServerObserver& observer) {
  while (!service.sessions.lease() || waits_for_vote(service.replica, service.config) ||
         service.replica.node().applied() < service.replica.core().commit_index())
    TRY(sleep_until(after(service.now(), service.config.round_interval() / 20)));
  observer.on_ready(address);
  return sleep_until(no_deadline);
}

/// Checks that the settings match the data directory.
Result<> check_fit(const ServerConfig& config, const raft::Core& core) {
  if (core.self().node.value() != config.id) {
    return Error(Errc::invalid_argument,
                 fmt::format("the data directory belongs to server {}, but this is server {}",
                             core.self().node.value(), config.id));
  }
  if (config.members.empty() && core.voters().size() == 1 && !core.is_voter()) {
    return Error(Errc::invalid_argument,
                 "the only voter in quorum/ is another server. If this is an observer, start it "
                 "with its zoo.cfg; otherwise restore quorum/ and the identity from one backup");
  }
  if (config.members.empty() && core.voters().size() != 1)
    return Error(
        Errc::invalid_argument,
        "the data directory belongs to a member of an ensemble; start it with its zoo.cfg");
  return {};
}

Result<> run_certificate_reloads(Service& service, tls::Context& context) {
  for (;;) {
    TRY(sleep_until(after(service.now(), tls::refresh_interval)));
    context.refresh(service.config.tls_settings(), "secureClientPort");
  }
}

struct ClientPort {
  std::unique_ptr<Listener> listener;
  const tls::Context* tls;  // A plaintext port has nullptr.
};

Result<std::vector<ClientPort>> open_client_ports(Env& env, const ServerConfig& config,
                                                  const tls::Context* tls) {
  std::vector<ClientPort> ports;
  if (config.client_port >= 0)
    ports.push_back({TRY(env.network.listen(config.client_address())), nullptr});
  if (tls != nullptr)
    ports.push_back({TRY(env.network.listen(config.secure_client_address())), tls});
  return ports;
}

Result<> serve(Env& env, const ServerConfig& config, DiskReserve& reserve, const DiskBudget& disk,
               const ServerObserver& observer) {
  ServerMonitor monitor(env, config);
  TRY(monitor.listen());
  // The peers' connections use the replica, so they must be destroyed first.
  Replica replica;
  PeerPort peers(env, config, replica);
  TRY(peers.listen());

  std::unique_ptr<tls::Context> tls;
  if (config.secure_client_port >= 0)
    tls = TRY(tls::Context::open(env, tls::Role::server, config.tls_settings()));
  // Report a port that is already in use before waiting for the other servers.
  TRY(open_client_ports(env, config, tls.get()));

  const std::optional<Identity> known = TRY(read_identity(env));
  const Identity identity = known ? *known : TRY(peers.found_or_join());
  const Result<> opened = replica.open(env, peers.node_config_for(identity));
  if (!opened && opened.error() == Errc::not_found)
    return Error(Errc::incomplete, "the data directory has an identity, but quorum/ is missing");
  TRY(opened);
  TRY(check_fit(config, replica.core()));
  if (identity.has_founded_alone() && replica.core().voters().size() == 1)
    TRY(peers.check_for_other_ensemble());
  reserve.node_started();
  const std::vector<ClientPort> ports = TRY(open_client_ports(env, config, tls.get()));

  std::optional<StoreCheck> store_check;
  Service service(env, config, replica, disk);
  if (tls)
    service.store_check = &store_check.emplace(env.clock, config, observer.read_config, *tls);
  struct Observed {
    const ServerObserver& observer;
    ~Observed() { observer.on_closing(); }
  };
  const Observed observed{observer};
  observer.on_opened(service);
  peers.attach(replica.node(), identity);

  Parts parts(env.tasks);
  if (monitor.is_wanted()) parts.start("monitor", [&] { return monitor.run(service, tls.get()); });
  if (monitor.is_wanted() && !config.members.empty())
    parts.start("next start", [&] { return service.next_start.run(observer.read_config); });
  parts.start("quorum", [&] { return replica.node().run(); });
  parts.start("proposer", [&] { return replica.proposer().run(); });
  parts.start("session reports", [&] { return service.sessions.run_reports(); });
  parts.start("session expiry", [&] { return service.sessions.run_expiry(); });
  parts.start("rounds", [&] { return run_rounds(service); });
  parts.start("membership", [&] { return run_membership(service); });
  parts.start("watch sweeps", [&] { return run_watch_sweeps(service); });
  parts.start("reaper", [&] { return run_reaper(service); });
  parts.start("ready", [&] {
    return announce_when_ready(service, ports.front().listener->local(), observer);
  });

  if (reserve.is_kept()) parts.start("disk reserve", [&] { return reserve.run(); });
  if (observer.read_key) {
    parts.start("key of peers",
                [&] { return peers.authenticator().follow_key(observer.read_key); });
    parts.start("key of the quorum",
                [&] { return replica.node().authenticator().follow_key(observer.read_key); });
  }
  if (tls) parts.start("certificates", [&] { return run_certificate_reloads(service, *tls); });
  for (const ClientPort& port : ports) {
    parts.start("client port", [&]() -> Result<> {
      service.serve(*port.listener, port.tls);
      return Error(Errc::cancelled);
    });
  }

  Result<> ended = parts.join();
  peers.close();
  return ended;
}

}  // namespace

Result<> run_server(Env& env, const ServerConfig& config, Event& stop,
                    const ServerObserver& observer) {
  const std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
  TRY(check_directory(env));
  DiskBudget budget;
  DiskReserve reserve(env, config.disk_reserve_bytes, disk_timeout);
  ReservingDisk disk(env.disk, reserve);
  Env reserving{env.clock, env.network, disk,        env.random, env.tasks,
                env.trace, env.buggify, env.secrets, env.jobs};
  TRY(reserve.open(budget, stop));

  Parts parts(env.tasks);
  parts.start("stop", [&] { return stop.wait(); });
  parts.start("server", [&] { return serve(reserving, config, reserve, budget, observer); });
  return parts.join();
}

}  // namespace faultline::zookeeper
