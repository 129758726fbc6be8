// OperatorActions makes the requests of each kind of action (spec/actions.h), looks whether the
// action has had its effect, and tells the checks what it may have changed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/client/admin/layout.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/topic_admin.h"

namespace faultline::harness {

/// One action, from its first request to its end.
struct ActionProgress {
  TimedAction action;
  bool may_have_effect = false;
  Node value{};  // What a step returns.
  /// For stop_member: how often each member that it stops had exited gracefully before.
  std::map<std::string, std::uint64_t> exits{};
  /// For reassign: the number of requests to move or to cancel that its partition had had with it.
  std::uint64_t move_number = 0;
};

enum class ActionEffect : std::uint8_t {
  pending,
  seen,
  overtaken,  // It will not be seen, because a later action or a fault has come first.
};

/// Each function suspends.
class OperatorActions {
 public:
  OperatorActions(Env& env, ScenarioClients& clients);

  /// Makes one attempt. Returns: whether the cluster has accepted it.
  client::ClientResult<> request(ActionProgress& progress);
  /// Returns whether the response to request() does not yet show the effect.
  static bool needs_look(ActionKind kind);
  /// Requires: request() has succeeded.
  client::ClientResult<ActionEffect> look(ActionProgress& progress);
  /// Removes the throttles and quotas that actions may have set, as the healing ends a fault.
  /// Otherwise a move or a client could outlast the final checks.
  void lift_limits();
  bool has_limits() const;

 private:
  client::ClientResult<> alter_config(const TimedAction& action);
  client::ClientResult<> recreate_topic(const std::string& topic);
  client::ClientResult<client::Offsets> offsets_to_reset(const TimedAction& action);
  client::ClientResult<> reset_offsets(ActionProgress& progress);
  client::ClientResult<> add_broker(const std::string& broker);
  client::ClientResult<client::ClusterLayout> layout_after_moves();
  client::ClientResult<> drain(ActionProgress& progress);
  client::ClientResult<> add_partitions(const ActionProgress& progress);
  client::ClientResult<> set_quota(ActionProgress& progress);
  client::ClientResult<> stop_members(ActionProgress& progress);

  client::ClientResult<ActionEffect> look_at_move(const ActionProgress& progress);
  client::ClientResult<ActionEffect> look_at_drain(ActionProgress& progress);
  client::ClientResult<ActionEffect> look_at_growth(const TimedAction& action);
  ActionEffect look_at_members(const ActionProgress& progress) const;

  std::int32_t total_of(const TimedAction& growth) const;
  std::vector<std::string> throttles() const;

  Env& env_;
  ScenarioClients& clients_;
  RunState& state_;
  const std::string node_{operator_name};
  TopicAdmin topics_;
  std::optional<std::int32_t> process_;  // The history has it from the first reset on.
  std::map<TopicPartition, std::uint64_t> move_requests_;
  std::map<std::string, std::set<std::string>> quotas_;  // The keys that may be set, by client id.
};

}  // namespace faultline::harness
