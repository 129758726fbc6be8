// An Explainer supplies system-specific information for causal chains and reports, beyond the
// run's events and operations.
//
// The default Explainer works for any system. A system overrides a function to watch its servers
// from the inside, to choose the events that can explain a finding, or to add panels and plots to
// the page.
#pragma once

#include <functional>
#include <span>

#include "harness/run/run.h"
#include "harness/why/run_record.h"
#include "reports/explanation.h"

namespace faultline::harness {

struct DiagramSources {
  reports::Decoder decoder;
  /// Called after the run, when the diagram has its lanes, operations, messages and faults. May be
  /// null. `finding` may be empty.
  std::function<void(reports::Diagram& diagram, const RunResult& result,
                     const checkers::Finding& finding)>
      fill{};
};

class Explainer {
 public:
  virtual ~Explainer() = default;

  /// Adds listeners to `options` that report changes inside the servers to `options.on_event`.
  /// Existing listeners are kept.
  /// Returns: the decoder for the messages of that run.
  virtual reports::Decoder add_event_sources(RunOptions& options, const Scenario& sampled) const;
  /// Describes the finding in words, with its times and its subjects.
  virtual Violation violation_of(const checkers::Finding& finding, const RunResult& result) const;
  /// Fills in the `witness`, `spans` and `interests` of `violation`. Its `root` is already set.
  /// `events` are all events of the run.
  virtual void focus_chain(Violation& violation, const checkers::Finding& finding,
                           const RunResult& result, std::span<const RunEvent> events) const;
  /// Replays the seed in other processes, and adds the stack trace and the setting. Only a system
  /// whose violations have leads overrides this.
  virtual void add_code(std::span<const CodeLeads> /*leads*/, const Scenario& /*sampled*/,
                        std::uint64_t /*seed*/, unsigned /*jobs*/,
                        const std::function<bool()>& /*is_interrupted*/,
                        reports::Explanation& /*explanation*/) const {}

  /// Adds the listeners that the page needs to `options`. `record` comes from an earlier run of the
  /// same seed, and must outlive this run.
  virtual DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario,
                                             const RunRecord& record,
                                             const reports::Explanation& explanation) const;
};

/// Returns the Explainer of the scenario's system, or the default Explainer if the system has none.
const Explainer& explainer_of(const Scenario& scenario);

}  // namespace faultline::harness
