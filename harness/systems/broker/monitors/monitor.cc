#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

Monitor::Monitor(WatchedCluster& cluster, Works works)
    : cluster_(cluster), state_(cluster.state()), works_(works) {
  if (ever_works()) cluster.join(*this);
}

void Monitor::subscribe(const std::vector<const TracePoint*>& points,
                        std::function<void(const BrokerHost&, const sim::TraceEvent&)> take) {
  if (!ever_works()) return;
  state_.world.on_points(points, [this, take = std::move(take)](const sim::TraceEvent& traced) {
    if (const BrokerHost* const host = cluster_.host_on(traced.node)) take(*host, traced);
  });
}

}  // namespace faultline::harness
