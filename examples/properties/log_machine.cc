// A state machine for a replicated log: whatever happens to its leader, an offset keeps the record
// that was acknowledged or read there. An argument names a known bug, such as kafka-0.8.
#include <iostream>
#include <map>

#include "harness/property/state_machine.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using harness::step;

constexpr auto cluster = R"(
cluster.brokers = 3
topic = [{ name = "orders", replication = 2 }]
producer = [{ name = "writer" }]
)";

void log_machine(harness::Driver& driver) {
  const auto steps = *property::steps_of({
      step("send", {{"client", "writer"}, {"topic", "orders"}}),
      step("kill", {{"node", "leader of orders-0"}}),
      step("partition", {{"node", "leader of orders-0"}, {"peer", "servers"}}),
      step("heal"),
      step("read", {{"topic", "orders"}}),
  });

  std::map<std::int64_t, std::int64_t> log;  // The model: the value at each offset.
  for (const harness::ScenarioStep& next : steps) {
    const harness::StepOutcome outcome = driver.perform(next);
    if (!is_done(outcome)) continue;
    const std::vector<std::int64_t> offsets = integers_in(outcome, "records", "offset");
    const std::vector<std::int64_t> values = integers_in(outcome, "records", "value");
    for (std::size_t i = 0; i < offsets.size(); ++i) {
      log.try_emplace(offsets[i], values[i]);
      RC_ASSERT(log[offsets[i]] == values[i]);
    }
  }
}

int main(int argc, char** argv) {
  const auto result = property::check_machine(harness::kafka_system(), cluster, log_machine,
                                              {.bugs = {argv + 1, argv + argc}, .out = "out"});
  std::cout << result << '\n';
  return result ? 0 : 1;
}
