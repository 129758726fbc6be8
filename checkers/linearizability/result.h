// The resource limits and the result of the linearizability checker.
//
// `unknown` is a separate outcome and comes with a reason. The search is exponential in the worst
// case, and a checker that is killed for using too much memory reports nothing. The partial result
// (the longest sequence of operations that can be ordered) is kept.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/linearizability/operation.h"
#include "checkers/verdict.h"

namespace faultline::linearizability {

struct Options {
  /// The memory limit for the search's states and configurations.
  std::size_t memory_bytes = std::size_t{1} << 30;
  /// The work limit. Both model steps and configurations count towards it.
  std::uint64_t steps = std::numeric_limits<std::uint64_t>::max();
  /// The search calls this function every few thousand steps, and stops if it returns false.
  std::function<bool()> keep_going{};
  /// The step limit for shrinking the witness. The value 0 disables shrinking.
  std::uint64_t witness_steps = 200'000;
  checkers::Names names{};  // The names of keys and values, for the texts in the result.
  /// If this is false, only the search runs, so that it can be compared with the fast paths.
  bool fast_paths = true;
};

/// An operation of a witness, with all that a report or a picture needs.
struct WitnessOperation {
  std::uint32_t index = 0;   // An index into the operations that were checked.
  std::uint32_t source = 0;  // Operation::source
  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  std::uint32_t completion_index = no_event;  // This is no_event for an indefinite operation.
  bool indefinite = false;
  /// Whether the operation is in the longest order found. If so, `position` is its zero-based
  /// index.
  bool placed = false;
  std::uint32_t position = 0;
  bool stuck = false;  // Whether this is the operation that cannot be ordered.
  std::string text;    // A description such as "write 3" or "read -> 4".
};

/// The reason why the stuck operation is a stale read.
struct Overwritten {
  std::string value;  // What the read returned.
  WitnessOperation writer;
  bool is_append = false;  // Whether the writer only extended the value.
};

struct Result {
  using Verdict = checkers::Verdict;

  Verdict::Outcome outcome = Verdict::Outcome::valid;
  std::string reason;     // The reason why the check could not decide, if the result is `unknown`.
  std::string algorithm;  // The algorithm that decided, such as "search" or "register zones".
  /// The key with the `invalid` or `unknown` result, if the history is split by key.
  std::string object;
  /// An order in which the operations can have taken effect, as indices into the checked
  /// operations. If the history is valid, the order covers all operations, key by key. Otherwise it
  /// is the longest order found for the object that failed. It is empty if a fast path found a
  /// contradiction.
  std::vector<std::uint32_t> linearization;
  /// The first operation, in order of completion, that the best attempt could not fit into the
  /// order.
  std::optional<std::uint32_t> stuck;
  /// A small set of operations that is invalid by itself, in order of invocation. If `minimal` is
  /// true, removing any one part makes the set valid. A part is an indefinite operation, a read, or
  /// a change together with its dependent operations. `minimal` is false if shrinking reached its
  /// cost limit.
  std::vector<WitnessOperation> witness;
  bool minimal = false;
  /// The number of earliest operations that were omitted from a very large witness.
  std::size_t witness_left_out = 0;
  std::optional<Overwritten> overwritten;
  std::string cause;  // The rule that the stuck operation breaks, if a fast path has named one.
  std::string text;   // One or two sentences that say which operation cannot be ordered, and why.

  std::uint64_t operations = 0;
  std::uint64_t indefinite = 0;
  std::uint64_t objects = 0;         // The number of parts that were checked separately.
  std::uint64_t configurations = 0;  // The number of configurations that the search visited.
  std::size_t peak_bytes = 0;        // The peak size of the search's tables.
};

/// Converts `result` to the verdict type that all checkers share. The anomaly is
/// `not-linearizable`, with the witness's source operations. If `tolerated` is true, the anomaly is
/// reported but is not a failure.
checkers::Verdict to_verdict(const Result& result, bool tolerated = false);
/// Like the function above, but describes a short witness with the names of its clients.
checkers::Verdict to_verdict(const Result& result, bool tolerated, const checkers::Names& names);

/// Formats the witness as at most `lines_max` lines for a terminal, in order of invocation. Each
/// line shows the event, the process and the operation.
std::string witness_text(const Result& result, std::size_t lines_max = 40);

}  // namespace faultline::linearizability
