// What the tests of the white-box watches share.
#pragma once

#include <catch2/catch.hpp>
#include <string_view>
#include <vector>

#include "checkers/invariants/cluster_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// One finding, of that name, with words to it.
inline void has_only(const std::vector<Finding>& findings, std::string_view name) {
  REQUIRE(findings.size() == 1);
  CHECK(findings[0].anomaly == name);
  CHECK_FALSE(findings[0].sentence.empty());
}

/// A partition led by node 1, with 2 in its ISR and 3 eligible beside it.
inline const PartitionView view{
    .partition = "t-0", .leader = 1, .leader_epoch = 3, .replicas = {1, 2, 3}, .isr = {1, 2}, .elr = {3}};

}  // namespace faultline::checkers
