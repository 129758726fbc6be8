#include "written_scenarios.h"

#include "harness/systems/broker/system.h"
#include "harness/systems/operations/system.h"
#include "harness/systems/zookeeper/system.h"

namespace faultline::harness {

TEST_CASE("written scenarios: what the hunt makes of a system is accepted, also when shrunk") {
  RandomStream random(1);
  for (const System* system : std::initializer_list<const System*>{
           &kafka_system(), &zookeeper_system(), &operations_system()}) {
    for (const Scenario& profile : built_in_profiles(*system)) check_hunted(profile, random);
  }
}

}  // namespace faultline::harness
