// Which topic of a name is the one that counts, while others of that name are on their way out.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "base/uuid.h"
#include "harness/systems/kafka/monitors/commit_monitor.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// The id of the newest topic of that name, if so few brokers are left that may still have part in an older one that they cannot
/// commit anything to it. A broker that has once carried out the newest never goes back: a broker that starts again leads and
/// follows on newer metadata only.
std::optional<Uuid> sole_topic(const RunState& state, const std::string& name, std::span<const RunningServer> servers);

}  // namespace faultline::harness
