#include "harness/programs/application/protocols/interceptor.h"

#include <algorithm>
#include "runtime/sync.h"

namespace faultline::harness {

Result<Reached> Interceptor::reach(const Probe& probe, std::int32_t server_id) {
  constexpr Duration time_at_probe = 5us;
  const Time now = run.world.now();
  const Reached reached{now, std::max(seen.began, std::exchange(last_reached_[&probe], now))};

  reachable(probe, server_id);
  TRY(sleep_until(env.clock.now() + time_at_probe));
  return reached;
}

const FaultSpec* Interceptor::take_fault(const std::function<bool(const FaultSpec&)>& fits) {
  const auto found =
      std::ranges::find_if(waiting_faults_, [&](const FaultSpec* fault) { return fits(*fault); });
  if (found == waiting_faults_.end()) return nullptr;

  const FaultSpec* fault = *found;
  waiting_faults_.erase(found);
  return fault;
}

Result<> Interceptor::delay(Duration latency) {
  ++delayed_;
  Result<> waited = sleep_until(after(env.clock.now(), latency));
  --delayed_;
  return waited;
}

bool targets_request(const FaultSpec& fault, const RequestKind& kind) {
  const RequestKind* target = kind_with_probe(fault.when);
  return target == nullptr || target == &kind;
}

}  // namespace faultline::harness
