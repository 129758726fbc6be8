// The required runs for one service of a test with checks. Pure.
//
// A service has many statements, and a mistake lies between two particular ones. So the faults that
// leave work half done, repeat it or reorder it come at each row, and all other kinds only once.
#pragma once

#include "app/plan/matrix.h"

namespace faultline::harness {

std::vector<PlannedRun> system_runs(std::span<const MatrixRow> rows, const FaultSetting& setting);

}  // namespace faultline::harness
