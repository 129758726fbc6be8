// Pairing matches each completion with its invocation.
//
// Events are paired by operation number ("op") if the format has one. Otherwise they are paired by
// process, and each process runs one operation at a time. If the file has no processes either, a
// completion ends the most recent operation.
//
// Some histories record only the outcomes of transactions and have no invocations. Each completion
// is then a separate operation, and no real-time order is known.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

class Pairing {
 public:
  /// Begins an operation and gives it the number `operation`. Fails if the process already has an
  /// operation in progress.
  Result<> open(const Event& event, std::uint32_t operation, const EventReader& reader);

  /// Ends an operation. Returns: its number, or nothing if the history has no invocations and only
  /// the completion is known.
  /// Errors: the operation was never invoked, or was invoked as another function.
  Result<std::optional<std::uint32_t>> close(const Event& event, const EventReader& reader);

  /// Returns whether any completion had no invocation.
  bool completions_only() const { return completions_only_; }

  /// Returns the process of an event. If the file names none, each operation gets its own negative
  /// process number.
  std::int32_t process_of(const Event& event, std::uint32_t operation) const {
    return event.process ? *event.process
                         : -1 - static_cast<std::int32_t>(operation & 0x3fff'ffffu);
  }

 private:
  struct Invoked {
    std::uint32_t operation = 0;
    std::string f;
  };

  std::optional<Invoked> take(const Event& event);
  std::unordered_map<std::int64_t, Invoked>& of_processes(const Event& event) {
    return event.f == "drain" ? drains_ : by_process_;
  }

  std::unordered_map<std::int64_t, Invoked> by_number_;
  std::unordered_map<std::int64_t, Invoked> by_process_;
  /// The open drains by process. They are tracked separately because a process may record dequeues
  /// during its drain.
  std::unordered_map<std::int64_t, Invoked> drains_;
  std::optional<Invoked> nameless_;
  bool any_invocation_ = false;
  bool completions_only_ = false;
};

}  // namespace faultline::formats
