// Compares the metadata of all processes with each other, and checks their invariants
// (checkers/invariants/metadata_watch.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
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
  /// A topic as it was in the last image. While it stays so, it is neither encoded nor checked.
  struct KnownTopic {
    std::vector<metadata::PartitionRecord> partitions{};
    std::uint64_t digest = 0;
    bool has_passed = false;  // Whether an image with these partitions and `brokers_` was right.
  };

  void check(std::int32_t node, const metadata::ClusterImage& image);
  void follow_topics(const metadata::ClusterImage& image);
  bool do_changes_pass(const metadata::ClusterImage& image) const;

  std::vector<ImageVersion> seen_;  // By server.
  std::string cluster_id_;          // The id of the monitored cluster.
  std::size_t first_ = 0;           // The server that the next check starts with.
  checkers::MetadataWatch watch_;
  std::map<Uuid, KnownTopic> topics_;
  std::map<metadata::BrokerId, metadata::BrokerRecord> brokers_;  // Those of the last image.
};

}  // namespace faultline::harness
