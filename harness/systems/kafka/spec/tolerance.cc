#include "harness/systems/kafka/spec/tolerance.h"

#include <algorithm>
#include "harness/systems/kafka/system.h"

namespace faultline::harness {

std::vector<std::string> tolerated(const Scenario& scenario) {
  std::vector<std::string> names = scenario.tolerate;
  for (const std::string_view name :
       {checkers::anomaly::int_send_skip, checkers::anomaly::lost_acks_1, checkers::anomaly::lost_acks_0}) {
    if (std::ranges::count(spec_of(scenario).checks.forbid, name) == 0) names.emplace_back(name);
  }
  return names;
}

bool tolerates(const Scenario& scenario, std::string_view anomaly) {
  return std::ranges::count(tolerated(scenario), anomaly) > 0;
}

void KafkaSystem::forbid_loss(Scenario& scenario) const {
  spec_of(scenario).checks.log = true;
  std::erase_if(scenario.tolerate, checkers::is_loss);
  for (const Producer& producer : spec_of(scenario).producers) {
    if (producer.acks == Acks::all) continue;
    const std::string_view loss = producer.acks == Acks::leader ? checkers::anomaly::lost_acks_1 : checkers::anomaly::lost_acks_0;
    if (tolerates(scenario, loss)) spec_of(scenario).checks.forbid.emplace_back(loss);
  }
}

}  // namespace faultline::harness
