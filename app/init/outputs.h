// Puts the outputs that a run has shown into a draft. Pure.
#pragma once

#include "app/init/observation.h"
#include "app/project/draft.h"

namespace faultline::harness {

/// While the form of the input is unknown, only its name tells a dead letter from a result.
bool is_named_like_dead_letters(const std::string& output);

/// Retries and traces have the ids of the input too, and a correct program may lose them.
bool may_be_result(const std::string& output);

/// Adds `writes`, `dead_letter` and `responses`. Only the outputs in `proven` are active.
void add_outputs(const Observation& seen, const std::set<std::string>& proven, Draft& draft);

}  // namespace faultline::harness
