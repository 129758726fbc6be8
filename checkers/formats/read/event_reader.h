// EventReader reads the events of a history file one by one, in the order in which they happened.
//
// Every input format becomes the same events here, so the converters (to_log.h, to_operations.h,
// to_transactions.h) do not depend on formats. Every mistake in a file is reported as
// "file:line:column: what was expected", with advice, and never causes a crash. A reader holds only
// the window and one event in memory. The exception is Porcupine's JSON lines, which are not in
// time order and are all kept.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/event.h"
#include "checkers/formats/read/text_input.h"

namespace faultline::formats {

enum class Format : std::uint8_t {
  /// Our own format, which has a header and then one event per line
  /// (docs/reference/history-format.md).
  jsonl,
  /// The events of `jsonl` without a header, one per line or in an array, as elle-cli reads them.
  json,
  edn,  // Jepsen's history.edn and Porcupine's kv logs.
  /// Jepsen's history.txt and jepsen.log, whose lines end in text such as "5 :invoke :cas [1 2]".
  jepsen_log,
  /// Porcupine's operations as JSON, with the fields ClientId, Input, Call, Output and Return.
  porcupine,
  sessions,  // The r(key,value,session,txn) format of PolySI, Plume and AWDIT.
};

std::span<const Format> all_formats();
/// Returns "jsonl", "json", "edn", "jepsen-log", "porcupine" or "sessions".
std::string_view to_string(Format format);
std::optional<Format> parse_format(std::string_view name);

/// Returns the format of a text that starts with `beginning`, if the first event identifies it.
std::optional<Format> detect_format(std::string_view beginning);

class EventReader {
 public:
  virtual ~EventReader() = default;
  EventReader(const EventReader&) = delete;
  EventReader& operator=(const EventReader&) = delete;

  /// Reads the next event, which is valid until the next call. Returns: false at the end.
  ///
  /// Errors: malformed, with file, line and column; any error of the input.
  virtual Result<bool> next(Event& event) = 0;

  /// Returns an error about the last event read. The error points at `where` if that is a value of
  /// the event, and otherwise at the event's start.
  virtual Error error(const Value& where, std::string_view message) const = 0;
  Error error(std::string_view message) const { return error(Value(), message); }

  /// Returns the header of our own format as a map, or nil for other formats. It is complete once
  /// the first event has been read.
  virtual Value header() const { return {}; }
  /// Returns the initial values that the file states before its first event (initial_values.h), or
  /// nil. The result is complete once the header is complete.
  virtual Value initial() const { return {}; }
  /// Returns whether invocations and completions give a real-time order. If not, only the order
  /// within each process is known.
  virtual bool has_realtime() const { return true; }

 protected:
  EventReader() = default;
};

/// Creates a reader for `format`. `input` must outlive the reader.
std::unique_ptr<EventReader> make_reader(Format format, TextInput& input);

/// How much of a file is examined to detect its format, and later its workload.
inline constexpr std::size_t sample_bytes = 1u << 20;

/// Extends the window of `input` to `sample_bytes` or to the end of the input, and skips a byte
/// order mark and the comments before the first event. Errors: any error of the input.
Result<> load_sample(TextInput& input);

}  // namespace faultline::formats
