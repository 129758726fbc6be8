// The Service of a ZooKeeper ensemble with a cluster key.
#include <fmt/format.h>

#include "base/endian.h"
#include "base/text.h"
#include "harness/systems/operations/service.h"
#include "harness/systems/operations/settings.h"
#include "harness/systems/operations/zookeeper_settings.h"
#include "quorum/node/recovery.h"
#include "zookeeper/client/client.h"
#include "zookeeper/health/ensemble_health.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/server/run_server.h"
#include "zookeeper/tree/acl.h"

namespace faultline::harness::operations {
namespace {

using zookeeper::ErrorCode;
using zookeeper::OpCode;

Result<> recover(Env& env) {
  const std::optional<zookeeper::Identity> identity = TRY(zookeeper::read_identity(env));
  if (!identity) return Error(Errc::not_found, "no server has run on this directory");
  return TRY(quorum::Recovery::open(env, identity->key)).force();
}

Result<zookeeper::Response> checked(zookeeper::Response response) {
  if (response.error == ErrorCode::ok) return response;
  return Error(Errc::closed, std::string(to_string(response.error)));
}

class ZooKeeperService final : public Service {
 public:
  ZooKeeperService(Run& run, ErasureMonitor& erasures)
      : cluster_(operations_spec_of(run.scenario).cluster), erasures_(erasures) {}

  Unit unit(const Site& site, const Member& member, Preparation preparation) override {
    return [this, settings = config_of(site, member),
            preparation](const Process& process) mutable -> Result<> {
      if (std::exchange(preparation, Preparation::none) == Preparation::recover)
        TRY(recover(process.env));
      zookeeper::ServerConfig config = settings;
      TRY(config.complete());
      const auto opened = [&](zookeeper::Service& service) {
        erasures_.note_opened(process.node);
        process.on_opened(service.replica.node());
      };
      return zookeeper::run_server(
          process.env, config, process.stop,
          {.on_opened = opened, .on_ready = [&](const Endpoint&) { process.on_ready(); }});
    };
  }

  Result<> check_health(Env& env, const Site& site) override {
    const health::EnsembleHealth seen = health::check_ensemble(
        env, site.client_addresses(), after(env.clock.now(), command_timeout));
    return seen.problems.empty() ? Result<>() : Error(Errc::closed, seen.problems.front().what);
  }

  Result<> add_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    return join(env, site, id, at, "participant");
  }

  Result<> remove_voter(Env& env, const Site& site, std::int32_t id) override {
    return reconfig(env, site, {.leaving = std::to_string(id)});
  }

  // `reconfig` does not change the address of a server, so the server leaves and joins again.
  Result<> move_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    TRY(remove_voter(env, site, id));
    return add_voter(env, site, id, at);
  }

  Result<> run(Env& env, const Site& site, Command command, const Member& subject) override {
    if (command == Command::remove_voter) return remove_voter(env, site, subject.id);
    return join(env, site, subject.id, subject.quorum_address(),
                command == Command::make_observer ? "observer" : "participant");
  }

  Result<std::set<std::int32_t>> voters(Env& env, const Site& site) override {
    const std::string path(zookeeper::config_path);
    const zookeeper::Response znode = TRY(read_synced(env, site, OpCode::get_data, path));
    const zookeeper::Configuration logged =
        TRY(zookeeper::parse_configuration(as_text(znode.data.value_or(Slice()).bytes())));
    if (logged.members.empty()) return Error(Errc::closed, "the server knows no ensemble");

    std::set<std::int32_t> ids;
    for (const auto& [id, member] : logged.members) {
      if (!member.is_observer) ids.insert(id);
    }
    return ids;
  }

  std::vector<std::string> targets() const override { return {"the tree"}; }

  Result<> write(Env& env, const std::vector<Endpoint>& servers, const std::string& target,
                 Ledger& ledger) override {
    for (;;) {
      const std::unique_ptr<zookeeper::Client> session = connect(env, servers);
      while (!session->has_ended()) {
        const std::int64_t value = ledger.begin_write(target);
        const zookeeper::Response response = session->call({.code = OpCode::create,
                                                            .path = fmt::format("/{}", value),
                                                            .acl = zookeeper::open_acl()});
        if (response.error == ErrorCode::ok) ledger.acknowledge(value);
        TRY(sleep_until(after(env.clock.now(), write_pause)));
      }
    }
  }

  Result<std::set<std::int64_t>> read_all(Env& env, const Site& site) override {
    const zookeeper::Response children = TRY(read_synced(env, site, OpCode::get_children, "/"));
    std::set<std::int64_t> values;
    for (const std::string& name : children.names) {
      if (const auto value = integer_value<std::int64_t>(name)) values.insert(*value);
    }
    return values;
  }

 private:
  zookeeper::ServerConfig config_of(const Site& site, const Member& member) const {
    zookeeper::ServerConfig config =
        *read_zookeeper_file(zookeeper_settings().edited_file_of(cluster_, site, member));
    store_be(config.cluster_key.emplace().secret.data(), hash_text(site.credentials));
    config.reports_changes = true;
    if (cluster_.small_files.low) config.snapshot_after_bytes = 2048;
    return config;
  }

  std::unique_ptr<zookeeper::Client> connect(Env& env, const std::vector<Endpoint>& servers) {
    const zookeeper::ClientConfig config{.servers = servers,
                                         .session_timeout = 6s,
                                         .credentials = {{"digest", std::string(superuser)}},
                                         .backoff = 100ms};
    return std::make_unique<zookeeper::Client>(
        env, config, env.random.stream("client " + std::to_string(++clients_)));
  }

  Result<zookeeper::Response> read_synced(Env& env, const Site& site, OpCode code,
                                          const std::string& path) {
    const std::unique_ptr<zookeeper::Client> session = connect(env, site.client_addresses());
    const Time deadline = after(env.clock.now(), command_timeout);
    TRY(checked(session->call({.code = OpCode::sync, .path = path}, deadline)));
    return checked(session->call({.code = code, .path = path}, deadline));
  }

  Result<> join(Env& env, const Site& site, std::int32_t id, const Endpoint& at,
                std::string_view role) {
    return reconfig(env, site,
                    {.joining = fmt::format("server.{}={}:{}:{};{}", id, to_string(at),
                                            election_port, role, client_port)});
  }

  Result<> reconfig(Env& env, const Site& site, const zookeeper::Reconfig& change) {
    const zookeeper::Request request{.operation = {.code = OpCode::reconfig}, .reconfig = change};
    TRY(checked(connect(env, site.client_addresses())
                    ->call(request, after(env.clock.now(), command_timeout))));
    return {};
  }

  const Cluster& cluster_;
  ErasureMonitor& erasures_;
  std::uint64_t clients_ = 0;
};

}  // namespace

Unit standalone_zookeeper(ErasureMonitor& erasures) {
  return [&erasures](const Process& process) -> Result<> {
    zookeeper::ServerConfig config;
    config.client_port = client_port;
    config.disk_reserve_bytes = 0;
    TRY(config.complete());
    const auto opened = [&](zookeeper::Service& service) {
      erasures.note_opened(process.node);
      process.on_opened(service.replica.node());
    };
    return zookeeper::run_server(
        process.env, config, process.stop,
        {.on_opened = opened, .on_ready = [&](const Endpoint&) { process.on_ready(); }});
  };
}

std::unique_ptr<Service> zookeeper_service(Run& run, ErasureMonitor& erasures) {
  return std::make_unique<ZooKeeperService>(run, erasures);
}

}  // namespace faultline::harness::operations
