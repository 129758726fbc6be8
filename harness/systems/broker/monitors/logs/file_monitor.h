// Checks that a broker removes deleted or replaced data from its disk: partition directories,
// segments, and the quorum's old snapshots and entries. Otherwise the disk fills up over months,
// which no other check of a short run would notice.
#pragma once

#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class FileMonitor final : public Monitor {
 public:
  using Monitor::Monitor;

  void read_at_rest(Env& env, Broker& broker) override;
};

}  // namespace faultline::harness
