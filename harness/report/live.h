// Shows one seed while it runs, with a line for each change in the state of the system.
#pragma once

#include <map>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

class LiveView {
 public:
  /// Returns a line for each part whose state has changed since the last call. The parts are the
  /// faults, the servers that are down, and Deployment::status().
  std::string changes(const Run& run, const Deployment& deployment);

 private:
  std::map<std::string, std::string> shown_;  // The text last shown for each label.
};

}  // namespace faultline::harness
