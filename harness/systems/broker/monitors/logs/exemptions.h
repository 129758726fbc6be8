// The exemptions that apply to several monitors of logs. Each counts how often it is taken.
#pragma once

#include <string>

#include "broker/replica/partition.h"
#include "harness/systems/broker/broker_state.h"

namespace faultline::harness {

inline bool is_being_cut(const BrokerState& state, const Partition& partition) {
  return state.run.skips(
      partition.being_cut(),
      "replicas that were being truncated, because their offsets mean nothing until that ends");
}

inline bool is_unsynced(const BrokerState& state, const std::string& topic) {
  return state.run.skips(
      !state.syncs(topic) && !state.keeps_acknowledged(topic),
      "logs that do not sync, because a fault may take what they have acknowledged");
}

}  // namespace faultline::harness
