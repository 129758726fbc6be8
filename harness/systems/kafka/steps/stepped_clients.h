// Which clients of a scenario do only what its steps tell them, and how a step names one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Returns whether the scenario lists steps, or a driver chooses them.
bool is_run_by_steps(const Scenario& scenario);

/// One node of a [[producer]], a [[consumer]], a [[group]] or a [[share_group]].
struct StepClient {
  std::string node;
  std::string_view table;
  std::int64_t count = 1;  // The number of nodes of that table.
  /// Whether its table has a `rate`, or another `every` than the default. It then takes no steps.
  bool has_own_rate = false;
  // Exactly one of these is set.
  const Producer* producer = nullptr;
  const Consumer* consumer = nullptr;
  const Group* group = nullptr;
  const ShareGroup* share_group = nullptr;
};

std::vector<StepClient> step_clients(const Scenario& scenario);
/// `name` is that of a node, or of a table with one node.
std::optional<StepClient> find_step_client(const Scenario& scenario, std::string_view name);
/// Returns whether the node or table `name` is idle during the workload, except for its steps.
bool follows_steps(const Scenario& scenario, std::string_view name);

/// The node that performs `read` and `fetch_offsets`. No fault can name it.
inline constexpr std::string_view step_reader_name = "step-reader";

}  // namespace faultline::harness
