// ServerProgram: one server under test that is an unmodified program. It adds to a ProgramNode the
// probes, the actions and the assertions.
#pragma once

#include <optional>

#include "harness/programs/action_runner.h"
#include "harness/programs/assertions.h"
#include "harness/programs/late_threads.h"
#include "harness/programs/program_node.h"
#include "harness/programs/program_probes.h"

namespace faultline::harness {

class ServerProgram {
 public:
  /// Adds the node `name` to the run. Requires: `program` outlives this object.
  ServerProgram(Run& run, const ProgramSpec& program, const std::string& name, TemplateNames names);

  const std::string& name() const { return node.name(); }
  void on_fault(const FaultSpec& fault);
  bool has_action_under_way() const { return runner_ && !runner_->is_idle(); }
  /// Starts the server anew, after its action `replace` if it has one, or else on an empty disk.
  void replace();
  bool has_own_replacement() const { return node.program().actions.contains("replace"); }
  /// Reports its failed assertions and logged mistakes, and adds its files to the result if a
  /// report wants them.
  void conclude();

 private:
  Run& run_;
  const TemplateNames names_;
  Assertions assertions_;
  std::optional<ActionRunner> runner_;

 public:
  ProgramProbes probes;
  ProgramNode node;

 private:
  LateThreads late_threads_;

  sim::process::MachineOptions options(const ProgramSpec& program, const std::string& name) const;
  ProgramHooks hooks();
  std::string script_of(const std::string& action) const;
  void take_assertions();
};

}  // namespace faultline::harness
