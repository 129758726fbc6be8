// LogConverter: converts send and poll events to a history for the log checkers
// (checkers/history.h).
//
// There are two dialects. Ours (docs/reference/history-format.md) is parsed strictly, since a
// misspelt field would change the verdict. The other comes from the `kafka` workload of Jepsen and
// Maelstrom. Its operations are :assign, :subscribe, :send, :poll and :txn. The last three consist
// of the micro-operations [:send k v] and [:poll], which complete as [:send k [offset v]] and
// [:poll {k [[offset v] ...]}].
#pragma once

#include <memory>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/history.h"

namespace faultline::formats {

class LogConverter {
 public:
  virtual ~LogConverter() = default;
  LogConverter(const LogConverter&) = delete;
  LogConverter& operator=(const LogConverter&) = delete;

  /// Takes the event that `reader` has just read. Errors: malformed, with the position.
  virtual Result<> add(const Event& event, const EventReader& reader) = 0;
  virtual checkers::LogHistory take() && = 0;

 protected:
  LogConverter() = default;
};

/// Returns a converter for our own dialect.
std::unique_ptr<LogConverter> make_log_converter();
/// Returns a converter for Jepsen's dialect.
std::unique_ptr<LogConverter> make_kafka_converter();

/// Reads all events of `reader` as a history. Uses our dialect if the file has our format.
Result<checkers::LogHistory> read_log(EventReader& reader);

/// The "process" of the lines about share groups. A LogConverter skips them, and
/// checkers/clients/share_lines.h reads them.
inline constexpr std::string_view share_process = "share";
inline bool is_share_line(const Event& event) {
  return !event.client && event.fields.find("process").text() == share_process;
}

}  // namespace faultline::formats
