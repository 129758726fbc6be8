// Runs our ZooKeeper service beside an application, with the default settings of a real server.
#include "app/dependencies/built_in.h"
#include "app/model/server_kind.h"
#include "zookeeper/server/run_server.h"

namespace faultline::harness {

namespace {

/// It prints "ready" when it serves clients.
class ZooKeeperServer final : public BuiltInServer {
 public:
  Serve serve(const Run&, const Program& program, std::size_t index) override {
    const auto port = static_cast<std::uint16_t>(program.ready.port);
    zookeeper::ServerConfig config;
    config.id = static_cast<std::int32_t>(index + 1);
    for (const std::string& node : program.nodes()) {
      const auto id = static_cast<std::int32_t>(config.members.size() + 1);
      config.members[id] = {.address = {node, 2888},
                            .election_port = 3888,
                            .client_address = Endpoint{"0.0.0.0", port}};
    }
    config.cluster_key = ClusterKey();
    config.complete().value();

    return [config](Env& env, Event& stop, const sim::process::OnLine& print) {
      const auto on_ready = [&](const Endpoint&) {
        print(sim::process::Output::standard, "ready");
      };
      return zookeeper::run_server(env, config, stop, {.on_ready = on_ready});
    };
  }
};

}  // namespace

const ServerKind& zookeeper_kind() {
  static const ServerKind kind{
      .name = "zookeeper",
      .usual_address = ":2181$|zookeeper",
      .make_built_in = [](const Program&, const BuiltInServer*) -> std::shared_ptr<BuiltInServer> {
        return std::make_shared<ZooKeeperServer>();
      },
      .compose = {.images = {{"(cp-)?zookeeper"}}, .may_serve_only_brokers = true}};
  return kind;
}

}  // namespace faultline::harness
