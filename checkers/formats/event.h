// Event: one line of a history, whatever the format: a client began an operation, or was told how it ended.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/formats/value.h"

namespace faultline::formats {

enum class EventType : std::uint8_t { invoke, ok, fail, info };

/// "invoke", "ok", "fail", "info".
std::string_view to_string(EventType type);

/// The content of an event. Its values are valid until the reader reads the next event.
struct Event {
  EventType type = EventType::invoke;
  bool client = true;                   // false for the nemesis and other processes that are not clients
  std::optional<std::int32_t> process;  // the client's process; unset if the file does not say
  std::optional<std::int64_t> index;    // as stated in the file: ascending, but perhaps with gaps
  std::optional<std::int64_t> time;     // nanoseconds
  std::string_view f;                   // empty: the file does not say
  Value key;                            // nil unless the format names the object separately from the value
  Value value;
  Value error;
  /// The whole map, if the format has one. Workload-specific fields are looked up here.
  Value fields;
};

}  // namespace faultline::formats
