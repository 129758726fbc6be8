// The metrics of a server, under ZooKeeper's names. The command `mntr` prints them with the prefix
// "zk_". /metrics prints them without it, as ZooKeeper's PrometheusMetricsProvider does.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace faultline::zookeeper {

class Service;

struct Metric {
  std::string_view name;
  std::int64_t value = 0;
  std::string_view help;
};

/// Returns the integer metrics, in the order of `mntr`. Only the leader of an ensemble has the
/// metrics about followers.
std::vector<Metric> metrics_of(const Service& service);

/// Returns "standalone", "leader", "follower" or "observer".
std::string_view mode_of(const Service& service);
/// Returns the number of requests that await a response, over all connections.
std::size_t outstanding_of(const Service& service);

}  // namespace faultline::zookeeper
