// ClusterHealth: whether the brokers could serve an application, and whether a reader can trust the ends that they tell.
#pragma once

#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

class ClusterHealth {
 public:
  /// Requires: both outlive this.
  ClusterHealth(const Run& run, const KafkaDeployment& cluster);

  /// A server that is down does not count if the others have taken over all of its work.
  bool can_serve() const;

  /// A leader that does not know of its successor tells a reader an end that is too early. Call this several times a second.
  void note_leaders();
  /// The brokers may not have agreed on their leaders until then.
  Time leaders_unsure_until() const { return leaders_unsure_until_; }

 private:
  const Broker* running_server(const std::string& name) const;

  const Run& run_;
  const KafkaDeployment& cluster_;
  const NodeNames servers_;
  Time leaders_unsure_until_{};
};

}  // namespace faultline::harness
