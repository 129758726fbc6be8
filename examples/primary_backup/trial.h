// The trial: power fails and the network is cut as a scenario says. At its end the primary burns, and the backup must know all
// that was answered.
#pragma once

#include "examples/primary_backup/log.h"
#include "property/check.h"

namespace primary_backup {

faultline::property::CheckResult check_nothing_is_lost(const Config& config, faultline::campaign::SeedRange seeds);

}  // namespace primary_backup
