#include "harness/run/coverage.h"

#include <utility>

#include "base/random.h"

namespace faultline::harness {

RunOptions Coverage::listeners() {
  RunOptions options;
  options.on_tick = [this](const Run& run, const Deployment& deployment) {
    for (const State state : deployment.abstract_states())
      states_.try_emplace(state, run.world.now() - run.began());
  };
  options.on_probe = [this](Duration at, const Probe& probe, const std::string& node) {
    if (!probes_.contains(probe.name)) probes_.emplace(probe.name);
    const State before = std::exchange(last_probes_[node], hash_text(probe.name));
    states_.try_emplace(hash_text(probe.name, before), at);
  };
  return options;
}

}  // namespace faultline::harness
