// EventWriter: the counterpart of EventReader. It writes events, one after another, in some format.
//
// Formats differ in what they can express. Information that a format never records is omitted and
// counted, such as faults in Porcupine's format and times in the session notation. Any other loss
// could change a verdict, so it is an error that gives the position in the input. With `lossy`,
// such data is omitted and counted too. See the table in docs/guides/histories/README.md.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/formats/workload.h"
#include "checkers/formats/write/text_sink.h"

namespace faultline::formats {

/// Counts of what was left out of a file, by kind ("faults", "times").
using LeftOut = std::map<std::string, std::uint64_t, std::less<>>;

struct WriteOptions {
  /// The history's workload, which determines how values are read. The same value may contain a key
  /// in one workload and be a plain pair in another.
  Workload workload;
  bool lossy = false;  // Whether to omit data that the format cannot express, instead of failing.
};

class EventWriter {
 public:
  virtual ~EventWriter() = default;
  EventWriter(const EventWriter&) = delete;
  EventWriter& operator=(const EventWriter&) = delete;

  /// Writes the event that `reader` has just read. Errors: the format cannot express the event; the
  /// error has its position.
  virtual Result<> add(const Event& event, const EventReader& reader) = 0;
  /// Writes the remaining output. No event may be added afterwards. Fails if the format cannot
  /// express the history as a whole.
  virtual Result<> finish() = 0;

  const LeftOut& left_out() const { return left_out_; }

 protected:
  EventWriter(Format format, WriteOptions options, TextSink sink)
      : options_(options), format_(format), sink_(std::move(sink)) {}

  /// Counts `what` as left out, because the format never has it.
  void leave_out(std::string_view what);
  /// Handles data that the format cannot express. Counts `what` as left out if the conversion is
  /// lossy, and fails otherwise.
  Result<> lose(std::string_view what, const Value& where, const EventReader& reader);
  /// Returns the error for something that the format cannot express and that cannot be left out
  /// without changing the history.
  Error refuse(std::string_view what, const Value& where, const EventReader& reader) const;

  /// end_line() ends a line. flush() passes the buffered text to the sink.
  void end_line();
  void flush();

  const WriteOptions options_;
  std::string text_;  // The output that has not been passed to the sink yet.

 private:
  const Format format_;
  const TextSink sink_;
  LeftOut left_out_;
};

/// Returns a writer for `format`. A log history (WorkloadKind::log) is written in Jepsen's dialect.
/// Use write_history() for Faultline's dialect.
///
/// Errors: unsupported, if the format cannot represent the workload.
Result<std::unique_ptr<EventWriter>> make_writer(Format format, const WriteOptions& options,
                                                 TextSink sink);

}  // namespace faultline::formats
