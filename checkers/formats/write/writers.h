// The writers of the individual formats, for make_writer().
#pragma once

#include <memory>

#include "checkers/formats/operation_syntax.h"
#include "checkers/formats/write/event_writer.h"

namespace faultline::formats {

/// Writes events as EDN maps or JSON objects, one per line. Our own format starts with a header.
std::unique_ptr<EventWriter> make_map_writer(Format format, const WriteOptions& options,
                                             TextSink sink);
/// Writes events in the format of Jepsen's history.txt.
std::unique_ptr<EventWriter> make_jepsen_log_writer(const WriteOptions& options, TextSink sink);
/// Writes whole operations, each with a call time and a return time.
std::unique_ptr<EventWriter> make_porcupine_writer(const WriteOptions& options, TextSink sink);
/// Creates a writer for the notation r(key,value,session,txn) and w(key,value,session,txn).
std::unique_ptr<EventWriter> make_session_writer(const WriteOptions& options, TextSink sink);

/// Returns whether the workload's values can be [key value] pairs, in which the key identifies an
/// object. The operation's function determines whether a value is such a pair.
bool has_keyed_values(const Workload& workload);
/// Splits an event's value into the key and the rest if the workload has keyed values. Otherwise
/// the value is not split.
Target keyed_target(const Event& event, const Workload& workload);

}  // namespace faultline::formats
