// The trial: power fails and the network is cut as a scenario says. At its end the primary burns, and the backup must know all
// that was answered.
#pragma once

#include <string>

#include "examples/primary_backup/log.h"
#include "harness/property/check.h"

namespace primary_backup {

/// `out`: the folder for the page of a failure; empty: none.
faultline::property::CheckResult check_nothing_is_lost(const Config& config, faultline::harness::SeedRange seeds,
                                                       const std::string& out = {});

}  // namespace primary_backup
