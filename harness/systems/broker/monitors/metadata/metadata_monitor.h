// Compares the metadata of all processes with each other, and checks their invariants
// (checkers/invariants/metadata_watch.h).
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
#include "harness/systems/broker/monitors/logs/commit_monitor.h"

namespace faultline::harness {

class MetadataMonitor {
 public:
  /// Checks the servers whose metadata have changed since their last check. If there are many, each
  /// call checks a few of them in turn. Does not suspend.
  std::vector<checkers::Finding> check(Run& run, std::span<const RunningServer> servers);

 private:
  std::vector<checkers::Finding> check_one(Run& run, std::int32_t node,
                                           const metadata::ClusterImage& image);

  /// The incarnation and the number of applied records of each server.
  std::map<std::string, std::pair<std::uint64_t, std::int64_t>> seen_;
  std::string cluster_id_;  // The id of the monitored cluster.
  std::size_t first_ = 0;   // The server that the next check starts with.
  checkers::MetadataWatch watch_;
};

}  // namespace faultline::harness
