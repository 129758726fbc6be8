// Finds the current topic of a name while older topics of that name are being deleted.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "base/uuid.h"
#include "harness/systems/kafka/monitors/commit_monitor.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Returns the id of the newest topic named `name`, if no older topic of that name can commit
/// records any more. That is the case once too few brokers may still host it. A broker that has
/// applied the newest topic never goes back, because a restarted broker leads and follows only on
/// newer metadata.
std::optional<Uuid> sole_topic(const RunState& state, const std::string& name,
                               std::span<const RunningServer> servers);

}  // namespace faultline::harness
