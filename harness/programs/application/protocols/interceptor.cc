#include "harness/programs/application/protocols/interceptor.h"

#include <algorithm>
#include "runtime/sync.h"

namespace faultline::harness {

Result<Reached> Interceptor::reach(const Probe& probe, std::int32_t server_id) {
  if (shared.is_over) {
    TRY(sleep_until(env.clock.now() + 1s));
    return Error(Errc::connection_reset);
  }

  const Time now = run.world.now();
  const std::uint64_t occurrence = next_occurrence(probe);
  Reached& last = shared.last_reached[&probe];
  const Reached reached{now, std::max(seen.began, last.at), occurrence};
  last = reached;

  if (const std::optional<Time> until = shared.hold_until
                                            ? shared.hold_until(probe, reached, seen.starts[start])
                                            : std::nullopt) {
    TRY(delay(*until - now));
    return reached;
  }
  reachable(probe, server_id);
  TRY(sleep_until(env.clock.now() + time_at_probe));
  return reached;
}

std::uint64_t Interceptor::next_occurrence(const Probe& probe) const {
  const auto last = shared.last_reached.find(&probe);
  return last == shared.last_reached.end() ? 0 : last->second.occurrence + 1;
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

bool Interceptor::targets_request(const FaultSpec& fault, const RequestKind& kind) const {
  const RequestKind* target = kind_with_probe(shared.kinds, fault.when);
  return target == nullptr || target == &kind;
}

bool Interceptor::has_request_in_flight(Duration unknown_for) const {
  return connecting > 0 || std::ranges::any_of(streams_, [&](const InterceptedStream* stream) {
           return stream->has_request_in_flight(unknown_for);
         });
}

InterceptedStream::InterceptedStream(Interceptor& interceptor, std::unique_ptr<Stream> inner)
    : ForwardingStream(std::move(inner)), interceptor_(interceptor) {
  interceptor_.streams_.insert(this);
}

InterceptedStream::~InterceptedStream() {
  note_close();
  interceptor_.streams_.erase(this);
}

Result<> InterceptedStream::shutdown_write() {
  note_close();
  return ForwardingStream::shutdown_write();
}

void InterceptedStream::note_close() {
  if (std::exchange(awaits_response_, false) && interceptor_.shared.is_skipping)
    interceptor_.has_abandoned_request = true;
}

}  // namespace faultline::harness
