// ServerPrograms manages the servers of a run that are unmodified programs. It holds the logic that
// the Deployments of all systems share.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "harness/programs/program_node.h"
#include "harness/run/servers.h"

namespace faultline::harness {

class ServerPrograms final : public Servers {
 public:
  explicit ServerPrograms(Run& run) : run_(run) {}

  /// Adds the nodes that `names` lists as "peers". They can resolve the names of all nodes in the
  /// topology.
  void add(const ProgramSpec& program, const TemplateNames& names);
  bool await_ready() override;
  bool on_fault(const FaultSpec& fault, const std::string& node) override;
  /// It is a finding if a program cannot be simulated, has failed without a fault, or does not use
  /// its disk.
  void check() override;
  std::vector<reports::Row> status() const override;

 private:
  Run& run_;
  std::deque<ProgramNode> nodes_;
  bool were_ready_ = false;
};

/// Returns the host names that every program of a run can resolve.
NodeNames hosts_of(const Topology& topology);

/// Returns the row of Reporting::conditions() for servers that run this program.
reports::Row behaviour_row(const ProgramSpec& program);

}  // namespace faultline::harness
