// What the check after an episode asks the workload of groups and pipelines.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/kafka/workloads/scenario_clients.h"

namespace faultline::harness {

/// Returns the topics that the members of the table now ask for. With `changes`, those may be fewer
/// than the table has, or none.
std::vector<std::string> subscribed_topics(const ScenarioClients& clients, const Members& table);

}  // namespace faultline::harness
