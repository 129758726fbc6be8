// run_container() is run_broker() with the rules of --container: nobody formats the data directory
// or hands out a key (docs/guides/servers/containers.md).
//
// A node that is its own only voter cannot know whether brokers will join it. It runs as a cluster
// of one, with a random key. When another node first reaches its quorum port, it restarts its
// broker as the first voter of a larger cluster.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "broker/founding/found_or_join.h"
#include "broker/server/run_broker.h"

namespace faultline {

/// A node that is not ready logs this event, with the reason and what the operator can do.
inline constexpr TracePoint waits_for_replicas{"node.waits_for_replicas", TraceLevel::warning};
/// This event follows that one if only an unclean election can end the wait.
inline constexpr TracePoint waits_for_unclean_election{"node.waits_for_unclean_election"};

/// What a node lacks to be ready.
struct AwaitedByNode {
  std::string why{};  // It is empty if the node lacks nothing.
  bool needs_unclean_election = false;
};

struct ContainerHost {
  /// Returns the random key that this node has made for itself, and makes it at the first call.
  std::function<Result<ClusterKey>()> own_key;
  /// Unless its voters are set, they are those of the settings.
  founding::KnownNodes known = {};
  /// Like BrokerWatch::awaited, for what the node needs besides its vote and its replicas.
  std::function<AwaitedByNode(Broker&)> awaited = {};
};

/// Returns the key of a node that is one of several: `config.cluster_key`, or else the well-known
/// key. Errors: invalid_argument (the settings ask for a protection that needs a secret key).
Result<ClusterKey> key_among_nodes(const BrokerConfig& config);

/// `config.cluster_key` is the key that the operator has given, if any. The callbacks of `watch`
/// are called again after a restart of the broker. A node is ready only once it has its vote, and
/// its replicas are in sync.
/// Errors: as run_broker(), key_among_nodes() and founding::found_or_join().
Result<> run_container(Env& env, const BrokerConfig& config, const ContainerHost& host, Event& stop,
                       const BrokerWatch& watch, const std::vector<FurtherDisk>& further = {});

}  // namespace faultline
