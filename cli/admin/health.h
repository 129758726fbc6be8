// `faultline health`: what is wrong with a cluster, and what to do about it. The rules are in
// broker/health.
#pragma once

#include "cli/client/client_session.h"
#include "cli/common/ci_output.h"

namespace faultline::cli {

struct HealthOptions {
  ClientOptions client;
  /// The ZooKeeper servers (HOST:PORT,...) to check instead of a Kafka cluster.
  std::string zookeeper;
  bool is_strict = false;  // If true, advice also affects the exit status.
  bool json = false;
  CiOptions ci;
};

/// Returns: ok, failed (there are problems), no_verdict (no broker has sent its metadata), usage.
ExitCode check_health(const HealthOptions& options);

}  // namespace faultline::cli
