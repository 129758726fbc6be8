// Measures availability and latency from client operations, for a system that is not a log. The
// whole system counts as one resource. A write outage is a period in which a write was requested
// but no client's write succeeded. A read outage is defined in the same way.
#pragma once

#include <span>

#include "checkers/service.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// Counts only operations that began between the start of the workload and `work_end`. Outages end
/// at `work_end`.
checkers::Service service_of(std::span<const reports::Operation> operations, Time work_end);

}  // namespace faultline::harness
