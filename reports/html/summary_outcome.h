// Gives a report the outcome of its run, its history or its drill.
#pragma once

#include <string_view>

#include "reports/conclusion.h"
#include "reports/html/summary.h"

namespace faultline::reports {

/// Sets the verdict and the headline of `summary`. The verdict is the stored form of `outcome`, so
/// outcome_of_verdict() returns that outcome for it. It is the command's own `word` only if that
/// stands for `outcome`. `reason` explains the outcome in one line, and may be empty.
void set_outcome(Summary& summary, Outcome outcome, std::string_view word, std::string_view reason);

}  // namespace faultline::reports
