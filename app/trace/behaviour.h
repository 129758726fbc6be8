// A behaviour is a probe that a program reaches in one context (RequestContext), such as a Metadata
// request after a refused send. The search counts them, and targets each new one. Pure.
#pragma once

#include "app/trace/trace_view.h"

namespace faultline::harness {

/// The first occurrence of a behaviour in one run. Times are in nanoseconds since the workload
/// began, because a worker process sends this to the search.
struct Behaviour {
  std::string name{};  // Equal names mean equal behaviour.
  std::string probe{};
  std::string server{};  // Empty for a broker.
  std::string application{};
  std::int64_t at = 0;
  std::int64_t previous = 0;  // See Reached.
  /// The process has had a failure or a restart, and the request does not belong to its usual work.
  bool is_recovery = false;
};

std::vector<Behaviour> behaviours_in(TraceView<const RunTrace, const WireTrace> trace,
                                     const std::string& application, Period period = {});

}  // namespace faultline::harness
