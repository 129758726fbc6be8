// The rows of the summary of `run` that only Kafka has: brokers, topics, records.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/campaign/seed_report.h"
#include "harness/scenario/scenario.h"
#include "reports/text.h"

namespace faultline::harness {

/// The servers, topics, clients and settings of one seed. Requires: `drawn` was drawn (harness/scenario/draw.h).
std::vector<reports::Row> setup_rows(const Scenario& drawn);

/// What the clients did and what the checks covered, added up over all seeds.
std::vector<reports::Row> tested_rows(const std::map<std::uint64_t, SeedReport>& seeds);

}  // namespace faultline::harness
