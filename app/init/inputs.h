// Lists the inputs that a program may have, with the likeliest first.
#pragma once

#include "app/init/api_documents.h"
#include "app/init/watched_runs.h"

namespace faultline::harness {

/// Returns its tasks, or else what it has subscribed to in `idle`, a run without input.
std::vector<InputCandidate> message_inputs(const Observation& idle, const Draft& draft,
                                           std::span<const ProjectText> texts);

/// Asks the program for its OpenAPI document, and for each route that the project names.
Result<std::vector<InputCandidate>> routes_at(const std::string& origin,
                                              std::span<const ProjectText> texts,
                                              WatchedRuns& runs);

}  // namespace faultline::harness
