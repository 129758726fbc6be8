// One seed, readable while it runs: a line for each change in the state of the system.
#pragma once

#include <map>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

class LiveView {
 public:
  /// A line for each part whose state differs from the call before: the faults, the servers that are down, Deployment::status().
  std::string changes(const Run& run, const Deployment& deployment);

 private:
  std::map<std::string, std::string> shown_;  // by label
};

}  // namespace faultline::harness
