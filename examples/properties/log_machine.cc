// A state machine for a replicated log: whatever happens to its leader, a reader gets each
// acknowledged record, in order. An argument names a known bug to switch on, such as kafka-0.8.
#include <algorithm>
#include <iostream>

#include "harness/property/state_machine.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using harness::step;

constexpr auto cluster = R"(
cluster.brokers = 3
topic = [{ name = "orders" }]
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

  std::vector<std::int64_t> acknowledged;  // The model.
  for (const harness::ScenarioStep& next : steps) {
    const harness::StepOutcome outcome = driver.perform(next);
    if (!is_done(outcome)) continue;
    std::vector<std::int64_t> values = integers_in(outcome, "records", "value");
    if (next.kind == "send") acknowledged.push_back(values.front());
    if (next.kind != "read") continue;
    // A send with an unknown outcome may be in the log or not.
    std::erase_if(values, [&](auto value) { return std::ranges::count(acknowledged, value) == 0; });
    RC_ASSERT(values == acknowledged);
  }
}

int main(int argc, char** argv) {
  const auto result = property::check_machine(harness::kafka_system(), cluster, log_machine,
                                              {.bugs = {argv + 1, argv + argc}, .out = "out"});
  std::cout << result << '\n';
  return result ? 0 : 1;
}
