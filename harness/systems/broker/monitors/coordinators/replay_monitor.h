// Compares each coordinator's in-memory state with a replay of its log. The next failover would
// lose any difference.
#pragma once

#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class ReplayMonitor final : public Monitor {
 public:
  using Monitor::Monitor;

  void read_running(Broker& broker) override;
};

}  // namespace faultline::harness
