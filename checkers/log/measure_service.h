// Computes a log's `Service` metrics, such as outages and latencies, from its history. For
// definitions, see docs/concepts/verdicts.md.
#pragma once

#include "checkers/history.h"
#include "checkers/service.h"

namespace faultline::checkers {

struct LogModel;

/// `work_end` is the time when the clients were told to stop. Outages end at that time, and the
/// latency of later sends is not measured. The record counts cover the whole history.
Service measure_service(const LogHistory& history, Time work_end);

/// Measures only Service::read_outage. Returns nothing if no consumer was assigned a partition or
/// subscribed to one.
std::optional<Duration> measure_read_outage(const LogHistory& history, const LogModel& model,
                                            Time work_end);

/// Returns the time when the client of a poll or a transaction received the records. A transaction
/// polls first and then processes the records.
inline Time delivery_time(const LogOperation& operation) {
  return operation.kind == OperationKind::txn ? operation.invoked : operation.completed;
}

}  // namespace faultline::checkers
