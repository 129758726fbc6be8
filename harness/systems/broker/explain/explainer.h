// KafkaExplainer: builds causal chains and reports that cover replicas, the quorum, groups and
// transactions.
#pragma once

#include "harness/why/explainer.h"

namespace faultline::harness {

class KafkaExplainer : public Explainer {
 public:
  reports::Decoder add_event_sources(RunOptions& options, const Scenario& sampled) const override;
  Violation violation_of(const checkers::Finding& finding, const RunResult& result) const override;
  void focus_chain(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                   std::span<const RunEvent> events) const override;
  DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario,
                                     const RunRecord& record,
                                     const reports::Explanation& explanation) const override;
};

}  // namespace faultline::harness
