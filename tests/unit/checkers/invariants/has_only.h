// Shared helpers for the tests of the white-box watches.
#pragma once

#include <string_view>
#include <vector>

#include "catch2.h"
#include "checkers/invariants/cluster_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// Checks that there is exactly one finding, and that it has this name and a description.
inline void has_only(const std::vector<Finding>& findings, std::string_view name) {
  REQUIRE(findings.size() == 1);
  CHECK(findings[0].anomaly == name);
  CHECK_FALSE(findings[0].sentence.empty());
}

/// Returns the findings as "anomaly/variant", or an empty string if there is none.
inline std::string ids_of(const std::vector<Finding>& findings) {
  std::string ids;
  for (const Finding& finding : findings)
    ids += (ids.empty() ? "" : " ") + finding.anomaly + "/" + finding.variant;
  return ids;
}
inline std::string ids_of(const std::optional<Finding>& finding) {
  return finding ? ids_of(std::vector{*finding}) : "";
}

/// A partition with node 1 as its leader, node 2 in its ISR, and node 3 in its ELR.
inline const PartitionView view{.partition = "t-0",
                                .leader = 1,
                                .leader_epoch = 3,
                                .replicas = {1, 2, 3},
                                .isr = {1, 2},
                                .elr = {3}};

}  // namespace faultline::checkers
