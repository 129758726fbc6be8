#include "checkers/invariants/metadata_watch.h"

#include <fmt/format.h>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

std::vector<Finding> MetadataWatch::observe(const MetadataSnapshot& now) {
  const MetadataSnapshot& first = seen_.try_emplace(now.applied, now).first->second;
  if (first.digest == now.digest) return {};
  return {finding_about(anomaly::metadata_differ, {},
                        "{} and {} have both applied {} metadata records, and have different "
                        "metadata (digests {} and {})",
                        part::Node{first.node}, part::Node{now.node}, now.applied,
                        fmt::format("{:x}", first.digest), fmt::format("{:x}", now.digest))};
}

std::vector<Finding> check_metadata(const MetadataSnapshot& now,
                                    const std::vector<std::string>& broken,
                                    std::uint64_t restored) {
  std::vector<Finding> findings;
  for (const std::string& rule : broken) {
    add(findings, anomaly::metadata_at_odds, {}, "the metadata of {}, with {} records: {}",
        part::Node{now.node}, now.applied, rule);
  }
  if (restored != now.digest) {
    add(findings, anomaly::metadata_not_restored, {},
        "a snapshot of the metadata of {}, with {} records, restores different metadata",
        part::Node{now.node}, now.applied);
  }
  return findings;
}

}  // namespace faultline::checkers
