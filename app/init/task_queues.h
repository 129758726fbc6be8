// Recognises a task queue by the keys and the queues that its worker uses, and drafts the command
// for `enqueue`. That command calls the project's own copy of the framework.
#pragma once

#include <span>

#include "app/explain/settings.h"
#include "app/init/observation.h"
#include "app/init/samples.h"
#include "app/project/draft.h"

namespace faultline::harness {

/// Returns whether one of those frameworks keeps its own state in this queue or key.
bool is_state_of_framework(const std::string& channel);

/// Returns nothing if the program is no worker of Celery, RQ, BullMQ or Bull.
std::vector<InputCandidate> task_inputs(const Observation& seen, const Draft& draft,
                                        std::span<const ProjectText> files);

}  // namespace faultline::harness
