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
  std::size_t memory_bytes = std::size_t{1} << 30;                  // for the states and configurations of the search
  std::uint64_t steps = std::numeric_limits<std::uint64_t>::max();  // model steps and configurations, whatever comes first
  std::function<bool()> keep_going{};                               // called every few thousand steps; false ends the search
  /// step limit for shrinking the witness; 0 disables shrinking
  std::uint64_t witness_steps = 200'000;
  checkers::Names names{};  // names of keys and values, for the texts of the result
  bool fast_paths = true;   // false uses only the search, to compare it with the fast paths
};

/// An operation of a witness, with all that a report or a picture needs.
struct WitnessOperation {
  std::uint32_t index = 0;   // into the operations that were checked
  std::uint32_t source = 0;  // Operation::source
  std::int32_t process = 0;
  std::uint32_t invoke_index = 0;
  std::uint32_t completion_index = no_event;  // no_event if indefinite
  bool indefinite = false;
  bool placed = false;  // whether it is in the longest order found, at index `place` (from 0)
  std::uint32_t place = 0;
  bool stuck = false;  // the one that cannot be placed
  std::string text;    // "write 3", "read -> 4"
};

struct Result {
  using Verdict = checkers::Verdict;

  Verdict::Outcome outcome = Verdict::Outcome::valid;
  std::string reason;     // for `unknown`: why the check could not decide
  std::string algorithm;  // "search", "register zones", ...: what decided it
  std::string object;     // for `invalid` and `unknown`: the key, if the history is split by key
  /// An order in which the operations can have taken effect, as indices into the checked
  /// operations. If the history is valid, the order covers all operations, key by key. Otherwise it
  /// is the longest order found for the object that failed. It is empty if a fast path found a
  /// contradiction.
  std::vector<std::uint32_t> linearization;
  /// The first operation, in order of completion, that the best attempt could not fit into the
  /// order.
  std::optional<std::uint32_t> stuck;
  /// A small set of operations that is invalid by itself, in order of invocation. Leaving out any
  /// one (an indefinite operation, a read, or a change together with what depends on it) makes the
  /// set valid, unless shrinking reached its cost limit. In that case `minimal` is false.
  std::vector<WitnessOperation> witness;
  bool minimal = false;
  /// how many of the earliest operations were cut from a very large witness
  std::size_t witness_left_out = 0;
  std::string text;  // one or two sentences: which operation cannot be ordered, and why

  std::uint64_t operations = 0;
  std::uint64_t indefinite = 0;
  std::uint64_t objects = 0;         // number of parts that were checked separately
  std::uint64_t configurations = 0;  // number of configurations that the search visited
  std::size_t peak_bytes = 0;        // peak size of the search's tables
};

/// `result` in the form of all checkers' verdicts: the anomaly `not-linearizable` with the sources of the witness.
/// If `tolerated` is true, the anomaly is reported but is not a failure.
checkers::Verdict to_verdict(const Result& result, bool tolerated = false);

/// The witness as lines for a terminal: event, process, operation, in order of invocation; at most `lines_max` of them.
std::string witness_text(const Result& result, std::size_t lines_max = 40);

}  // namespace faultline::linearizability
