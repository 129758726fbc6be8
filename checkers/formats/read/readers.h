// The readers of the individual formats, for make_reader().
#pragma once

#include <memory>

#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

/// Reads events that are EDN maps or JSON objects.
std::unique_ptr<EventReader> make_map_reader(TextInput& input, bool json, bool with_header);
/// Reads lines that end in an event as Jepsen logs it, and skips other lines.
std::unique_ptr<EventReader> make_jepsen_log_reader(TextInput& input);
/// Reads whole operations, each with a call time and a return time.
std::unique_ptr<EventReader> make_porcupine_reader(TextInput& input);
/// Creates a reader for the notation r(key,value,session,txn) and w(key,value,session,txn).
std::unique_ptr<EventReader> make_session_reader(TextInput& input);

}  // namespace faultline::formats
