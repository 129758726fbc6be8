// ClusterHealth tracks whether the brokers could serve an application, and whether a reader can
// trust the end offsets that they report.
#pragma once

#include "harness/systems/broker/deployment.h"

namespace faultline::harness {

class ClusterHealth {
 public:
  /// Requires: both arguments outlive this object.
  ClusterHealth(const Run& run, const BrokerInsides& cluster);

  /// Returns whether the cluster can serve all partitions. Servers may be down if the others have
  /// taken over all of their work.
  bool can_serve() const;
  /// Returns whether all servers run, and each of them sees all replicas in sync.
  bool has_all_replicas() const;
  /// Returns the end of each leader's log, by partition. It is empty unless has_all_replicas().
  std::map<std::string, std::int64_t> log_ends() const;

  /// Records whether the brokers disagree about the leaders. This matters because a deposed leader
  /// may report an end offset that is too low. Call this several times a second.
  void note_leaders();
  /// Returns the time until which the brokers may have disagreed about the leaders.
  Time leaders_unsure_until() const { return leaders_unsure_until_; }

 private:
  const Broker* running_server(const std::string& name) const;

  const Run& run_;
  const BrokerInsides& cluster_;
  const NodeNames servers_;
  Time leaders_unsure_until_{};
};

}  // namespace faultline::harness
