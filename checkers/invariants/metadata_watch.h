// White-box invariants of the metadata themselves: the same log must give the same image.
//
// Every process builds its image of the cluster from the same records in the same order. So
// processes that have applied the same number of records have the same image, whether they applied
// each entry or began with a snapshot. An image that breaks the rules of the metadata is always
// wrong. decision_watch.h checks individual decisions; this file checks the resulting state.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// A process's view of the cluster's metadata.
struct MetadataSnapshot {
  std::int32_t node = 0;
  std::int64_t applied = 0;  // The number of records that the node has applied.
  std::uint64_t digest = 0;  // A digest of the resulting state.
};

/// Compares the metadata of all processes over a whole run.
class MetadataWatch {
 public:
  /// Returns whether a process was seen with this many applied records.
  bool knows(std::int64_t applied) const { return seen_.contains(applied); }
  /// Checks that processes with the same number of records have the same metadata.
  std::vector<Finding> observe(const MetadataSnapshot& now);

 private:
  std::map<std::int64_t, MetadataSnapshot> seen_;  // The first snapshot seen for each record count.
};

/// Checks that the metadata break none of their rules (`broken` lists the violations), and are
/// unchanged when restored from their own snapshot. `restored` is the digest after restoring.
std::vector<Finding> check_metadata(const MetadataSnapshot& now,
                                    const std::vector<std::string>& broken, std::uint64_t restored);

}  // namespace faultline::checkers
