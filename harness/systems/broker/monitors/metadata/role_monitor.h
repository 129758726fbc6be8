// Compares each broker with the metadata (checkers/invariants/cluster_invariants.h). A broker epoch
// has one process, a leader epoch has one leader, and each replica has the role and the settings
// that its broker claims to have applied.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/invariants/cluster_invariants.h"
#include "harness/systems/broker/monitors/metadata/view_monitor.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class RoleMonitor final : public Monitor {
 public:
  RoleMonitor(WatchedCluster& cluster, const ViewMonitor& views)
      : Monitor(cluster), views_(views) {}

  void added(const BrokerHost& /*host*/) override { images_.emplace_back(); }
  void look(RunningServers servers) override;

 private:
  /// The numbers that the rule of roles reads.
  struct Standing {
    std::optional<checkers::CarriedOut::Role> decided{};
    std::optional<checkers::CarriedOut::Role> held{};
    bool is_configured = false;
    std::int64_t segment_bytes = 0;  // This one and the next are those of the log.
    std::int64_t retention_bytes = 0;

    bool operator==(const Standing&) const = default;
  };
  /// The last inputs with which a replica has passed each rule.
  struct Passed {
    std::optional<std::int32_t> led_epoch{};
    std::optional<Standing> standing{};
    metadata::ConfigValues decided_settings{};
    TopicConfig settings{};
  };

  void check_registration(const RunningServer& server);
  void check_roles(const RunningServer& server);
  Recheck check_role(const Broker& broker, const Partition& partition);
  Recheck check_leader(const Broker& broker, const Partition& partition);

  const ViewMonitor& views_;
  ReplicaTable::Changes changed_roles_{cluster_.replicas()};
  ReplicaTable::Changes changed_leaders_{cluster_.replicas()};
  std::vector<ImageVersion> images_;  // The metadata of each server at its last check of roles.
  ByReplica<Passed> passed_;
  checkers::ClusterWatch watch_;
};

}  // namespace faultline::harness
