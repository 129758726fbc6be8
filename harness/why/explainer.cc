#include "harness/why/explainer.h"

#include <utility>

namespace faultline::harness {

reports::Decoder Explainer::add_event_sources(RunOptions&, const Scenario& sampled) const {
  return sampled.system->reporting().decoder();
}

Violation Explainer::violation_of(const checkers::Finding& finding, const RunResult& result) const {
  std::vector<Time> times;
  for (const std::uint32_t index : finding.witness) {
    if (index < result.operations.size()) times.push_back(result.operations[index].end);
  }
  return plain_violation(finding, result.history.names, std::move(times),
                         Time(result.simulated - result.set_up_time));
}

void Explainer::focus_chain(Violation& violation, const checkers::Finding& finding,
                            const RunResult& result, std::span<const RunEvent>) const {
  for (const std::uint32_t index : finding.witness) {
    if (index >= result.operations.size()) continue;
    const reports::Operation& operation = result.operations[index];
    const bool is_ok = operation.outcome == checkers::Outcome::ok;
    violation.witness.push_back(
        {.kind = is_ok ? "operation.ok" : "operation.indefinite",
         .node = operation.lane,
         .text = (is_ok ? "completed " : "did not learn the outcome of ") + operation.text,
         .at = operation.end});
    violation.spans.push_back({client_subject(operation.lane), operation.begin, operation.end});
  }
}

DiagramSources Explainer::add_diagram_sources(RunOptions&, const Scenario& scenario,
                                              const RunRecord& record,
                                              const reports::Explanation&) const {
  const auto add_events = [&record](reports::Diagram& diagram, const RunResult&,
                                    const checkers::Finding&) {
    for (const RunEvent& event : record.events) {
      if (event.role == RunEvent::Role::change && !event.node.empty())
        diagram.marks.push_back({.at = event.at, .lane = event.node, .text = event.text});
    }
  };
  return {scenario.system->reporting().decoder(), add_events};
}

const Explainer& explainer_of(const Scenario& scenario) {
  static const Explainer general;
  const Explainer* own = scenario.system->reporting().explainer();
  return own != nullptr ? *own : general;
}

}  // namespace faultline::harness
