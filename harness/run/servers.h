// The servers of one run, as its clients and its faults need them. They are our own code in the
// simulator, unmodified programs in the simulator (harness/programs/server_programs.h), or real
// processes (harness/real/real_servers.h).
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reports/row.h"

namespace faultline::harness {

class Servers {
 public:
  virtual ~Servers() = default;

  /// Runs the world until all servers are ready. Returns: false if a server is not ready in time.
  /// If a server fails before all were ready for the first time, the run ends at once.
  virtual bool await_ready() = 0;
  /// Does what Deployment::on_fault() describes. Returns: whether `node` is one of these servers.
  virtual bool on_fault(const FaultSpec& fault, const std::string& node) = 0;
  /// The simulator has paused or resumed `node`, which may be any node.
  virtual void on_pause(const std::string& /*node*/, bool /*is_paused*/) {}
  /// Adds the counters to the result, and a finding if a server could not be tested.
  virtual void check() = 0;
  virtual std::vector<reports::Row> status() const = 0;
  /// Returns whether all servers serve right now, and how often they have been started so far.
  virtual bool are_ready() const = 0;
  virtual std::uint64_t starts() const = 0;
  /// Returns how far the run's clock may be behind that of the servers by now.
  virtual Duration clock_lag() const { return {}; }
};

}  // namespace faultline::harness
