// Decides whether a process that has a name is a client, and gives each such client a number.
//
// Jepsen calls the process that injects faults :nemesis, and numbers its clients. Other tools name
// their clients too. An operation of the workload must be checked whichever process made it, so the
// operation decides, and not the kind of the process's id.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/event.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

/// Returns whether `f` is an operation of any workload that Faultline checks.
bool is_workload_function(std::string_view f);

class NamedProcesses {
 public:
  /// The clients with names get their numbers from here on, in the order of their first events.
  static constexpr std::int32_t first_number = 1'000'000;

  /// `has_only_events` is false for a log with free text, in which any line may resemble an event.
  explicit NamedProcesses(bool has_only_events = true) : has_only_events_(has_only_events) {}

  /// Sets `client`, `process` and `process_name` of an event whose process is `id`, a name or an
  /// integer. Requires: the event has its type and its function.
  /// Errors: malformed, if the nemesis has made an operation of the workload, if an integer is too
  /// large, or if it is the number of a name.
  Result<> identify(const Value& id, Event& event, const EventReader& reader);
  /// Like identify(), for an event that is known to be a client's.
  Result<> identify_client(const Value& id, Event& event, const EventReader& reader);

 private:
  Result<> identify_number(const Value& id, std::int64_t number, Event& event,
                           const EventReader& reader);
  bool is_client(std::string_view name, const Event& event) const;

  bool has_only_events_;
  std::map<std::string, std::int32_t, std::less<>> numbers_;
  std::int64_t least_high_number_ = INT64_MAX;  // Of the file's own numbers from first_number on.
};

}  // namespace faultline::formats
