// Finds the reasons why runs without faults cannot serve as a baseline, and tells the user what to
// change. Pure.
#pragma once

#include <string>

#include "app/check/participation.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

struct BaselineFailure {
  enum class Kind : std::uint8_t {
    cannot_test,
    crashed,
    tested_nothing,
    loses_records,
    duplicates_records,
    breaks_check,
    possible_race
  };

  BaselineFailure() = default;
  BaselineFailure(Kind its_kind, std::string message) : kind(its_kind), text(std::move(message)) {}
  /// A program that cannot be run cannot be tested.
  BaselineFailure(const Error& error) : text(error.detail) {}

  Kind kind = Kind::cannot_test;
  std::string text;
  std::string advice;  // Only if two baselines differ. with_variations() adds it to the text.
};

/// What alone makes the output differ.
struct Variations {
  bool date = false;
  bool start = false;     // The program's process ids and random bytes.
  bool schedule = false;  // The seed, or the pace of the input.

  bool operator==(const Variations&) const = default;
};

/// `is_steady_alone` says that the program has several instances, and no variation changes the
/// output of a single one.
BaselineFailure with_variations(BaselineFailure failure, const Variations& found,
                                bool is_steady_alone);

[[noreturn]] void missing_value(const BaselineFailure& failure, const char* file, int line);

using BaselineCheck = Result<void, BaselineFailure>;

/// Checks that the program has done its work, and has read all its input. `expectation` is the one
/// that the run was made with.
BaselineCheck check_finished(const AppTrace& seen, const Expectation& expectation);
/// Checks that the commands of a system have run, and have tested something.
BaselineCheck check_commands(const SystemTrace& seen);
/// Checks that `id` and `confirms` fit the output.
BaselineCheck check_identities(const Program& program,
                               TraceView<const ProcessTrace, const OutputTrace> seen);
/// Checks that two baselines agree. Requires: their comparisons have been chosen.
BaselineCheck check_agreement(const Program& program, const AppTrace& first,
                              const AppTrace& second);

/// Requires: there is a defect.
BaselineFailure failure_for(std::span<const Defect> defects,
                            std::span<const TracedApp> applications);

/// Returns a text such as "the brokers close the connection at Fetch version 3", or an empty one.
std::string unsupported_requests_text(const Interference& interference);

/// Returns a text such as "in the fault-free baseline, the program crashed 2 times: ...", with the
/// program's last lines. The text is empty if the program did not crash.
std::string crashes_in(const ProcessTrace& baseline);

}  // namespace faultline::harness
