// An Event is one line of a history in any format. It says that a client began an operation or
// learned the operation's outcome.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/formats/value.h"

namespace faultline::formats {

enum class EventType : std::uint8_t { invoke, ok, fail, info };

/// Returns "invoke", "ok", "fail" or "info".
std::string_view to_string(EventType type);

/// The content of an event. Its values are valid until the reader reads the next event.
struct Event {
  EventType type = EventType::invoke;
  bool client = true;  // This is false for the nemesis and other processes that are not clients.
  std::optional<std::int32_t> process;  // The client's process, if the file states it.
  /// The client's name, if the file gives one in place of a number (read/named_processes.h).
  std::string_view process_name;
  /// The index that the file states. Indexes ascend, but may have gaps.
  std::optional<std::int64_t> index;
  std::optional<std::int64_t> time;  // nanoseconds
  std::string_view f;  // The function name, which is empty if the file does not state it.
  Value key;  // The key is nil unless the format names the object separately from the value.
  Value value;
  Value error;
  /// The whole map, if the format has one. Workload-specific fields are looked up here.
  Value fields;
};

}  // namespace faultline::formats
