// Holds the metadata of all processes against each other, and against their own rules (checkers/invariants/metadata_watch.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/metadata/image.h"
#include "checkers/invariants/metadata_watch.h"
#include "harness/systems/kafka/monitors/commit_monitor.h"

namespace faultline::harness {

class MetadataMonitor {
 public:
  /// Looks at those whose metadata have moved since it looked at them last; of many, at some in turn. Does not suspend.
  std::vector<checkers::Finding> check(Run& run, std::span<const RunningServer> servers);

 private:
  std::vector<checkers::Finding> check_one(Run& run, std::int32_t node, const metadata::ClusterImage& image);

  std::map<std::string, std::pair<std::uint64_t, std::int64_t>> seen_;  // incarnation and records, by server
  std::string cluster_id_;                                              // of the cluster that is watched
  std::size_t first_ = 0;                                               // who comes first with the next look
  checkers::MetadataWatch watch_;
};

}  // namespace faultline::harness
