// What the harness knows about the state of a cluster. protocol_view.h asks any broker for it, and
// harness/systems/broker/memory_view.h reads it from our simulated one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "harness/systems/kafka/liveness_failure.h"
#include "harness/systems/kafka/spec/targets.h"
#include "reports/row.h"

namespace faultline::client {
class Admin;
}

namespace faultline::harness {

/// Conformance scripts need a stable cluster, because only then does each request have a single
/// correct response.
struct Stability {
  /// Grows with each fault, each start of a server, and each election of the quorum.
  std::uint64_t disturbances = 0;
  /// No fault is in force, and all brokers serve.
  bool is_healthy = false;
  /// The cluster is healthy, all servers have the same metadata, and no partition waits for a
  /// replica or for its preferred leader.
  bool is_settled = false;
  /// The time at which the cluster was first seen to be settled after its last disturbance.
  Time settled_since{};
  Duration fetch_backoff = 1s;  // How long a follower pauses after a failed fetch.
};

/// Identifies the copy of a partition's log that consumers are reading.
///
/// Replicas compact at different times. A consumer that reads the start of one copy and the rest of
/// another can get a value from the first, and miss its tombstone, which the second has purged. The
/// copy changes with the leader, and when the leader repairs its log from another replica.
struct ServedLog {
  std::int32_t leader_epoch = 0;
  std::uint64_t incarnation = 0;  // Of the leader's process.
  std::uint64_t repair_count = 0;

  bool operator==(const ServedLog&) const = default;
};

/// Only refresh() suspends.
class ClusterView {
 public:
  virtual ~ClusterView() = default;

  /// Called once the topics exist. May run the world. Returns: whether their leaders are known.
  virtual bool begin() = 0;
  /// Returns the ids of the servers that have the role.
  virtual std::vector<std::int32_t> ids_of(const Target& target) const = 0;
  /// Returns whether the brokers list the request, in this version if one is given. Requires:
  /// begin() has succeeded.
  virtual bool lists(protocol::ApiKey /*request*/,
                     std::optional<protocol::Version> /*version*/ = {}) const {
    return true;
  }
  /// Makes stability() current. A view that has to ask the brokers does so through `admin`.
  virtual void refresh(client::Admin& /*admin*/) {}
  virtual Stability stability() = 0;
  /// Returns what keeps the scenario's partitions from having all of their replicas in sync.
  virtual LivenessFailure not_converged() const = 0;
  /// Returns the id of the newest topic with this name. Requires: begin() has succeeded.
  virtual Uuid topic_id(const std::string& name) const = 0;
  /// Returns the id of the topic with this name, once no older one can accept writes.
  virtual std::optional<Uuid> sole_topic(const std::string& name) const = 0;
  /// Returns an entry for each server that believes that it leads the partition.
  virtual std::vector<ServedLog> served_logs(const TopicPartition& partition) const = 0;
  /// Returns the largest lag of a running replica, or nothing if the partition has no working
  /// leader. Requires: the cluster has Capability::memory.
  virtual std::optional<std::int64_t> replica_lag(const TopicPartition& partition) const = 0;
  virtual std::vector<reports::Row> status() const = 0;
};

}  // namespace faultline::harness
