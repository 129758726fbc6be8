// The response of `faultline drive` to `finish`: what `run` says about the run that was driven.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "cli/testing/run.h"
#include "cli/testing/run_input.h"
#include "harness/campaign/seed_answer.h"

namespace faultline::cli {

/// The scenario of `input` lists the steps. The run is repeated only for a report, if `options` has
/// a folder for one.
nlohmann::ordered_json finished_json(const RunOptions& options, const RunInput& input,
                                     const harness::SeedAnswer& answer, double seconds);

}  // namespace faultline::cli
