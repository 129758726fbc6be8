// ServerPrograms manages the servers of a run that are unmodified programs. It holds the logic that
// the Deployments of all systems share.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "harness/programs/program_node.h"

namespace faultline::harness {

class ServerPrograms {
 public:
  explicit ServerPrograms(Run& run) : run_(run) {}

  /// Adds the nodes that `names` lists as "peers". They can resolve the names of all nodes in the
  /// topology.
  void add(const ProgramSpec& program, const TemplateNames& names);
  /// Runs the world until all servers are ready. Returns: false, with a finding, if a server is not
  /// ready in time. If a server fails before all were ready for the first time, the run ends at
  /// once and has tested nothing.
  bool await_ready();
  /// Injects a `stop` fault. Returns: whether `node` is one of these servers.
  bool on_fault(const FaultSpec& fault, const std::string& node);
  /// Adds the counters to the result. Also adds a finding if a program cannot be simulated, has
  /// failed without a fault, or does not use its disk.
  void check();
  std::vector<reports::Row> status() const;

 private:
  Run& run_;
  std::deque<ProgramNode> nodes_;
  bool were_ready_ = false;
};

/// Returns the host names that every program of a run can resolve.
NodeNames hosts_of(const Topology& topology);

/// Returns the row of System::conditions() for servers that run this program.
reports::Row behaviour_row(const ProgramSpec& program);

}  // namespace faultline::harness
