// The Service of a log, from its history. Definitions: docs/testing/scenarios.md.
#pragma once

#include "checkers/history.h"
#include "checkers/service.h"

namespace faultline::checkers {

struct LogModel;

/// `work_end`: when the clients were told to stop. Outages end there, and later sends have no latency. The counts of records
/// cover the whole history.
Service measure_service(const LogHistory& history, Time work_end);

/// Measures only Service::read_outage. Returns nothing if no consumer was assigned a partition or
/// subscribed to one.
std::optional<Duration> measure_read_outage(const LogHistory& history, const LogModel& model, Time work_end);

/// When the client of a poll or a transaction had the records. A transaction polls first, and then works on them.
inline Time delivery_time(const LogOperation& operation) {
  return operation.kind == OperationKind::txn ? operation.invoked : operation.completed;
}

}  // namespace faultline::checkers
