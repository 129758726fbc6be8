// LocalCluster manages the nodes of a cluster on this machine, and their directory. Each node is a
// separate process.
//
// A node's settings are saved before it starts, and its process id is saved immediately afterwards.
// So `down` finds the processes that an earlier command left running, even if that command failed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/cluster/cluster_security.h"
#include "cli/cluster/cluster_state.h"
#include "cli/cluster/cluster_view.h"
#include "harness/real/readiness.h"
#include "quorum/raft/types.h"
#include "sim/proxy/free_port.h"

namespace faultline::cli {

struct ClusterPlan {
  std::int32_t brokers = 3;
  /// The number of dedicated controllers. If 0, the brokers are controllers too.
  std::int32_t controllers = 0;
  /// The number of ZooKeeper servers. Their ids follow the ids of the other nodes.
  std::int32_t zookeeper = 0;
  std::uint16_t first_port = 0;
  std::vector<std::string> settings;
  bool is_secure = false;
  bool has_proxy = false;
  std::string cluster_id = {};                        // If empty, the id is random.
  std::vector<PublicListener> public_listeners = {};  // They need the proxy.
};

class LocalCluster {
 public:
  /// Returns whether a cluster has been saved in `directory`.
  static bool exists(const std::string& directory);
  /// Saves a new cluster without starting it. Errors: already_exists; locked; invalid_argument (a
  /// setting); io_error.
  static Result<std::unique_ptr<LocalCluster>> create(const std::string& directory,
                                                      const ClusterPlan& plan);
  /// Errors: not_found; locked; corrupt; io_error.
  static Result<std::unique_ptr<LocalCluster>> open(const std::string& directory);
  /// Opens the cluster read-only, even while another command works on it. Errors: not_found;
  /// corrupt.
  static Result<std::unique_ptr<const LocalCluster>> peek(const std::string& directory);

  const ClusterState& state() const { return state_; }
  /// Errors: invalid_argument: there is no such node.
  Result<const ClusterNode*> node(std::int32_t id) const;
  /// Listeners of the brokers that run and are not paused.
  std::vector<Endpoint> addresses() const;
  /// Those of addresses() that are not cut off, if there are any. The others may report a state
  /// that is long past, or not respond at all.
  std::vector<Endpoint> informants() const;
  /// Listeners of all ZooKeeper servers.
  std::vector<Endpoint> zookeeper_addresses() const;
  /// Returns the client properties file that commands use to connect to the brokers, or an empty
  /// string if no file is needed.
  std::string client_file() const { return client_file_of(directory_); }
  std::string log_of(std::int32_t id) const { return path_of(id) + "/log"; }

  /// Gives each node a port for metrics from its next start on. Errors: io_error.
  Result<> serve_metrics();
  /// Adds a node without starting it. Errors: invalid_argument beyond local_brokers_max; io_error.
  Result<std::int32_t> add_node(bool is_controller);
  /// Requires: the node is not running. Its files are kept.
  Result<> forget_node(std::int32_t id);

  /// Starts the nodes of `ids` that are not running, and continues if one fails to start. Errors:
  /// io_error; invalid_argument.
  Result<> start(const std::vector<std::int32_t>& ids);
  /// Waits until the nodes in `ids` are serving. A node that this object started must also have
  /// logged that it is ready.
  /// Errors: timed_out; closed if a node has exited, with its last output.
  Result<> wait_ready(const std::vector<std::int32_t>& ids, std::int64_t timeout_ms);
  /// Waits until all replicas on this node are in sync. Only then can another node stop without
  /// taking partitions below min.insync.replicas. Requires: wait_ready() has succeeded.
  /// Errors: timed_out, with the lagging partitions; closed, as above.
  Result<> wait_in_sync(std::int32_t id, std::int64_t timeout_ms) const;
  /// Waits until the controller has fenced a stopped broker. The session of a killed broker takes a
  /// while to expire.
  /// Errors: timed_out.
  Result<> wait_fenced(std::int32_t id, std::int64_t timeout_ms) const;
  /// Asks all nodes of `ids` to shut down at the same time. Calls `progress` for each node that has
  /// exited.
  /// Returns: the nodes that had to be killed because they did not exit in time.
  Result<std::vector<std::int32_t>> stop(const std::vector<std::int32_t>& ids,
                                         std::int64_t timeout_ms,
                                         const std::function<void(std::int32_t)>& progress);
  /// Errors: not_found if the node is not running.
  Result<> kill(std::int32_t id);
  Result<> pause(std::int32_t id);
  Result<> resume(std::int32_t id);

  // The proxy (cluster_proxy.h). Errors: closed if it has exited, with its last output; timed_out.

  /// Hands the node's addresses to the proxy. Requires: the node is not running.
  Result<> move_behind_proxy(std::int32_t id);
  /// Returns once these faults, and no others, are in force.
  Result<> set_faults(std::vector<LinkFault> faults);
  /// Starts the proxy if the cluster has one, and waits until it has applied the saved state.
  Result<> update_proxy();
  /// Takes the settings and the public listeners of `plan`, because a restarted container may have
  /// other ones. Ends all faults. Errors: invalid_argument if a node is running, or if the number
  /// of brokers differs.
  Result<> follow_plan(const ClusterPlan& plan);
  /// Opens the ports of the public listeners.
  Result<> publish();
  /// Ends all faults too.
  Result<> stop_proxy();

 private:
  LocalCluster(std::string directory, std::unique_ptr<ClusterLock> lock)
      : directory_(std::move(directory)), lock_(std::move(lock)) {}

  std::string path_of(std::int32_t id) const { return directory_ + "/node-" + std::to_string(id); }
  Result<std::int32_t> make_node(bool is_controller);
  Result<> choose_back_ports(ClusterNode& node, sim::proxy::FreePorts& free);
  Result<> choose_metrics_port(ClusterNode& node) const;
  sim::proxy::FreePorts free_ports() const;
  std::string listener_properties(const ClusterNode& node) const;
  std::string properties_of(const ClusterNode& node) const;
  Result<> update_properties() const;
  /// Errors: invalid_argument if the settings conflict.
  Result<std::string> checked_properties_of(const ClusterNode& node) const;
  /// Errors: invalid_argument.
  Result<std::string> zoo_cfg_of(const ClusterNode& node) const;
  Result<std::vector<std::string>> prepare_broker(ClusterNode& node);
  Result<std::vector<std::string>> prepare_zookeeper(const ClusterNode& node) const;
  Result<> check_settings() const;
  Result<> start_one(ClusterNode& node);
  bool has_said_ready(std::int32_t id);
  /// Polls the cluster at `addresses` until `missing(view)` returns an empty string.
  /// Errors: timed_out, with the text from `missing`; closed if a node in `ids` has exited.
  Result<> wait_until(const std::vector<std::int32_t>& ids, const std::vector<Endpoint>& addresses,
                      std::int64_t timeout_ms,
                      const std::function<std::string(const ClusterView&)>& missing) const;
  Result<> give_key_if_new(const std::string& data) const;
  Result<> format_once(ClusterNode& node);
  Result<raft::VoterSet> first_voters() const;
  Result<> save() const { return state_.save(directory_); }

  const std::string directory_;
  const std::unique_ptr<ClusterLock> lock_;
  ClusterState state_;
  /// For each node that this object started, the listener of its latest start.
  std::map<std::int32_t, harness::ReadinessListener> readiness_;
};

}  // namespace faultline::cli
