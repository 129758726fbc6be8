// Explainer: what causal chains and pages ask of a system beyond its events and its operations.
//
// The general one needs nothing of a system. A system overrides a function to watch its servers from the inside, to choose the
// events that can explain a finding, or to add panels and plots to the page.
#pragma once

#include <functional>
#include <span>

#include "harness/run/run.h"
#include "harness/why/run_record.h"
#include "reports/explanation.h"

namespace faultline::harness {

struct DiagramSources {
  reports::Decoder decoder;
  /// Called after the run, when the diagram has its lanes, operations, messages and faults. May be null. `finding` may be empty.
  std::function<void(reports::Diagram& diagram, const RunResult& result, const checkers::Finding& finding)> fill{};
};

class Explainer {
 public:
  virtual ~Explainer() = default;

  /// Adds listeners to `options` that tell `options.on_event` what changes inside the servers. It keeps those that are there.
  /// Returns: the decoder of the messages of that run.
  virtual reports::Decoder add_event_sources(RunOptions& options, const Scenario& drawn) const;
  /// The finding in words, with its times and its subjects.
  virtual Violation violation_of(const checkers::Finding& finding, const RunResult& result) const;
  /// Adds the witness, its spans and the interests to a violation that has its root. `events`: all of the run.
  virtual void focus_chain(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                           std::span<const RunEvent> events) const;
  /// Adds the listeners that the page needs to `options`. `record`, which outlives the run, is of an earlier run of the same
  /// seed.
  virtual DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario, const RunRecord& record,
                                             const reports::Explanation& explanation) const;
};

/// That of the scenario's system, or else the general one.
const Explainer& explainer_of(const Scenario& scenario);

}  // namespace faultline::harness
