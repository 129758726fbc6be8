// ClusterHealth tracks whether the brokers could serve an application, and whether a reader can
// trust the end offsets that they report.
#pragma once

#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

class ClusterHealth {
 public:
  /// Requires: both arguments outlive this object.
  ClusterHealth(const Run& run, const KafkaDeployment& cluster);

  /// A server that is down is ignored if the other servers have taken over all of its work.
  bool can_serve() const;

  /// A leader that does not know about its successor reports an end offset that is too low. Call
  /// this several times a second.
  void note_leaders();
  /// Returns the time until which the brokers may have disagreed about the leaders.
  Time leaders_unsure_until() const { return leaders_unsure_until_; }

 private:
  const Broker* running_server(const std::string& name) const;

  const Run& run_;
  const KafkaDeployment& cluster_;
  const NodeNames servers_;
  Time leaders_unsure_until_{};
};

}  // namespace faultline::harness
