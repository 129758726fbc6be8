// Scenarios for RapidCheck. They are sampled from a seed in the usual way, shrink by the steps of
// `faultline shrink`, and print as files.
//
//   rc::check([](const harness::Scenario& scenario) {
//     RC_ASSERT(harness::run_scenario(scenario, 1).log.count("lost-write") == 0u);
//   });
//
// This file is header-only, so only the tests that include it depend on RapidCheck.
#pragma once

#include <rapidcheck.h>

#include <ostream>

#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/search.h"
#include "harness/systems/broker/property/check.h"

namespace faultline::harness {

inline void showValue(const Scenario& scenario, std::ostream& out) {
  out << write_scenario(scenario);
}

}  // namespace faultline::harness

namespace faultline::property {

/// Generates explicit scenarios by sampling the scenario `text` with random seeds.
inline rc::Gen<harness::Scenario> scenarios_of(std::string_view text) {
  return [family = harness::read_scenario(harness::kafka_system(), text, "property")](
             rc::Random random, int) {
    if (!family.problems.empty())
      throw rc::GenerationFailure(to_string(family.problems.front(), "scenario"));
    return rc::shrinkable::shrinkRecur(
        harness::sample(family.scenario, random.next()).scenario,
        [](const harness::Scenario& scenario) {
          std::vector<harness::Scenario> smaller = harness::one_step_smaller(scenario);
          // Keep at least one producer. Without one, most properties would fail merely because
          // nothing happens.
          std::erase_if(smaller, [&](const harness::Scenario& one) {
            return spec_of(one).producers.empty() && !spec_of(scenario).producers.empty();
          });
          return rc::seq::fromContainer(std::move(smaller));
        });
  };
}

/// Small clusters under faults that they have to survive.
inline constexpr std::string_view any_cluster = R"(
duration = "4s"
swarm = ["chaos"]
cluster.brokers = [1, 4]
topic = [{ name = "orders", partitions = [1, 3] }]
producer = [{ name = "writer", count = 2 }]
consumer = [{ name = "reader" }]
[chaos]
from = "200ms"
power_loss.every = "2s"
kill.every = "2s"
pause.every = "2s"
partition.every = "2s"
reset.every = "2s"
slow_disk.every = "2s"
clock_step.every = "2s"
)";

}  // namespace faultline::property

template <>
struct rc::Arbitrary<faultline::harness::Scenario> {
  static Gen<faultline::harness::Scenario> arbitrary() {
    return faultline::property::scenarios_of(faultline::property::any_cluster);
  }
};
