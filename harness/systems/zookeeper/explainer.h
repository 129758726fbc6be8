// Adds ZooKeeper data to a failure's report: the change that a client has missed, the lifetime of
// each session and znode, and their counts over time.
#pragma once

#include "harness/why/explainer.h"

namespace faultline::harness::zk {

class ZooKeeperExplainer final : public Explainer {
 public:
  void focus_chain(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                   std::span<const RunEvent> events) const override;
  DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario,
                                     const RunRecord& record,
                                     const reports::Explanation& explanation) const override;
};

}  // namespace faultline::harness::zk
