// The figures of a server, under ZooKeeper's names. The word `mntr` prints them with "zk_" in front, and /metrics without, as
// ZooKeeper's PrometheusMetricsProvider does.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace faultline::zookeeper {

class Service;

struct Figure {
  std::string_view name;
  std::int64_t value = 0;
  std::string_view help;
};

/// The whole numbers, in the order of `mntr`. Only the leader of an ensemble has those about its followers.
std::vector<Figure> figures_of(const Service& service);

/// "standalone", "leader", "follower" or "observer".
std::string_view mode_of(const Service& service);
/// Requests of all connections that wait for their response.
std::size_t outstanding_of(const Service& service);

}  // namespace faultline::zookeeper
