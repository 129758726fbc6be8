// Asks a cluster for the status that `faultline cluster` needs: which brokers serve, which
// partitions each broker leads, and which node leads the quorum.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/network.h"

namespace faultline::cli {

struct BrokerShare {
  std::int32_t leads = 0;     // The number of partitions that the broker leads.
  std::int32_t replicas = 0;  // The number of replicas that the broker holds.
  /// The partitions whose replica on this broker is not in sync.
  std::vector<std::string> out_of_sync{};
  bool is_fenced = false;
};

struct ClusterView {
  std::map<std::int32_t, BrokerShare> brokers;
  std::optional<std::int32_t> quorum_leader;
  std::int32_t leaderless = 0;  // The number of partitions without a leader.
  std::string failure_reason;   // The reason why the view has no data, or empty if it has data.
  std::string hidden;           // The reason why the view may lack topics, or empty.

  bool serves(std::int32_t broker) const {
    const auto found = brokers.find(broker);
    return found != brokers.end() && !found->second.is_fenced;
  }
};

/// Queries the first broker of `addresses` that responds, waiting up to `timeout_ms`. `client_file`
/// has the same meaning as --command-config.
ClusterView look_at_cluster(const std::vector<Endpoint>& addresses, std::int64_t timeout_ms,
                            const std::string& client_file);

/// Returns a list such as "127.0.0.1:9092,127.0.0.1:9093".
std::string bootstrap_of(const std::vector<Endpoint>& addresses);

}  // namespace faultline::cli
