// White-box invariants of the metadata themselves: one log, one picture.
//
// Every process builds its picture of the cluster from the same records in the same order. So a process that has applied as many
// of them has the same picture, whether it followed entry by entry or began with a snapshot; and a picture that breaks the rules
// of the metadata is wrong however it came about. Decisions are judged elsewhere (decision_watch.h); this is about what they add
// up to.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// What a process holds for the cluster's metadata.
struct MetadataSnapshot {
  std::int32_t node = 0;
  std::int64_t applied = 0;  // records that it has taken in
  std::uint64_t digest = 0;  // of all that they add up to
};

/// Over a whole run.
class MetadataWatch {
 public:
  /// Whether a process was seen with as many records.
  bool knows(std::int64_t applied) const { return seen_.contains(applied); }
  /// Two processes with as many records have the same metadata.
  std::vector<Finding> observe(const MetadataSnapshot& now);

 private:
  std::map<std::int64_t, MetadataSnapshot> seen_;  // the first one with so many records
};

/// Metadata break none of their rules (`broken` lists them), and are the same when they are taken from a snapshot of themselves,
/// which then has the digest `restored`.
std::vector<Finding> check_metadata(const MetadataSnapshot& now, const std::vector<std::string>& broken, std::uint64_t restored);

}  // namespace faultline::checkers
