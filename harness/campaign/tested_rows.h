// How much a campaign has tested: what the clients did, and what the checks covered.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/campaign/seed_report.h"
#include "reports/row.h"

namespace faultline::harness {

/// Returns the counters summed over all seeds.
std::vector<reports::Row> tested_rows(const std::map<std::uint64_t, SeedReport>& seeds);

}  // namespace faultline::harness
