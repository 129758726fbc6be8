// Asks each broker of a healed cluster for its metadata, until all tell the same
// (checkers/invariants/observed/metadata_agreement.h).
#pragma once

#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

inline constexpr std::string_view metadata_reader_name = "metadata-reader";

/// Reports `metadata-differ` if the brokers do not agree within the liveness bound, or
/// `no-progress` if one does not respond. Returns: whether they agree. Suspends.
bool compare_metadata(Env& env, RunState& state);

}  // namespace faultline::harness
