// The processes of a cluster that run at this moment, as the monitors and the faults read them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include "broker/node/broker.h"

namespace faultline::harness {

/// It is valid until the world runs again.
struct RunningServer {
  std::string_view name;
  std::uint64_t incarnation = 0;
  const Broker* broker = nullptr;
  std::size_t index = 0;  // The server's position among all servers, running or not.

  bool has_replicas() const { return broker->config().has_broker_role(); }
};

using RunningServers = std::span<const RunningServer>;

/// Identifies the metadata of one process at one time. While it is equal, so are those metadata.
struct ImageVersion {
  std::size_t server = 0;
  std::uint64_t incarnation = 0;
  std::int64_t applied = -1;

  static ImageVersion of(const RunningServer& server) {
    return {server.index, server.incarnation, server.broker->image().applied()};
  }
  bool operator==(const ImageVersion&) const = default;
};

/// Returns the first server with the newest committed metadata, or nullptr if there is no server.
const RunningServer* best_informed(RunningServers servers);
/// Returns the metadata of that server.
const metadata::ClusterImage* newest_image(RunningServers servers);

/// Returns the broker's open replica whose log has this directory, or nullptr.
/// Requires: the broker role.
const Partition* replica_in(const Broker& broker, std::string_view directory);

}  // namespace faultline::harness
