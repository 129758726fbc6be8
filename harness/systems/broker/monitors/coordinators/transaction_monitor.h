// Collects the transactions of all coordinators and partition leaders ten times a second, and
// checks them with checkers/invariants/transaction_watch.h.
#pragma once

#include <cstdint>
#include <span>

#include "checkers/invariants/transaction_watch.h"
#include "harness/systems/broker/monitors/cluster_monitor.h"

namespace faultline::harness {

class TransactionMonitor {
 public:
  /// `is_stable` is true if no fault is active. This function does not suspend.
  void check(BrokerState& state, std::span<const RunningServer> servers, bool is_stable);

 private:
  checkers::TransactionWatch watch_;
  std::int64_t applied_ = 0;  // The position of the newest metadata seen so far.
};

}  // namespace faultline::harness
