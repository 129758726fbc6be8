// The Service of a ZooKeeper ensemble, with the default settings and a cluster key.
#include <fmt/format.h>

#include "admin/ensemble_health.h"
#include "base/endian.h"
#include "base/text.h"
#include "harness/systems/operations/service.h"
#include "quorum/node/recovery.h"
#include "zookeeper/client/client.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/server/run_server.h"
#include "zookeeper/tree/acl.h"

namespace faultline::harness::operations {
namespace {

using zookeeper::ErrorCode;
using zookeeper::OpCode;

constexpr std::string_view superuser = "super:simulated";
constexpr std::uint16_t election_port = 3888;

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
  explicit ZooKeeperService(const Cluster& cluster) : cluster_(cluster) {}

  Unit unit(const Site& site, const Member& member, Preparation preparation) const override {
    return [settings = config_of(site, member),
            preparation](const Process& process) mutable -> Result<> {
      if (std::exchange(preparation, Preparation::none) == Preparation::recover)
        TRY(recover(process.env));
      zookeeper::ServerConfig config = settings;
      TRY(config.complete());
      return zookeeper::run_server(process.env, config, process.stop,
                                   {.on_ready = [&](const Endpoint&) { process.on_ready(); }});
    };
  }

  Result<> check_health(Env& env, const Site& site) override {
    const admin::EnsembleHealth seen = admin::check_ensemble(
        env, site.client_addresses(), after(env.clock.now(), command_timeout));
    return seen.problems.empty() ? Result<>() : Error(Errc::closed, seen.problems.front().what);
  }

  Result<> add_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    return reconfig(env, site,
                    {.joining = fmt::format("server.{}={}:{};{}", id, to_string(at), election_port,
                                            client_port)});
  }

  Result<> remove_voter(Env& env, const Site& site, std::int32_t id) override {
    return reconfig(env, site, {.leaving = std::to_string(id)});
  }

  // `reconfig` does not change the address of a server, so the server leaves and joins again.
  Result<> move_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) override {
    TRY(remove_voter(env, site, id));
    return add_voter(env, site, id, at);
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
    const std::unique_ptr<zookeeper::Client> session = connect(env, site.client_addresses());
    const Time deadline = after(env.clock.now(), command_timeout);
    TRY(checked(session->call({.code = OpCode::sync, .path = "/"}, deadline)));
    const zookeeper::Response children =
        TRY(checked(session->call({.code = OpCode::get_children, .path = "/"}, deadline)));

    std::set<std::int64_t> values;
    for (const std::string& name : children.names) {
      if (const auto value = integer_value<std::int64_t>(name)) values.insert(*value);
    }
    return values;
  }

 private:
  zookeeper::ServerConfig config_of(const Site& site, const Member& member) const {
    zookeeper::ServerConfig config;
    config.id = member.id;
    config.listens_on_all_addresses = cluster_.listen_on_all_addresses.low;
    NodeList listed = member.listed;
    // A server listens at the address in its own line, so that line cannot be wrong.
    if (!config.listens_on_all_addresses || !listed.contains(member.id))
      listed[member.id] = {member.quorum_address(), member.is_voter};
    for (const auto& [id, node] : listed)
      config.members[id] = {node.address, election_port, !node.is_voter, std::nullopt};

    config.client_port = client_port;
    config.is_reconfig_enabled = cluster_.reconfig.low;
    config.super_digest = zookeeper::digest_identity(superuser).id;
    store_be(config.cluster_key.emplace().secret.data(), hash_text(site.credentials));
    config.disk_reserve_bytes = 0;
    config.reports_changes = true;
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

  Result<> reconfig(Env& env, const Site& site, const zookeeper::Reconfig& change) {
    const zookeeper::Request request{.operation = {.code = OpCode::reconfig}, .reconfig = change};
    TRY(checked(connect(env, site.client_addresses())
                    ->call(request, after(env.clock.now(), command_timeout))));
    return {};
  }

  const Cluster& cluster_;
  std::uint64_t clients_ = 0;
};

}  // namespace

std::unique_ptr<Service> zookeeper_service(const Cluster& cluster) {
  return std::make_unique<ZooKeeperService>(cluster);
}

}  // namespace faultline::harness::operations
