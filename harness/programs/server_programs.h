// ServerPrograms: the servers of a run that are unmodified programs, as far as each system's Deployment treats them alike.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "harness/programs/program_node.h"

namespace faultline::harness {

class ServerPrograms {
 public:
  explicit ServerPrograms(Run& run) : run_(run) {}

  /// Adds the nodes that `names` lists as "peers". All nodes of the topology can be resolved there.
  void add(const ProgramSpec& program, const TemplateNames& names);
  /// Runs the world until all are ready. Returns: false, with a finding, if one is not in time. If one fails before
  /// all were ready for the first time, the run ends at once and has tested nothing.
  bool await_ready();
  /// Carries out `stop`. Returns: whether `node` is one of these.
  bool on_fault(const FaultSpec& fault, const std::string& node);
  /// Adds the figures, and a finding if a program cannot be simulated, has failed without a fault, or does not use its disk.
  void check();
  std::vector<reports::Row> status() const;

 private:
  Run& run_;
  std::deque<ProgramNode> nodes_;
  bool were_ready_ = false;
};

/// The names that every program of a run can resolve.
NodeNames hosts_of(const Topology& topology);

/// The row of System::conditions() for servers that are this program.
reports::Row behaviour_row(const ProgramSpec& program);

}  // namespace faultline::harness
