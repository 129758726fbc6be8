// The state of a local cluster. It records the processes that `faultline cluster` has started, and
// how to restart them.
//
// The cluster's directory contains:
// - cluster.json: this state;
// - lock: held by the command that is changing the cluster;
// - node-N/server.properties or zoo.cfg: the settings of node N, rewritten before each start;
// - node-N/data/: the node's data directory;
// - node-N/log: the node's output;
// - proxy.log and proxy.revision: the output of the proxy, and the state that it has applied.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/cluster/process.h"
#include "runtime/network.h"

namespace faultline::cli {

struct ClusterNode {
  std::int32_t id = 0;
  bool is_broker = true;
  bool is_controller = true;
  bool is_zookeeper = false;  // If true, the node is neither a broker nor a controller.
  bool votes_first = true;    // True if the node is an initial voter of the quorum.
  std::string directory_id;
  Endpoint listener;  // The address for clients.
  /// The address for the quorum. The port is 0 if the node is only a broker.
  Endpoint controller_listener;
  Endpoint metrics_listener;  // The port is 0 if the node serves no metrics.
  /// If not 0, the proxy has the two listeners above, and the node listens on these ports.
  std::uint16_t back_port = 0;
  std::uint16_t controller_back_port = 0;
  Process process;  // The node's most recently started process.
  /// A node is formatted only once, because a voter that has lost its files must not come back with
  /// its old identity.
  bool is_formatted = false;
  bool is_meant_to_run = false;

  /// The addresses on which the process itself listens.
  Endpoint bound_listener() const {
    return back_port == 0 ? listener : Endpoint{listener.host, back_port};
  }
  Endpoint bound_controller_listener() const {
    return back_port == 0 ? controller_listener : Endpoint{listener.host, controller_back_port};
  }
};

/// A fault on the links between `nodes` and `peers`. The id 0 stands for all clients.
struct LinkFault {
  std::vector<std::int32_t> nodes;
  std::vector<std::int32_t> peers;
  bool is_one_way = false;    // If true, only what `nodes` send is affected.
  std::int64_t delay_ms = 0;  // 0 for a partition.

  bool operator==(const LinkFault&) const = default;
};
inline constexpr std::int32_t clients_id = 0;

/// A further listener of a broker in a container. The proxy opens `port` on all interfaces.
struct PublicListener {
  std::int32_t node = 0;
  std::string name;
  std::uint16_t port = 0;
  Endpoint advertised;
  std::uint16_t back_port = 0;
};

struct ClusterState {
  std::string cluster_id;
  std::int32_t next_id = 1;  // Node ids are never reused.
  /// The port of node 1. Later nodes use consecutive ports. If 0, any free ports are used.
  std::uint16_t first_port = 0;
  std::vector<std::string> settings;
  bool is_secure = false;   // Whether TLS, SCRAM and ACLs are on (cluster_security.h).
  bool has_metrics = true;  // Whether a node opens a port for metrics at its next start.
  std::map<std::int32_t, ClusterNode> nodes;
  bool has_proxy = false;  // Whether new nodes are put behind the proxy (cluster_proxy.h).
  Process proxy;
  std::vector<PublicListener> public_listeners;
  /// Their ports open only when all brokers serve, because tools take an open port for readiness.
  bool is_published = false;
  std::vector<LinkFault> faults;
  std::uint64_t revision = 0;  // Counts the changes that the proxy has to confirm.

  /// Returns whether the node is on the smaller side of a partition, or cut off from the clients.
  bool is_cut_off(std::int32_t id) const;

  /// Errors: not_found; corrupt; io_error.
  static Result<ClusterState> load(const std::string& directory);
  /// Replaces the file as a whole. Errors: io_error.
  Result<> save(const std::string& directory) const;
};

/// Keeps other commands away from the cluster for as long as the lock object exists.
class ClusterLock {
 public:
  /// Errors: locked; io_error.
  static Result<std::unique_ptr<ClusterLock>> take(const std::string& directory);
  ~ClusterLock();
  ClusterLock(const ClusterLock&) = delete;
  ClusterLock& operator=(const ClusterLock&) = delete;

 private:
  explicit ClusterLock(int file) : file_(file) {}
  const int file_;
};

}  // namespace faultline::cli
