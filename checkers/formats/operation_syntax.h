// How the operations of each model are written in a history: the input of an invocation, and the
// output of a completion.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "checkers/formats/event.h"
#include "checkers/formats/names.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/linearizability/models.h"

namespace faultline::formats {

/// The context that the functions below need in addition to the event.
struct SyntaxContext {
  const EventReader& reader;
  NameTable& keys;
  ValueNumbers& values;
};

/// An invocation, split into its key and its value. `keyed` is true if the event's value held both
/// as a pair.
struct Target {
  Value key;
  Value value;
  bool keyed = false;
};
/// Splits an event into key and value. Set `value_is_pair` if the operation's own value is a pair,
/// as for a cas, so that it is not mistaken for [key value].
Target target_of(const Event& event, bool value_is_pair);

/// Reads the input that an invocation describes, and sets `keyed` and `writes`. Errors: malformed.
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::RegisterInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::MultiRegisterInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::KvInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::MutexInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::SetInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::QueueInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::LogInput& input, bool& keyed, bool& writes);
Result<> read_input(const Event& event, const SyntaxContext& context,
                    linearizability::ZnodeInput& input, bool& keyed, bool& writes);

/// Reads the output from the `value` of an ok completion. Errors: malformed.
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::RegisterInput& input,
                     linearizability::RegisterOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::MultiRegisterInput& input,
                     linearizability::MultiRegisterOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::KvInput& input, linearizability::KvOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::MutexInput& input,
                     linearizability::MutexOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::SetInput& input, linearizability::SetOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::QueueInput& input,
                     linearizability::QueueOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::LogInput& input, linearizability::LogOutput& output);
Result<> read_output(const Value& value, const Event& event, const SyntaxContext& context,
                     const linearizability::ZnodeInput& input,
                     linearizability::ZnodeOutput& output);

}  // namespace faultline::formats
