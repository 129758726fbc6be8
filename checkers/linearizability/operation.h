// The input of the linearizability checker: operations on an object. Each operation took effect
// between two events, its invocation and its completion.
//
// Histories come in many notations. A history reader builds a vector of these operations (in any
// order, since the checker sorts them) for the matching model in checkers/linearizability/models.h.
// It keeps only what matters for linearizability:
//
// - An operation is omitted if it is known to have failed, so that no attempt took effect.
// - An operation with a missing or indefinite completion is `indefinite`. It may have taken effect
//   at any time after its invocation, *or never*. Its completion and its output are ignored.
// - Time is the order of events. Event indices are unique within a history, so two operations
//   either overlap or one precedes the other.
#pragma once

#include <cstdint>

#include "checkers/history.h"

namespace faultline::linearizability {

using checkers::no_event;

enum class Outcome : std::uint8_t { ok, indefinite };

template <class InputType, class OutputType>
struct Operation {
  using Input = InputType;
  using Output = OutputType;

  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  /// This index is greater than invoke_index for an `ok` operation, and is ignored for an
  /// indefinite operation.
  std::uint32_t completion_index = no_event;
  Outcome outcome = Outcome::indefinite;
  Input input{};
  Output output{};           // The output of an indefinite operation is ignored.
  std::uint32_t source = 0;  // The operation's number in the source file, which witnesses refer to.

  bool ok() const { return outcome == Outcome::ok; }
};

}  // namespace faultline::linearizability
