// Writes a RunHistory as history.jsonl, and reads it back (docs/reference/history-format.md).
//
// The first line has the guarantees. A file is untrusted: each mistake in it is an error with its
// place, and reading it runs none of its commands.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/clients/run_history.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/formats/write/text_sink.h"

namespace faultline::checkers {

void write_history_file(const RunHistory& history, const formats::TextSink& sink);
std::string history_file_text(const RunHistory& history);

struct HistoryFile {
  Guarantees guarantees;
  LogHistory log;
  std::vector<ObjectHistory> objects;
  std::optional<coordination::History> sessions;

  RunHistory history() const { return {guarantees, log, objects, sessions ? &*sessions : nullptr}; }
};

/// Returns whether a file that begins with this text states its own guarantees.
bool states_guarantees(std::string_view beginning);

class HistoryFileReader {
 public:
  HistoryFileReader();
  ~HistoryFileReader();
  HistoryFileReader(const HistoryFileReader&) = delete;
  HistoryFileReader& operator=(const HistoryFileReader&) = delete;

  /// Takes the event that `reader` has just read. Errors: malformed, with the position.
  Result<> add(const formats::Event& event, const formats::EventReader& reader);
  /// Requires: `reader` is at its end. Errors: malformed.
  Result<HistoryFile> take(const formats::EventReader& reader) &&;

 private:
  class Parts;
  std::unique_ptr<Parts> parts_;
};

/// Errors: malformed, with `file_name`, line and column in its detail.
Result<HistoryFile> read_history_file(std::string_view text, std::string_view file_name);

}  // namespace faultline::checkers
