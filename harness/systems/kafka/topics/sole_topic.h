// Finds the current topic of a name while older topics of that name are being deleted.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "base/uuid.h"
#include "harness/systems/kafka/monitors/commit_monitor.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Returns the id of the newest topic named `name`, provided that the brokers which may still host
/// an older topic are too few to commit anything to it. A broker that has applied the newest topic
/// never goes back, because a restarted broker leads and follows only on newer metadata.
std::optional<Uuid> sole_topic(const RunState& state, const std::string& name,
                               std::span<const RunningServer> servers);

}  // namespace faultline::harness
