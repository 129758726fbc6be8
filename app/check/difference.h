// Gives each mismatch of a run its excuse, if it has one. No mismatch is removed. Pure.
//
// The program must process each input from a broker, and each request that succeeded. A request
// that failed or timed out is optional, unless it has reached one of the outputs: then it must
// reach all of them. An input that has arrived in a dead-letter output is expected nowhere else.
#pragma once

#include <span>
#include "app/check/mismatch.h"

namespace faultline::harness {

/// One application in one run.
struct TracedApp {
  const AppTrace& trace;
  const Expectation& expectation;
};

/// The inputs that need not reach the output in this run.
struct FailedInputs {
  std::map<std::size_t, Excuse> inputs;
  std::size_t unconfirmed = 0;   // The requests that did not succeed and reached no output.
  std::size_t dead_letters = 0;  // The number of dead letters that the baseline does not have.
  std::size_t dead_letters_without_id = 0;
  std::size_t exhausted = 0;  // See FedRecord::is_exhausted.
  /// The outputs that are empty in the baseline and have records now, but are not declared as
  /// dead-letter outputs. Their inputs are in `inputs` too.
  std::set<std::string> undeclared;

  std::size_t count() const { return unconfirmed + dead_letters + exhausted; }
};

/// Collects those of the application at `index`, and of the ones upstream of it.
FailedInputs failed_inputs_of(std::span<const TracedApp> applications, std::size_t index);

/// A reason why a run has no verdict: an excuse for which is_doubt() holds, and its subject.
using Doubt = std::pair<Excuse, std::string>;

/// Returns whether an option of the test can remove the doubt.
inline bool needs_option(Excuse doubt) {
  return doubt == Excuse::undeclared_dead_letter || doubt == Excuse::unset_time ||
         doubt == Excuse::untraced_records;
}

struct Difference {
  std::vector<Mismatch> mismatches;

  /// Returns those of this kind that have no excuse.
  std::vector<const Mismatch*> failures(Mismatch::Kind kind) const;
  bool has_failure() const;
  std::size_t count(Excuse excuse) const;
  /// Returns the number of second copies that the guarantee allows or forbids.
  std::size_t duplicates() const;
  std::set<Doubt> doubts() const;
  bool is_clean() const { return !has_failure() && doubts().empty(); }
};

Difference difference_of(const AppTrace& trace, const Expectation& expectation,
                         const FailedInputs& failed);

/// Returns whether more work of the application at `index` could not bring its output closer to the
/// expectation. An undeclared output excuses nothing here, because it may be a retry topic.
bool has_all_output(std::span<const TracedApp> applications, std::size_t index);

}  // namespace faultline::harness
