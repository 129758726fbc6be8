// `faultline cluster` starts servers on the loopback interface, and injects faults into them. Each
// server is a separate process.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

/// Each node is a process with several ports and threads on one machine.
inline constexpr std::int32_t local_brokers_max = 100;
inline constexpr std::int32_t local_controllers_max = 25;

struct ClusterOptions {
  enum class Action : std::uint8_t {
    up,
    status,
    kill,
    pause,
    resume,
    restart,
    add,
    remove,
    down,
    partition,
    delay,
    heal,
    proxy
  };

  Action action = Action::status;
  std::string directory;
  std::int32_t node = 0;  // The target of `kill`, `pause`, `resume`, `restart` and `remove`.
  /// The number of brokers that `up` starts. If 0, an existing cluster keeps its count, and a new
  /// cluster gets 3 unless it has only ZooKeeper servers.
  std::int32_t brokers = 0;
  /// The number of dedicated controllers that `up` starts. If 0, the brokers are controllers too.
  std::int32_t controllers = 0;
  std::int32_t zookeeper = 0;         // The number of ZooKeeper servers that `up` starts.
  std::uint16_t port = 0;             // The port of the first node. If 0, `up` chooses free ports.
  std::vector<std::string> settings;  // The KEY=VALUE settings that `up` gives to every node.
  bool secure = false;                // If true, `up` enables TLS, SCRAM and ACLs.
  bool metrics = false;    // If true, `up` opens ports for metrics in a secure cluster too.
  bool proxy = false;      // If true, `up` puts the nodes behind the proxy at once.
  bool container = false;  // If true, `up` follows container_plan.h.
  std::string config;      // The container's properties file, if it has one.
  /// The two sides of `partition` and `delay`, as lists of ids, "servers" and "clients".
  std::string nodes;
  std::string peers = "servers,clients";
  bool is_one_way = false;
  std::int64_t delay_ms = 0;
  bool votes = false;                // If true, `add` makes the new node a controller and a voter.
  bool force = false;                // If true, `remove` proceeds even if the node holds replicas.
  bool json = false;                 // If true, `status` prints JSON.
  std::int64_t timeout_ms = 30'000;  // The time to wait until nodes are ready or stopped.
};

ExitCode cluster(const ClusterOptions& options);

}  // namespace faultline::cli
