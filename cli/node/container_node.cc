#include "cli/node/container_node.h"

#include <cstdlib>

#include "broker/config/container_key.h"
#include "broker/config/data_directories.h"
#include "broker/server/run_container.h"
#include "cli/node/broker_registry.h"
#include "cli/node/key_file.h"
#include "runtime/companions.h"

namespace faultline::cli {
namespace {

/// This copy tells the key that a sole node has made from one that an operator has installed.
std::string own_key_file(const std::string& directory) { return key_file_in(directory) + ".own"; }

Result<ClusterKey> make_own_key(const std::string& directory) {
  Result<ClusterKey> present = read_key_file(key_file_in(directory));
  if (present || present.error() != Errc::not_found) return present;
  const ClusterKey key = sample_key();
  TRY(write_key_file(own_key_file(directory), key));
  TRY(write_key_file(key_file_in(directory), key));
  return key;
}

/// Returns the key that the operator has given. A mounted key is copied into the directory, so that
/// the node stays protected if the mount is forgotten later.
Result<std::optional<ClusterKey>> given_key(const std::string& directory,
                                            const std::optional<ClusterKey>& stored) {
  const char* const named = std::getenv(mounted_key_variable);
  const Result<ClusterKey> mounted = read_key_file(named != nullptr ? named : mounted_key_path);
  if (mounted) {
    if (stored != *mounted) TRY(write_key_file(key_file_in(directory), *mounted));
    return std::optional(*mounted);
  }
  if (named != nullptr || mounted.error() != Errc::not_found)
    return Error(Errc::invalid_argument,
                 "cannot use the mounted cluster key: " + mounted.error().detail);

  const Result<ClusterKey> own = read_key_file(own_key_file(directory));
  return own && stored == *own ? std::nullopt : stored;
}

}  // namespace

Result<> run_container_node(Env& env, BrokerConfig config, Event& stop, BrokerWatch watch,
                            const std::vector<FurtherDisk>& further) {
  // This call also refuses the directory of another program, before a key is written into it.
  const std::optional<founding::Identity> identity =
      TRY(founding::read_identity(env, std::chrono::milliseconds(config.disk_timeout_ms)));
  const std::string directory(data_directories(config).front());
  config.cluster_key = TRY(given_key(directory, config.cluster_key));
  if (identity && config.generates_node_id) {
    config.node_id = identity->node_id;
    config.generates_node_id = false;
  }

  ContainerHost host{.own_key = [&] { return make_own_key(directory); }};
  // During a migration to KRaft, Kafka's brokers name both. The voters are enough then.
  if (config.zookeeper_connect.empty() || !config.controller_quorum_bootstrap_servers.empty())
    return run_container(env, config, host, stop, watch, further);

  BrokerRegistry registry(env, config, identity);
  Companions entering(env.tasks);
  entering.start("stop", [&] { return stop.wait(); });
  entering.start("registration", [&] { return registry.enter(); });
  TRY(entering.wait());
  TRY(entering.end());
  if (stop.is_set()) return {};

  host.known = {[&] { return registry.roster().voters(); },
                [&] { return registry.roster().witnesses(); }};
  watch.read_settings = [&, read = watch.read_settings]() -> Result<BrokerConfig> {
    if (!read) return registry.completed(config);
    return registry.completed(TRY(read()));
  };
  Companions parts(env.tasks);
  parts.start("registration", [&] { return registry.keep(); });
  parts.start("node", [&] {
    return run_container(env, registry.completed(config), host, stop, watch, further);
  });
  TRY(parts.wait());
  Result<> ended = parts.end();
  registry.leave();
  return ended;
}

}  // namespace faultline::cli
