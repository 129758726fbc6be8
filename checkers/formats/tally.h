// Tally: counts operations and faults while a history is read, to measure how much the history
// tests. The log checker does not need it, because it computes these counts itself.
//
// The counters use the terms of log workloads. A write counts as a send, and a read-only operation
// counts as a poll of one record.
#pragma once

#include <algorithm>
#include <cstdint>

#include "checkers/formats/convert/fault_collector.h"
#include "checkers/verdict.h"

namespace faultline::formats {

class Tally {
 public:
  /// Returns the stated time of an event, but never less than the previous event's time.
  Time time_of(const Event& event) {
    if (event.time) now_ = std::max(now_, Time(Duration(*event.time)));
    return now_;
  }
  void add_fault(const Event& event) { faults_.add(event, time_of(event)); }

  void begun(Time at) { faults_.note_operation(at, at); }
  void ended(Time begun, Time now, checkers::Outcome outcome, bool writes) {
    faults_.note_operation(begun, now);
    switch (outcome) {
      case checkers::Outcome::ok: ++vacuity_.ok; break;
      case checkers::Outcome::fail: ++vacuity_.failed; break;
      default: ++vacuity_.indefinite;
    }
    ++vacuity_.operations;
    ++(writes ? vacuity_.sends : vacuity_.polls);
    if (outcome != checkers::Outcome::ok) return;
    vacuity_.acknowledged += writes ? 1 : 0;
    vacuity_.ok_polls += writes ? 0 : 1;
    vacuity_.records_read += writes ? 0 : 1;
  }
  /// Counts an operation that never completed.
  void left_open(bool writes) {
    ++vacuity_.operations;
    ++vacuity_.indefinite;
    ++(writes ? vacuity_.sends : vacuity_.polls);
  }

  checkers::Vacuity vacuity() const {
    checkers::Vacuity result = vacuity_;
    result.faults = faults_.count();
    result.faults_overlapping = faults_.overlapping();
    return result;
  }

 private:
  FaultCollector faults_;
  checkers::Vacuity vacuity_;
  Time now_{};
};

}  // namespace faultline::formats
