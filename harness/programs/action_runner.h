// ActionRunner: a machine beside a server, on which the fault `command` runs that server's actions,
// one after the other. No fault hits it.
#pragma once

#include <deque>
#include <memory>
#include <string>

#include "harness/programs/service_manager.h"

namespace faultline::harness {

class ActionRunner {
 public:
  /// Adds the node "operator-of-SERVER". `options` are those of the server.
  ActionRunner(Run& run, sim::process::MachineOptions options);

  void run(std::string action, std::string script);
  bool is_idle() const { return waiting_.empty(); }

 private:
  void work(Env& env);
  Result<sim::process::Exit> execute(Env& env, const std::string& script);

  Run& run_;
  const std::string server_;
  sim::process::MachineOptions options_;
  sim::NodeId id_ = sim::no_node;
  std::unique_ptr<sim::process::Machine> machine_;
  std::deque<std::pair<std::string, std::string>> waiting_;
  ProgramLog log_;
};

}  // namespace faultline::harness
