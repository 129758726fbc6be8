#include "broker/health/left_out.h"

#include <memory>
#include <string>

#include "broker/client/connection.h"
#include "broker/client/security.h"
#include "broker/client/software.h"
#include "broker/protocol/messages/api_versions.h"

namespace faultline::health {
namespace {

/// Returns `config` without SASL, because a node without current metadata cannot check a login.
client::ConnectionConfig without_login(client::ConnectionConfig config) {
  if (config.security == nullptr) return config;
  const auto security = std::make_shared<client::ClientSecurity>(*config.security);
  security->protocol = uses_tls(security->protocol) ? protocol::SecurityProtocol::ssl
                                                    : protocol::SecurityProtocol::plaintext;
  config.security = security;
  return config;
}

client::ClientResult<std::string> ask_for_conflict(Env& env, const Endpoint& node,
                                                   const client::ConnectionConfig& config,
                                                   Time deadline) {
  TaskGroup fibers(env.tasks);
  const std::unique_ptr<client::Connection> connection =
      TRY(client::Connection::open(env, fibers, node, config, deadline));
  const protocol::ApiVersionsRequest request{client::software_name, client::software_version};
  return TRY(connection->call(request, {.deadline = deadline})).history_conflict;
}

}  // namespace

std::vector<Problem> find_left_out(Env& env, const client::ClusterConfig& cluster, Time deadline) {
  const client::ConnectionConfig config = without_login(cluster.connection);
  std::vector<std::string> conflicts(cluster.bootstrap.size());
  TaskGroup asking(env.tasks);
  for (std::size_t i = 0; i < conflicts.size(); ++i) {
    asking.spawn("health", [&, i] {
      if (const auto conflict = ask_for_conflict(env, cluster.bootstrap[i], config, deadline))
        conflicts[i] = *conflict;
    });
  }
  asking.join();

  std::vector<Problem> problems;
  for (const std::string& conflict : conflicts) {
    if (!conflict.empty()) problems.push_back(other_history(conflict));
  }
  return problems;
}

}  // namespace faultline::health
