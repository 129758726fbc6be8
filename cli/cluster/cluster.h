// `faultline cluster up | status | kill | pause | resume | restart | add | remove | down`: servers on loopback, a process each.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ClusterOptions {
  enum class Action : std::uint8_t { up, status, kill, pause, resume, restart, add, remove, down };

  Action action = Action::status;
  std::string directory;
  std::int32_t node = 0;  // kill, pause, resume, restart, remove
  /// up; 0: keep the cluster's count, or for a new cluster 3 unless `zookeeper` is set
  std::int32_t brokers = 0;
  std::int32_t controllers = 0;       // up; 0: brokers are controllers too
  std::int32_t zookeeper = 0;         // up: servers of a ZooKeeper ensemble
  std::uint16_t port = 0;             // up: the port of the first node; 0: any free ports
  std::vector<std::string> settings;  // up: KEY=VALUE for every node
  bool secure = false;                // up: TLS, SCRAM and ACLs
  bool votes = false;                 // add: the new node becomes a controller and a voter
  bool force = false;                 // remove: even if the node holds replicas
  bool json = false;                  // status
  std::int64_t timeout_ms = 30'000;   // how long to wait until nodes are ready or stopped
};

ExitCode cluster(const ClusterOptions& options);

}  // namespace faultline::cli
