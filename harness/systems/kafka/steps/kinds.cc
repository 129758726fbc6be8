// Gathers the kinds of steps that a Kafka scenario may list. Each list belongs to the workload that
// performs its steps (Workload::performer_of()).
#include <initializer_list>
#include <span>
#include <vector>

#include "harness/steps/performer.h"
#include "harness/systems/kafka/spec/actions.h"
#include "harness/systems/kafka/steps/client_step.h"
#include "harness/systems/kafka/system.h"

namespace faultline::harness {

std::vector<const StepKind*> KafkaSystem::step_kinds() const {
  const std::initializer_list<std::span<const StepKind>> lists{
      // The operations of the clients.
      client_step_kinds(),

      // The actions of an operator.
      action_step_kinds(),
  };

  std::vector<const StepKind*> kinds;
  for (const std::span<const StepKind> list : lists) {
    for (const StepKind& kind : list) kinds.push_back(&kind);
  }
  return kinds;
}

}  // namespace faultline::harness
