// A snapshot is the state of a whole cluster at one moment, as plain data. `run --live` prints the
// changes between snapshots, and a hunt uses their parts to detect new states. Taking a snapshot
// does not affect the run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/systems/broker/monitors/running_server.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/row.h"

namespace faultline::harness {

struct Snapshot {
  /// The quorum state of a running server.
  struct Server {
    std::string name;
    bool votes = false;
    bool leads = false;  // Whether the server believes that it is the leader.
    std::int64_t term = 0;
    std::int64_t last_term = 0;    // The last term in the server's log.
    std::int64_t uncommitted = 0;  // The number of uncommitted entries in the server's log.
  };
  enum class Standing : std::uint8_t { in_sync, eligible, outside };
  enum class Role : std::uint8_t { down, idle, follower, leader };
  /// `standing` comes from the controller's metadata. The other fields are the replica's own state.
  struct Replica {
    std::int32_t broker = 0;
    Standing standing = Standing::outside;
    Role role = Role::down;
    bool proposes = false;  // Whether the replica is proposing a new ISR.
    std::int32_t leader_epoch = -1;
    std::int32_t last_epoch = -1;  // The last epoch in the replica's log.
    std::int64_t log_end = 0;
  };
  struct Partition {
    std::string name;
    std::int32_t leader = -1;
    std::int32_t leader_epoch = 0;
    std::vector<Replica> replicas;
  };

  std::vector<Server> servers;
  /// The partitions of the scenario's topics. The list is empty while no server is running.
  std::vector<Partition> partitions;
};

Snapshot::Server snapshot_of_server(const RunningServer& server);
/// Leaves the name empty.
Snapshot::Partition snapshot_of_partition(const metadata::PartitionRecord& record,
                                          RunningServers servers);
Snapshot snapshot_of(const KafkaSpec& spec, RunningServers servers);

/// Returns one row for the quorum and one row for each partition.
std::vector<reports::Row> status_of(const Snapshot& snapshot);

}  // namespace faultline::harness
