#include "harness/report/run_diagram.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "harness/faults/words.h"
#include "harness/report/run_summary.h"
#include "harness/why/causal_chain.h"
#include "harness/why/explainer.h"
#include "reports/explanation_text.h"
#include "reports/html/diagram_json.h"

namespace faultline::harness {
namespace {

// Messages are recorded for about this many simulator events around the decisive instants and the
// faults.
constexpr std::uint64_t events_recorded = 300'000;

bool begins_audit(const RunEvent& event) {
  return event.role == RunEvent::Role::phase && event.kind == audit_phase;
}

// Computes the same result as reports::decisive_instants(), but needs no diagram.
std::vector<Time> instants_of(const reports::Explanation& explanation, const RunRecord& record) {
  std::set<Time> instants;
  for (const reports::Cause& cause : explanation.chain) instants.emplace(cause.at);
  if (const Violation* violation = record.violation_of(explanation.rule))
    instants.insert(violation->witness_times.begin(), violation->witness_times.end());
  if (!instants.empty()) return {instants.begin(), instants.end()};
  const auto audit = std::ranges::find_if(record.events, begins_audit);
  return {audit == record.events.end() ? Time(record.simulated - record.set_up_time) : audit->at};
}

std::vector<Time> fault_instants(std::span<const RunEvent> events) {
  std::vector<Time> instants;
  for (const RunEvent& event : events) {
    if (begins_audit(event)) break;
    if (event.role == RunEvent::Role::fault) instants.push_back(event.at);
  }
  return instants;
}

// Returns whether to plot latency and unavailability. These plots explain a stall, or locate the
// failover in which a log went wrong.
bool waits_matter(const reports::Diagram& diagram, const checkers::Finding& finding) {
  if (finding.anomaly.empty() || !diagram.log.states.empty()) return true;
  return checkers::rule_of(finding.anomaly).severity != checkers::Severity::safety;
}

// Marks the phases of the run, and ends the diagram before the audit, which kills all processes.
// The audit stays in the diagram if the finding was made during it.
void add_phases(reports::Diagram& diagram, std::span<const RunEvent> events, Time last_instant) {
  const Time end_of_run = diagram.end;
  for (const RunEvent& event : events) {
    if (event.role != RunEvent::Role::phase) continue;
    diagram.marks.push_back(
        {.at = event.at, .kind = reports::Mark::Kind::phase, .text = event.text});
    if (!begins_audit(event) || event.at < last_instant || event.at >= diagram.end) continue;
    diagram.end = event.at;
    diagram.omitted.push_back(
        fmt::format("The page ends at {}, before the last checks of the run ({}).",
                    reports::instant_text(event.at - Time{}), event.text));
  }
  std::erase_if(diagram.faults, [&](const checkers::FaultInterval& fault) {
    return fault.begin >= diagram.end && diagram.end < end_of_run;
  });
  const auto too_late = [&](const auto& item) { return item.at >= diagram.end; };
  std::erase_if(diagram.marks, too_late);
  std::erase_if(diagram.log.states, too_late);
  std::erase_if(diagram.log.leaders, too_late);
  for (reports::LogTimeline& log : diagram.logs) {
    std::erase_if(log.states, too_late);
    std::erase_if(log.leaders, too_late);
  }
  for (reports::Lane& lane : diagram.lanes)
    std::erase_if(lane.switches, [&](Time at) { return at >= diagram.end; });
  std::erase_if(diagram.messages,
                [&](const reports::Message& message) { return message.sent >= diagram.end; });
}

reports::Diagram empty_diagram(std::span<const Time> instants, const RunRecord& record) {
  reports::Diagram diagram;
  if (instants.front() < Time{}) diagram.begin = Time(-record.set_up_time);
  diagram.recorded_around = reports::detailed_instants(instants, fault_instants(record.events));
  return diagram;
}

// The messages of the harness's own readers stay only if the finding is about their reads.
void set_observers_aside(reports::Diagram& diagram, const NodeNames& observers) {
  std::vector<std::string> silenced;
  for (reports::Lane& lane : diagram.lanes) {
    const auto is_witness = [&](const reports::Operation& operation) {
      return operation.is_in_witness() && operation.lane == lane.name;
    };
    lane.observer = std::ranges::count(observers, lane.name) > 0 &&
                    std::ranges::none_of(diagram.operations, is_witness);
    if (!lane.observer) continue;
    const auto is_its = [&](const reports::Message& message) {
      return message.from == lane.name || message.to == lane.name;
    };
    if (std::erase_if(diagram.messages, is_its) > 0) silenced.push_back(lane.name);
  }
  if (!silenced.empty())
    diagram.omitted.push_back(
        fmt::format("The messages of the harness's own {} are left out.", listed(silenced)));
}

// A fault that hits several nodes at once counts once, as it does in the row "injected".
void note_omitted_steps(reports::Diagram& diagram, std::span<const reports::Cause> chain,
                        std::span<const RunEvent> events) {
  if (chain.empty()) return;
  std::map<std::pair<Time, Subject>, bool> is_shown;
  for (const RunEvent& event : events) {
    if (event.role != RunEvent::Role::fault || event.subjects.empty() ||
        event.at > Time(chain.back().at))
      continue;
    is_shown[{event.at, event.subjects.front()}] |= is_in_chain(event, chain);
  }
  const auto left_out = std::ranges::count(is_shown | std::views::values, false);
  diagram.omitted.push_back(
      left_out == 0
          ? "The chain has only the steps that bear on the violation. events.txt has the others."
          : fmt::format("The chain leaves out {} of the {} faults and actions before the violation "
                        "was seen, and other steps. events.txt has them.",
                        left_out, is_shown.size()));
}

void complete(reports::Diagram& diagram, reports::Diagram captured, const DiagramSources& sources,
              const Failure& failure, const RunRecord& record, const RunResult& result) {
  const Topology topology = topology_of(result.sampled);
  diagram.end = Time(result.simulated - result.set_up_time);
  diagram.messages = std::move(captured.messages);
  diagram.marks = std::move(captured.marks);
  diagram.faults = result.fault_times;
  diagram.logs = result.observed_logs;
  for (const std::string& server : topology.servers) diagram.lanes.push_back({server, false});

  const checkers::Finding finding = finding_to_report(failure, result);
  set_operations(diagram,
                 result.is_log ? reports::operations_of(result.history) : result.operations,
                 finding.witness, finding.offender);
  diagram.cycle = finding.cycle;
  diagram.about = record.subject_of(finding.anomaly);
  note_omitted_steps(diagram, failure.explanation.chain, record.events);
  if (sources.fill) sources.fill(diagram, result, finding);
  diagram.plots_waits = waits_matter(diagram, finding);

  for (reports::Lane& lane : captured.lanes) {
    const auto known = std::ranges::find(diagram.lanes, lane.name, &reports::Lane::name);
    if (known == diagram.lanes.end()) {
      diagram.lanes.push_back(std::move(lane));
    } else {
      known->switches = std::move(lane.switches);
    }
  }
  set_observers_aside(diagram, topology.observers);
  add_phases(diagram, record.events, instants_of(failure.explanation, record).back());
  reports::complete_nearest_messages(diagram);
}

}  // namespace

SampledRun run_for_diagram(const Failure& failure, const RunRecord& record) {
  reports::Diagram diagram = empty_diagram(instants_of(failure.explanation, record), record);
  const std::span<const Time> detailed = diagram.recorded_around;
  if (record.trace_events > events_recorded)
    diagram.message_reach =
        record.simulated /
        static_cast<std::int64_t>(2 * detailed.size() * record.trace_events / events_recorded);

  std::optional<reports::Capture> capture;
  DiagramSources sources;
  const auto keeps = [&](Time at) {
    return reports::distance_to(detailed, at, at) <= diagram.message_reach;
  };
  RunOptions options{.keep_trace = true};
  options.on_built = [&](sim::World& world, const auto&) {
    capture.emplace(world, reports::CaptureOptions{.decoder = sources.decoder,
                                                   .zero = Time(record.set_up_time),
                                                   .keeps = keeps,
                                                   .leaves_deferred = true});
  };
  sources = explainer_of(failure.scenario)
                .add_diagram_sources(options, failure.scenario, record, failure.explanation);
  RunResult result = run_scenario(failure.scenario, failure.seed, options);

  complete(diagram, capture.value().take(), sources, failure, record, result);
  return {std::move(result), std::move(diagram)};
}

SampledRun diagram_of_recorded(const Failure& failure, RecordedRun run) {
  const RunRecord& record = run.record;
  reports::Diagram diagram = empty_diagram(instants_of(failure.explanation, record), record);
  const Duration zero = record.set_up_time;
  for (reports::Message& message : run.captured.messages) {
    message.sent -= zero;
    if (message.arrived) *message.arrived -= zero;
  }
  for (reports::Mark& mark : run.captured.marks) mark.at -= zero;
  for (reports::Lane& lane : run.captured.lanes) {
    for (Time& at : lane.switches) at -= zero;
  }

  // The listeners of these sources never run. They would look into simulated servers.
  RunOptions unused;
  const DiagramSources sources =
      explainer_of(failure.scenario)
          .add_diagram_sources(unused, failure.scenario, record, failure.explanation);
  complete(diagram, std::move(run.captured), sources, failure, record, run.result);
  return {std::move(run.result), std::move(diagram)};
}

reports::Diagram diagram_of_events(std::span<const RunEvent> events) {
  reports::Diagram diagram;
  std::set<std::string> lanes;
  for (const RunEvent& event : events) {
    diagram.begin = std::min(diagram.begin, event.at);
    diagram.end = event.at;
    if (event.node.empty()) continue;
    lanes.insert(event.node);
    if (event.role == RunEvent::Role::fault) {
      diagram.faults.push_back({event.text, event.node, event.at, event.at});
    } else {
      diagram.marks.push_back({.at = event.at, .lane = event.node, .text = event.text});
    }
  }
  for (const std::string& lane : lanes) diagram.lanes.push_back({lane, false});
  return diagram;
}

}  // namespace faultline::harness
