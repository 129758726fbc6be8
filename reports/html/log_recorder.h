// Collects the states of one log's replicas as they change.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "reports/html/diagram.h"

namespace faultline::reports {

class LogRecorder {
 public:
  explicit LogRecorder(LogTimeline empty) : log(std::move(empty)) {}

  /// Returns: the replica's previous state, if `state` differs from it.
  std::optional<ReplicaState> note(Time at, const std::string& node, ReplicaState state) {
    ReplicaState& known = latest_[node];
    state.node = node;
    state.at = known.at;
    if (state == known) return std::nullopt;
    state.at = at;
    log.states.push_back(state);
    return std::exchange(known, std::move(state));
  }

  void note_down(Time at, const std::string& node) {
    const auto known = latest_.find(node);
    if (known == latest_.end()) return;
    ReplicaState state = known->second;
    state.role = ReplicaState::Role::down;
    note(at, node, std::move(state));
  }

  LogTimeline log;

 private:
  std::map<std::string, ReplicaState> latest_;
};

}  // namespace faultline::reports
