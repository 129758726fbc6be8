// Expectation says what one application must do in a run, and how long it may take. It is learned
// from the baselines (check/baselines.h), and does not change during a run.
#pragma once

#include "app/trace/excuse.h"
#include "app/trace/trace.h"

namespace faultline::harness {

/// How long the harness waits for a program. Each limit includes the waits in its baseline.
struct WaitLimits {
  Duration settle;      // For missing output, and in some runs for extra output.
  Duration surplus;     // For extra output, in the other runs.
  Duration retry;       // For extra output after a write whose result the program does not know.
  Duration commit;      // For the commit of the last input.
  Duration standstill;  // A longer time without progress causes a warning.
  Duration stall;       // For a program that is busy, but makes no progress.
  /// The program may work for so long without a sign of it: on a record, and after its start.
  Duration silent_work{};
  Duration silent_start{};
};

/// An output, and the name of a member of its records.
using OutputMember = std::pair<std::string, std::string>;

/// How control runs have changed a member (check/controls.h).
struct MemberChange {
  Excuse excuse = Excuse::delay;
  bool rises = false;
  bool falls = false;
  bool is_free = false;  // A mere delay has changed it, so it may have any value.
};

struct Expectation {
  /// What is known about the output. Only the last value gives a run a verdict.
  enum class Knowledge : std::uint8_t {
    nothing,  // In the first baseline.
    draft,    // In the later baselines, whose output may differ from `records`.
    records,
  };

  Program program;
  bool has_input = false;
  /// The applications whose output can become this one's input, and this one, as indices.
  std::set<std::size_t> upstream{};
  Identity identity;
  WaitLimits limits{};
  InputTiming timing{};
  Duration skip_step_max = Duration::max();

  Knowledge knowledge = Knowledge::nothing;
  std::vector<checkers::OutputRecord> records{};
  /// A failure is explained by a comparison with this run. The verdict does not use it.
  const AppTrace* baseline = nullptr;
  std::shared_ptr<const SystemTrace> system{};  // That of the first baseline.
  std::set<std::string> confirmed{};            // The ids that a producer confirms.
  std::set<std::size_t> refused{};              // The requests that the program refuses.
  std::set<std::size_t> filtered{};       // The inputs that have no output in either baseline.
  std::set<std::string> empty_outputs{};  // The items of `writes` that get no record.
  /// The probes that the program reaches only after the first part of its input.
  std::set<std::string_view> late_probes{};
  /// See state_files_in(). If this is unset, the run collects the evidence.
  std::optional<std::set<std::string>> state_files{};

  std::set<std::string> writing_queries{};  // See WireTrace.
  InputProgress progress{};                 // How far the program gets with its input.
  std::size_t batch_size = 0;               // The most input records that it holds back, or 0.
  std::map<OutputMember, MemberChange> varying{};
  bool exits = false;
  bool is_endless = false;  // It is a producer that never stops confirming records.

  // These members compare a baseline whose input has transactions or gaps with the plain one.
  std::vector<checkers::OutputRecord> output_from_aborted{};
  bool lacks_output = false;
  /// The output shows where its input is stored, so a fault could change it.
  bool depends_on_positions = false;

  /// These two are set if the input comes in turns, and the index is the turn. A baseline has no
  /// `turn_records`, which are all records up to the end of that turn.
  std::vector<TurnInput> turns{};
  std::vector<std::vector<checkers::OutputRecord>> turn_records{};

  bool is_baseline() const { return knowledge != Knowledge::records; }
  bool acknowledges_all() const {
    return knowledge != Knowledge::nothing && progress.is_acknowledged();
  }
  /// Returns whether the program is a producer that has `confirms` and does not exit.
  bool is_lasting_producer() const { return !has_input && !program.confirms.empty() && !exits; }
};

/// A program's last run without faults, and what it has to do with them.
struct Baseline {
  AppTrace trace;
  Expectation expectation;
};

}  // namespace faultline::harness
