// FaultCollector: extracts the injected faults from the events of processes that are not clients.
//
// In our own format a fault is one line, which includes its end. Jepsen's nemesis writes two :info
// events per operation. Often one operation starts a fault and another ends it (:start-partition
// and :stop-partition, :kill and :start, :pause and :resume). The fault then lasts from the first
// event of the starting operation to the last event of the ending operation. Any other kind of
// fault lasts only as long as its own operation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/history.h"

namespace faultline::formats {

/// Returns whether `f` begins or ends one of the faults of Jepsen's nemeses.
bool is_fault_function(std::string_view f);

class FaultCollector {
 public:
  /// Records an event that is not from a client. `now` is the event's time.
  void add(const Event& event, Time now);
  /// Records that an operation ran from `begin` to `end`. Call this when the operation ends. For an
  /// operation that never ends, call it at the start, with both times equal.
  void note_operation(Time begin, Time end);
  std::uint64_t count() const { return faults_.size(); }
  /// Returns the number of faults that were active during at least one operation.
  std::uint64_t overlapping() const { return met_; }
  /// Returns the faults so far, ordered by start time. `end` is the time of the history's last
  /// event.
  std::vector<checkers::FaultInterval> take(Time end) &&;

 private:
  enum class Stage : std::uint8_t { begun, lasting, ending };
  struct Active {
    std::size_t fault = 0;  // An index into faults_.
    Stage stage = Stage::begun;
    bool second_event_due = true;
  };

  bool note_end(std::string_view name, Time now);
  bool note_second_event(std::string_view name, Time now);
  void begin(const Event& event, Time now);
  checkers::FaultInterval& fault(const Active& active) { return faults_[active.fault]; }

  bool is_active(std::size_t fault) const;
  void push(checkers::FaultInterval fault);

  std::vector<checkers::FaultInterval> faults_;
  std::vector<Active> active_;  // The faults that may still change.
  /// The indexes of the most recent faults that have not overlapped an operation yet.
  std::vector<std::size_t> unmet_;
  std::uint64_t met_ = 0;
};

}  // namespace faultline::formats
