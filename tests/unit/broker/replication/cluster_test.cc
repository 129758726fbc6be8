// Tests the replication cores together in the cluster of cluster_model.h. The model must pass with
// the real rules, and fail if any one rule is broken.

#include "broker/catalog/bugs.h"
#include "catch2.h"
#include "cluster_model.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::replication;

namespace {

const std::uint64_t right_seeds = for_this_tier(5000U);
constexpr std::uint64_t bug_seeds = 5000;

model::Options options_for(std::uint64_t seed) {
  model::Options options;
  options.replicas = static_cast<BrokerId>(3 + seed % 3);
  options.min_insync_replicas = seed % 2 == 0 ? 2 : 1;
  return options;
}

/// Runs seeds with the bug armed. Returns the first failure, or an empty string if all pass.
std::string found(const Bug& known) {
  const ArmedBugs armed({&known});
  for (std::uint64_t seed = 1; seed <= bug_seeds; ++seed) {
    std::string failure = model::Cluster(seed, options_for(seed)).run();
    if (!failure.empty()) return failure;
  }
  return {};
}

}  // namespace

TEST_CASE(
    "replication: network and process faults never lose acknowledged records or make logs "
    "diverge") {
  for (std::uint64_t seed = 1; seed <= right_seeds; ++seed) {
    INFO("seed " << seed);
    const std::string failure = model::Cluster(seed, options_for(seed)).run();
    REQUIRE(failure == "");
  }
}

TEST_CASE("replication: records acknowledged after an unclean election are never lost") {
  for (std::uint64_t seed = 1; seed <= right_seeds; ++seed) {
    INFO("seed " << seed);
    model::Options options = options_for(seed);
    options.unclean_election = true;
    const std::string failure = model::Cluster(seed, options).run();
    REQUIRE(failure == "");
  }
}

TEST_CASE("replication: the model finds the known bugs") {
  for (const Bug* known : {&bugs::kip_101, &bugs::kip_279, &bugs::kafka_7415, &bugs::kafka_7786,
                           &bugs::kafka_8400, &bugs::kafka_12751, &bugs::epoch_led_twice}) {
    INFO(known->name);
    CHECK(found(*known) != "");
  }
}
