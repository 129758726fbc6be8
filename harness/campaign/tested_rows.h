// Builds the report rows that summarise a campaign's client activity and the coverage of its
// checks.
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
