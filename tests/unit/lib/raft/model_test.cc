// The model test runs hundreds of clusters of 3 to 7 cores under random faults, and checks all of
// Raft's guarantees after every step. To show that the checks work, the same search must also find
// each known bug in the core.

#include "catch2.h"
#include "chaos.h"
#include "quorum/catalog/bugs.h"
#include "tier.h"

using namespace faultline;
using namespace faultline::raft;
using namespace faultline::raft::testing;

namespace {

void add(ChaosResult& total, const ChaosResult& result) {
  total.steps += result.steps;
  total.committed += result.committed;
  total.leaders += result.leaders;
  total.crashes += result.crashes;
  total.wipes += result.wipes;
  total.voter_changes += result.voter_changes;
  total.snapshots += result.snapshots;
  total.reads += result.reads;
  total.transfers += result.transfers;
  total.checked_progress += result.checked_progress;
}

struct Hunt {
  const Bug* known;
  std::uint64_t seeds;
  Rule expected;
  ChaosOptions options;
};

/// Returns the first seed with a user-visible failure: two leaders, lost entries or a stalled
/// cluster.
std::optional<std::uint64_t> first_seed(const Hunt& hunt, bool planted) {
  const ArmedBugs armed(planted ? std::vector{hunt.known} : std::vector<const Bug*>());
  for (std::uint64_t seed = 1; seed <= hunt.seeds; ++seed) {
    ChaosOptions options = hunt.options;
    options.seed = seed;
    options.outcomes_only = true;
    const ChaosResult result = run_chaos(options);
    if (result.violation && result.violation->rule == hunt.expected) return seed;
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE(
    "model: no seed violates the guarantees in Figure 3 of the Raft paper, and a healed majority "
    "makes progress") {
  ChaosResult total;
  const std::uint64_t seeds = for_this_tier(400U);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    ChaosOptions options;
    options.seed = seed;
    const ChaosResult result = run_chaos(options);
    INFO("seed " << seed);
    if (result.violation) FAIL(to_string(result.violation->rule) << ": " << result.violation->what);
    add(total, result);
  }
  // These checks ensure that the runs did real work.
  CHECK(total.steps > for_this_tier(500'000U));
  CHECK(total.committed > for_this_tier(10'000U));
  CHECK(total.leaders > for_this_tier(1'000U));
  CHECK(total.crashes > for_this_tier(5'000U));
  CHECK(total.wipes > for_this_tier(500U));
  CHECK(total.voter_changes > for_this_tier(200U));
  CHECK(total.snapshots > for_this_tier(2'000U));
  CHECK(total.reads > for_this_tier(500U));
  CHECK(total.transfers > for_this_tier(200U));
  CHECK(total.checked_progress > seeds * 9 / 10);
}

TEST_CASE("model: each known bug is found, and the same hunt without it finds nothing",
          "[nightly]") {
  const ChaosOptions fixed_voters{
      .churn = true, .voters = 5, .members_change = false, .wipes = false};
  const ChaosOptions changing_voters{
      .churn = true, .voters = 4, .members_change = true, .wipes = false};
  const std::vector<Hunt> hunts{
      {&bugs::raft_figure_8, 1000, Rule::leader_completeness, fixed_voters},
      {&bugs::raft_single_server_change, 1000, Rule::leader_completeness, changing_voters},
      {&bugs::raft_vote_not_persisted, 1000, Rule::election_safety, fixed_voters},
      {&bugs::redpanda_17731, 1000, Rule::leader_completeness, fixed_voters},
      {&bugs::kafka_15489, 1000, Rule::progress, ChaosOptions()},
  };
  for (const Hunt& hunt : hunts) {
    INFO(hunt.known->name);
    const std::optional<std::uint64_t> seed = first_seed(hunt, true);
    REQUIRE(seed.has_value());
    Hunt control = hunt;
    control.seeds = *seed;
    CHECK_FALSE(first_seed(control, false).has_value());
  }
}
