// Converts Service, Examined and Vacuity to and from JSON, using reports/json_fields.h. The format
// is in docs/reference/json.md.
#pragma once

#include "checkers/examined.h"
#include "checkers/service.h"
#include "checkers/verdict.h"
#include "reports/json_fields.h"

namespace faultline::checkers {

inline void list_fields(const reports::JsonFields& field, Latency& it) {
  field("samples", it.samples)("median_ns", it.median)("p99_ns", it.p99)("worst_ns", it.worst);
}

inline void list_fields(const reports::JsonFields& field, ReaderService& it) {
  field("name", it.name)("read", it.read)("skipped", it.skipped)("worst_lag", it.worst_lag);
  field("stale_keys", it.stale_keys)("latency", it.latency);
}

inline void list_fields(const reports::JsonFields& field, Service& it) {
  field("is_log", it.is_log)("has_writers", it.has_writers)("has_readers", it.has_readers);
  field("write_outage_ns", it.write_outage)("read_outage_ns", it.read_outage);
  field("produce_latency", it.produce_latency)("end_to_end_latency", it.end_to_end_latency);
  field("operation_latency", it.operation_latency);
  field("duplicated", it.duplicated)("reordered", it.reordered)("delivered", it.delivered)(
      "redelivered", it.redelivered);
  field("readers", it.readers);
}

inline void list_fields(const reports::JsonFields& field, Examined& it) {
  field("what", it.noun)("count", it.count)("rules", it.rules);
}

inline void list_fields(const reports::JsonFields& field, Vacuity& it) {
  field("operations", it.operations)("sends", it.sends)("polls", it.polls)("ok", it.ok);
  field("failed", it.failed)("indefinite", it.indefinite)("acknowledged", it.acknowledged);
  field("acknowledged_read", it.acknowledged_read)("sent_acks_0", it.sent_acks_0);
  field("sent_acks_0_read", it.sent_acks_0_read)("records_read", it.records_read);
  field("ok_polls", it.ok_polls)("faults", it.faults)("faults_overlapping", it.faults_overlapping);
  field("partitions", it.partitions)("never_polled", it.never_polled);
  field("never_read_to_end", it.never_read_to_end);
}

}  // namespace faultline::checkers
