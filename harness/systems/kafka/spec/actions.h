// The actions of an operator. One table gives their names and keys, both for [[action]] and for
// steps. actions/operator_actions.h carries them out.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/steps/performer.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// The arguments of an action that is a step. The kind of `action` decides which keys it has.
struct ActionStep {
  TimedAction action;
};

void describe(Fields& fields, TimedAction& action);
void describe(Fields& fields, ActionStep& step);

/// When such a step begins, its action joins KafkaSpec::actions of the run. So the checks know what
/// it makes legal, even if a driver has only just chosen it.
std::span<const StepKind> action_step_kinds();

/// Validates the [[action]] tables, and the keys that keep brokers and partitions for them to add.
/// Requires: the topics, the clients and the cluster's shape were read.
void check_actions(const Scenario& scenario, Problems& problems);

/// Returns the nodes that the action's `client` means: one node, or all nodes of a table.
std::vector<std::string> clients_of(const Scenario& scenario, const TimedAction& action);
/// Returns the nodes of all groups, pipelines and share groups.
std::vector<std::string> member_names(const Scenario& scenario);

/// The value with which set_quota removes a quota.
inline constexpr std::string_view no_quota = "none";

}  // namespace faultline::harness
