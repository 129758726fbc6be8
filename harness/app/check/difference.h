// Compares the output of a run with its expectation. Pure.
//
// The program must process each input from a broker, and each request that succeeded. A request
// that failed or timed out is optional, unless it has reached one of the outputs: then it must
// reach all of them. An input that has arrived in a dead-letter output is expected nowhere else.
#pragma once

#include <span>
#include "harness/app/trace/expectation.h"

namespace faultline::harness {

/// One application in one run.
struct TracedApp {
  const AppTrace& trace;
  const Expectation& expectation;
};

/// The reasons why output may be missing from a run.
struct Excuses {
  std::set<std::size_t> inputs;
  std::size_t unconfirmed = 0;   // The requests that did not succeed and reached no output.
  std::size_t dead_letters = 0;  // The number of dead letters that the baseline does not have.
  std::size_t dead_letters_without_id = 0;
  /// The outputs that are empty in the baseline and have records now, but are not declared as
  /// dead-letter outputs. Their inputs are in `inputs` too.
  std::set<std::string> undeclared;

  bool operator==(const Excuses&) const = default;
};

/// Collects the excuses of the application at `index`, and of those upstream of it.
Excuses excuses_of(std::span<const TracedApp> applications, std::size_t index);

/// A reason why the comparison of a run cannot decide.
struct Doubt {
  enum class Kind : std::uint8_t {
    failed_input,      // A value differs, and another input has failed or is a dead letter.
    untraced_records,  // Records of `subject` without ids are missing, and so are some inputs.
    undeclared_dead_letter,  // The inputs of missing records are in the output `subject`.
    unset_time,              // The member `subject` has a time, and is null in the baseline.
    aborted_input,           // The program reads aborted records, whose number faults change.
    stopped_by_library,      // See ClientFacts.
  };

  Kind kind;
  std::string subject{};

  /// Returns whether an option of the test can remove the doubt.
  bool needs_option() const {
    return kind == Kind::undeclared_dead_letter || kind == Kind::unset_time ||
           kind == Kind::untraced_records;
  }
  auto operator<=>(const Doubt&) const = default;
};

struct Difference {
  std::vector<checkers::OutputRecord> required;  // `records.lost` has indices into this list.
  checkers::OutputDifference records;            // Its other indices are into AppTrace::output.
  std::set<Doubt> doubts;                        // What they cover is not in `records`.
  /// A disturbance may explain some differences, although nothing shows that it does.
  bool is_partial = false;
};

Difference difference_of(const AppTrace& trace, const Expectation& expectation,
                         const Excuses& excuses);

/// Returns whether more work of the application at `index` could not bring its output closer to the
/// expectation. An undeclared output excuses nothing here, because it may be a retry topic.
bool has_all_output(std::span<const TracedApp> applications, std::size_t index);

}  // namespace faultline::harness
