// The Service of a system that is not a log, from the operations of its clients. The whole system counts as one resource: an
// outage of writes is a time in which no write of any client succeeded although one was asked for, and the same goes for reads.
#pragma once

#include <span>

#include "checkers/service.h"
#include "reports/page/diagram.h"

namespace faultline::harness {

/// Only what began between the start of the workload and `work_end` counts, and outages end at `work_end`.
checkers::Service service_of(std::span<const reports::Operation> operations, Time work_end);

}  // namespace faultline::harness
