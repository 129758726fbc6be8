#include "harness/property/faults.h"

#include <map>
#include <utility>

namespace faultline::property {

void Faults::run(sim::World& world) {
  ENSURE(nemesis_ == nullptr);
  std::map<std::string, sim::NodeId> all;
  for (std::uint32_t i = 0; i < world.node_count(); ++i) all[world.name_of(sim::NodeId(i))] = sim::NodeId(i);
  std::map<std::string, sim::NodeId> named;
  for (const auto* names : {&scenario_.system.servers, &scenario_.system.clients}) {
    for (const std::string& name : *names) {
      if (named.insert(all.extract(name)).inserted) continue;
      misuse_ = "[system] names '" + name + "', and the world has no such node";
      return;
    }
  }
  misuse_.clear();
  if (observe_) observe_(world);
  nemesis_ = std::make_unique<harness::Nemesis>(world, scenario_, seed_, std::move(named));
  // A [system] has no other target than "all servers", and of the faults that a broker's host helps with only the wipe.
  nemesis_->set_find_target([this](const harness::Target&) { return scenario_.system.servers; });
  nemesis_->set_broker_acts({.stop = {}, .wiped = [](const std::string&, Duration) {}, .move = {}});
  nemesis_->schedule(world.now());
  world.run_for(scenario_.duration);
}

void Faults::heal() {
  if (nemesis_ != nullptr) nemesis_->heal();
}

}  // namespace faultline::property
