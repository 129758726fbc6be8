// What the general code that explains and reports a failure asks of the system under test. It includes no other header of Kafka.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/why/run_record.h"
#include "reports/capture/capture.h"
#include "reports/page/summary.h"

namespace faultline::harness {

struct SeedReport;

// --- The causal chain ---

/// Makes the run tell `options.on_event` what changes inside its servers. The listeners that `options` has are kept.
/// Returns: the decoder of the messages of that run.
reports::Decoder add_event_sources(RunOptions& options, const Scenario& drawn);

/// The finding in words, with its times, its subjects and its offset.
Violation violation_of(const checkers::Finding& finding, const RunResult& result);

/// Adds the witness, its spans and the interests of a violation that has its root. `events`: all of the run.
void focus_chain(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                 std::span<const RunEvent> events);

// --- The page ---

struct DiagramSources {
  reports::Decoder decoder;
  /// Called after the run: adds servers, operations, faults, the story of a log, and plots. `finding` may be an empty one.
  std::function<void(reports::Diagram& diagram, const RunResult& result, const checkers::Finding& finding)> fill;
};

/// Adds the listeners that the page needs to `options`. `record`, which outlives the run, is of an earlier run of the same seed.
DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario, const RunRecord& record,
                                   const reports::Explanation& explanation);

/// The contents of the files of an artifact that show the history.
struct HistoryFiles {
  std::string history;    // as JSON lines
  std::string timelines;  // of the findings
  std::string picture;    // for Graphviz; empty if there is no finding
};
HistoryFiles history_files(const RunResult& result, std::span<const RunEvent> events);

/// "brokers=3", "min.insync.replicas=2".
std::vector<std::string> setup_in_words(const Scenario& drawn);
/// What the clients and the servers of the run have done.
reports::Facts work_in_words(const RunResult& result);

// --- Verdict and harm ---

/// The history to which the witnesses of findings refer; nullptr if the system keeps none of this type.
const checkers::LogHistory* history_of(const RunResult& result);
checkers::Harm harm_of(const RunResult& result);
/// The findings that say that records are gone, and are no failures.
std::vector<checkers::Finding> tolerated_losses(const RunResult& result);
/// The same scenario, in which every loss of a record is a failure. Its runs are the same, event for event.
Scenario forbidding_loss(Scenario scenario);
/// Fills in the figures of a report that only this system has.
void add_figures(SeedReport& report, const RunResult& result);

}  // namespace faultline::harness
