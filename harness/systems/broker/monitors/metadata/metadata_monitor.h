// Compares the metadata of all processes with each other, and checks their invariants
// (checkers/invariants/metadata_watch.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/metadata/image.h"
#include "checkers/invariants/metadata_watch.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class MetadataMonitor final : public Monitor {
 public:
  using Monitor::Monitor;

  void added(const BrokerHost& /*host*/) override { seen_.emplace_back(); }
  /// Checks the servers whose metadata have changed since their last check. If there are many, each
  /// look checks a few of them in turn.
  void look(RunningServers servers) override;

 private:
  void check(std::int32_t node, const metadata::ClusterImage& image);

  std::vector<ImageVersion> seen_;  // By server.
  std::string cluster_id_;          // The id of the monitored cluster.
  std::size_t first_ = 0;           // The server that the next check starts with.
  checkers::MetadataWatch watch_;
};

}  // namespace faultline::harness
