// RunResult is the outcome of one run. Its times count from the start of the workload, like the
// times of the scenario's faults. If the workload never began, they count from the start of the
// run.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/clients/run_history.h"
#include "checkers/examined.h"
#include "checkers/history.h"
#include "checkers/service.h"
#include "checkers/verdict.h"
#include "harness/run/program_evidence.h"
#include "harness/scenario/scenario.h"
#include "reports/html/diagram.h"
#include "sim/trace_log.h"

namespace faultline::harness {

struct FaultCount {
  std::string kind;
  std::uint64_t count = 0;
};

/// A counter that a system keeps to show how much a run has tested. The counters of many seeds are
/// added up.
struct Metric {
  std::string id;    // The metric's key in JSON, such as "broker_starts".
  std::string noun;  // The text that follows the number, such as "starts of brokers".
  std::uint64_t count = 0;
};

/// Returns text such as "30 starts of brokers, 2 checks of logs".
std::string metrics_text(const std::vector<Metric>& metrics);

/// Records that a check of `subject` was skipped, and why.
struct Exemption {
  /// The kinds that change a verdict or a row of the output. No code decides by the two texts.
  enum class Kind : std::uint8_t {
    other,
    beyond_fault_model,
    /// The scenario switches off the check of its history, or tolerates unfinished final reads.
    clients_unchecked,
    linearizability_gap,  // A partition was not checked in full.
    excused_exit,         // A server has ended by itself, and was excused.
    restarted_client,     // The harness had to restart a client.
  };

  std::string subject;
  std::string reason;
  Kind kind = Kind::other;

  bool operator==(const Exemption&) const = default;
};

/// A failure of a server that a fault of its disk may explain. See control_run.h.
struct ExcusedFailure {
  std::string signature;                 // It is the same for the same failure in another run.
  checkers::Finding finding;             // What is reported if the excuse does not stand.
  std::optional<Exemption> exemption{};  // What is shown if it does.
  bool is_certain = false;               // The server has named the error that its disk gave it.
};

/// The operator restarts `node` after this many healings, because its disk had failed.
struct OperatorRestart {
  std::uint64_t healings = 0;
  std::string node;

  bool operator==(const OperatorRestart&) const = default;
};

/// Returns the first exemption of this kind, or nullptr.
const Exemption* find_exemption(const std::vector<Exemption>& exemptions, Exemption::Kind kind);

/// A fault, a client or an action that the scenario states, and that did not happen in a run.
struct Omission {
  std::string what;        // It is the same in all seeds: "consumer r-0 read no record".
  std::string why{};       // The reason, if one was observed.
  bool is_random = false;  // Whether the scenario leaves it to chance.
  bool was_off = false;    // Whether the swarm had switched the client off.
};

/// The `Exemption::subject` of Exemption::Kind::clients_unchecked.
inline constexpr std::string_view history_of_clients = "the clients' history";

/// The metric that counts the operations of a log that were checked for linearizability.
inline constexpr std::string_view linearizability_metric = "linearizability_operations";
inline constexpr std::string_view linearizability_noun = "operations checked for linearizability";

struct RunResult {
  /// `vacuous` means that no violation was found, but the run did too little to prove anything.
  /// `unknown` means that none was found, but one of the checks could not be made.
  enum class Outcome : std::uint8_t { unknown, valid, safety, liveness, internal, vacuous };

  // The harness fills in these fields.
  std::uint64_t seed = 0;
  Outcome outcome = Outcome::unknown;
  /// All findings that are failures, with causes before their consequences.
  std::vector<checkers::Finding> findings;
  /// A count for every anomaly that occurred, including tolerated ones.
  std::vector<checkers::AnomalyCount> counts;
  Scenario sampled;                 // The explicit scenario of this run.
  std::vector<std::string> mask;    // Describes in words what was sampled for this seed.
  std::vector<FaultCount> ordered;  // The counts of the scenario's faults, by kind.
  /// The counts of low-level simulator faults that the scenario's faults caused, by kind.
  std::vector<FaultCount> faults;
  /// The ids of the scenario's faults that have affected something.
  std::vector<std::string> effective_faults;
  bool has_chaos = false;  // See SampledScenario.
  std::vector<checkers::FaultInterval> fault_times;
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  Duration simulated{};  // Includes the set-up.
  Duration set_up_time{};
  std::uint64_t episodes = 0;     // Those that have begun.
  bool has_failed_check = false;  // The check after the last of them has ended the workload.
  sim::RunLog trace;

  // Deployment::check() fills in whichever of these fields apply. The witness of a finding is a
  // list of indices into `operations` or `history`.
  std::vector<reports::Operation> operations;
  /// True if the clients send and poll records. Then `history` and `log` are filled instead of
  /// `operations`.
  bool is_log = false;
  checkers::LogHistory history;
  std::vector<checkers::ObjectHistory> objects;
  std::optional<coordination::History> sessions;
  checkers::Guarantees guarantees;
  checkers::Verdict log;  // The verdict on client_history().
  ProgramEvidence program;
  /// The leaders of the logs as a client has observed them, if the servers cannot be looked into.
  std::vector<reports::LogTimeline> observed_logs;
  std::vector<Metric> metrics;
  std::vector<Exemption> exemptions;
  std::vector<ExcusedFailure> excused;  // run_scenario() decides these, and leaves none.
  std::set<std::string> unexcused;      // The signatures of the servers' other failures.
  std::vector<OperatorRestart> operator_restarts;
  std::vector<Omission> omissions;           // The harness adds those of faults.
  std::vector<checkers::Examined> examined;  // The counts of how often the rules were applied.
  /// Why the workload never began, if the servers have refused something that the scenario needs.
  std::string refusal;
  /// The service metrics. If check() leaves them empty, the harness computes them from
  /// `operations`.
  std::optional<checkers::Service> service;

  /// Returns all that the verdict on the clients depends on.
  checkers::RunHistory client_history() const {
    return {guarantees, history, objects, sessions ? &*sessions : nullptr};
  }
  /// Returns whether the harness has anything to check or to save.
  bool has_client_history() const { return guarantees.log || !objects.empty() || sessions; }
  /// Returns the content of history.jsonl, or an empty string if the run has no history.
  std::string history_text() const;
  /// Returns nullptr unless `is_log` is set.
  const checkers::LogHistory* log_history() const { return is_log ? &history : nullptr; }
  /// Returns the findings that report lost records but are not failures.
  std::vector<checkers::Finding> tolerated_losses() const;
  /// Returns the exemption that leaves a run without a finding without a verdict too, or nullptr.
  /// The scenario can accept that by tolerating `clients-not-checked`.
  const Exemption* unchecked_clients() const;
  /// Returns `outcome`, or `unknown` if there are unchecked_clients().
  Outcome verdict() const { return unchecked_clients() != nullptr ? Outcome::unknown : outcome; }
  /// Adds a finding to a concluded run, and updates its counts and its outcome.
  void add_failure(checkers::Finding finding);
  /// Returns 0 if there is no such counter.
  std::uint64_t metric(std::string_view id) const;
};

/// The most severe finding decides the outcome of a run.
RunResult::Outcome worst_of(const std::vector<checkers::Finding>& findings);

std::string_view to_string(RunResult::Outcome outcome);
/// Like to_string(), but a run that was only slower than the scenario's own bounds has not violated
/// liveness.
std::string_view outcome_word(RunResult::Outcome outcome,
                              const std::vector<checkers::AnomalyCount>& counts);

}  // namespace faultline::harness
