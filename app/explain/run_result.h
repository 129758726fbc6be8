// AppRunResult is what `faultline app` keeps of one run. A worker process sends it to the search.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "app/check/verdict.h"
#include "app/model/failure_id.h"
#include "app/trace/behaviour.h"
#include "harness/run/result.h"
#include "sim/process/copies.h"

namespace faultline::harness {

struct AppFinding {
  std::string rule{};
  std::string impact{};  // "3 of 120 records never reached 'invoices'"
  std::string cause{};   // "it committed offset 20 of in-0, and ...". It may be empty.
  std::string mistake{};
  std::string application{};
  std::string fix{};
  std::string error_line{};  // The program's first after a fault that the baseline does not have.
  std::string check{};       // The name of the check that has failed.
  /// `cause`, `mistake` and `fix` are those of the first group. A worker sends no histories.
  std::vector<reports::CauseGroup> groups{};
  /// One for each cause and output. Empty if the finding is no verdict on the program.
  std::vector<FailureId> ids{};

  std::string text() const;
};

/// The counts of all applications of the run, except those that follow a failed one.
struct RecordCounts {
  std::uint64_t expected = 0;
  std::uint64_t lost = 0;
  std::uint64_t duplicated = 0;
  std::uint64_t wrong = 0;
  std::uint64_t reordered = 0;
  std::uint64_t dead_letters = 0;
  std::uint64_t failed_requests = 0;
  std::uint64_t exhausted = 0;  // The records with Excuse::exhausted.
};

struct AppRunResult {
  AppOutcome outcome = AppOutcome::held;
  /// `internal` means that the program did what cannot be simulated, or that Faultline has failed.
  RunResult::Outcome severity = RunResult::Outcome::valid;
  std::vector<AppFinding> findings{};  // The first is the cause of the others.
  RecordCounts counts{};
  std::vector<Warning> warnings{};
  std::vector<std::string> doubts{};  // Each says why the run is inconclusive.
  bool needs_option = false;          // See the function of that name.
  bool has_settled = false;
  bool has_stalled_until_healing = false;
  bool is_partial = false;  // See Excuse::untraced.
  /// The number of mismatches with each excuse. After its name, a key may have ':' and the members.
  std::map<std::string, std::uint64_t> excuses{};
  bool has_changed_value = false;  // A control run might excuse its failure.

  // What the search learns from the run.
  std::vector<Behaviour> behaviours{};
  /// For each of its faults, in the planned order, the row that it has hit, or an empty text.
  std::vector<std::string> hit_rows{};
  std::vector<ProvokedRow> provoked{};
  bool has_kept_bad_input = false;             // See the function of that name.
  std::vector<Behaviour> premature_commits{};  // For each application at most one.
  std::int64_t longest_hold = 0;               // In nanoseconds. See check/holds.h.
  std::int64_t first_exit = INT64_MAX;  // When a process first ended. It counts like `injected`.
  std::map<std::string, std::int64_t> last_restores{};  // Likewise, for each application with one.

  /// For each assertion that some run must meet, whether this run has met it.
  std::map<std::string, bool> assertions{};

  /// For each check: how often it has run, and how often it was skipped.
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> checks{};

  /// When each fault was injected, in nanoseconds since the workload began. The key is its id.
  std::map<std::string, std::int64_t> injected{};
  sim::process::StartCounts starts{};
  std::uint64_t hash = 0;
  bool was_preempted = false;  // See MachineNotes.
  bool diverges = false;       // The run was made twice, and gave two different hashes.

  std::string difference{};         // Where two such runs differ.
  bool diverges_from_copy = false;  // A copy has failed, or has changed the hash.

  /// See search/worker.h. A run with a shortcut is never reported as a failure.
  bool took_shortcut = false;
  bool has_unconfirmed_failure = false;  // One of `doubts` describes it.
  bool was_batched = false;
  bool was_coalesced = false;
  std::vector<Warning> warnings_before_rest{};  // Coalescing cannot have caused these.
  /// If its batch gave no result, this completes "The fault got a run of its own, because ...".
  std::string alone_because{};
  /// If the fault passes alone and fails after others: the numbers of all of them in the plan.
  std::vector<std::uint64_t> failing_batch{};

  // Only search/triage.h sets these. A run whose failures are all accepted has not failed.
  std::set<std::size_t> accepted{};  // The indices of the accepted failures that it has shown.
  /// The runs that show its other failures. Each is this run, or this run without some parts.
  std::vector<AppRunResult> witnesses{};
  std::set<std::string> dropped_faults{};  // The ids of the faults that a witness lacks.
  std::set<std::string> dropped_checks{};
  bool lets_search_go_on = false;

  bool has_failed() const { return severity != RunResult::Outcome::valid; }
  bool shows_failure() const { return has_failed() || !accepted.empty(); }
  bool ends_search() const { return has_failed() && !lets_search_go_on; }
  std::vector<FailureId> failure_ids() const;
};

/// A worker's message to the search. It has either a status or results.
struct WorkerMessage {
  std::string status{};
  std::uint64_t number = 0;
  std::vector<AppRunResult> results{};  // Of the planned run with that number, and of its sequels.
  bool is_final = true;  // Otherwise the last result is a failure that is being confirmed.
};

std::string encode(const WorkerMessage& message);
/// Requires: encode() has made the text.
WorkerMessage decode_worker_message(const std::string& text);

}  // namespace faultline::harness
