// Tests that clocks with shared entries still know what precedes what, and that they stay small.
#include "checkers/isolation/causal_chains.h"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/isolation/check_transactions.h"
#include "random_transactions.h"
#include "tier.h"

namespace faultline::transactions {
namespace {

struct Sessions {
  DependencyGraph past;
  CausalChains chains;
};

// Ten clients read the latest write of one of `keys` keys, and write another. A client begins a new
// session after `timeout_percent` of its transactions.
Sessions sessions_with_timeouts(RandomStream& random, std::uint32_t count, std::uint64_t keys,
                                std::uint64_t timeout_percent) {
  std::vector<std::uint32_t> last_of_client(10, no_node);
  std::vector<std::uint32_t> last_of_key(keys, no_node);
  std::vector<std::uint32_t> before;
  EdgeList edges(count);
  for (std::uint32_t t = 0; t < count; ++t) {
    std::uint32_t& last = last_of_client[random.below(last_of_client.size())];
    before.push_back(last);
    for (const std::uint32_t seen : {last, last_of_key[random.below(keys)]}) {
      if (seen != no_node) edges.add(t, seen, EdgeKind::wr);
    }
    last_of_key[random.below(keys)] = t;
    last = random.below(100) < timeout_percent ? no_node : t;
  }

  Sessions sessions;
  edges.build(sessions.past);
  std::vector<std::uint32_t> order(count);
  std::iota(order.begin(), order.end(), 0U);
  sessions.chains = causal_chains(sessions.past, order, before);
  return sessions;
}

TEST_CASE("causal chains: a clock has seen exactly the causal past") {
  constexpr std::uint32_t count = 80;
  RandomStream random = RandomSource(136).stream("past");
  for (int round = 0; round < for_this_tier(500); ++round) {
    const std::uint64_t keys = 1 + random.below(20);
    const auto [past, chains] = sessions_with_timeouts(random, count, keys, random.below(101));
    std::vector<std::vector<bool>> precedes(count, std::vector<bool>(count, false));
    for (std::uint32_t t = 0; t < count; ++t) {
      std::vector<std::uint32_t> clock(chains.entries, 0);
      for (std::uint32_t other = 0; other < t; ++other) {
        precedes[other][t] = std::ranges::any_of(past.edges_of(t), [&](Edge edge) {
          return edge.target() == other || precedes[other][edge.target()];
        });
        if (!precedes[other][t]) continue;
        std::uint32_t& seen = clock.at(chains.entry[other]);
        seen = std::max(seen, chains.position[other]);
      }
      for (std::uint32_t other = 0; other < count; ++other) {
        const bool is_seen = chains.entry[other] != no_node &&
                             chains.position[other] <= clock[chains.entry[other]] &&
                             chains.rank[t] <= chains.expiry[other];
        if (is_seen != precedes[other][t]) FAIL("round " << round << ": " << other << ", " << t);
      }
    }
    CHECK(chains.entries < count);
  }
}

TEST_CASE("causal chains: the number of entries does not grow with the number of sessions") {
  RandomStream random = RandomSource(136).stream("size");
  CHECK(sessions_with_timeouts(random, 20'000, 100, 2).chains.entries < 40);
  CHECK(sessions_with_timeouts(random, 20'000, 100, 33).chains.entries < 150);
}

// Further sessions on another key make the clocks share their entries.
TEST_CASE("causal chains: sharing entries hides no anomaly, and invents none") {
  RandomStream random = RandomSource(136).stream("verdicts");
  int causal_cycles = 0;
  for (int round = 0; round < for_this_tier(25'000); ++round) {
    const bool is_serial = round % 5 == 0;
    PlannedHistory plan = random_history(random, {.workload = Workload::rw_register,
                                                  .transactions_max = 8,
                                                  .operations_max = 2,
                                                  .processes_max = 5,
                                                  .valid = is_serial});
    TransactionOptions options;
    options.workload = Workload::rw_register;
    options.level =
        round % 2 == 0 ? ConsistencyLevel::causal : ConsistencyLevel::strong_session_serializable;
    const checkers::Verdict alone = check_transactions(build(plan), options).verdict;
    for (std::uint32_t i = 1; i <= 13; ++i)
      plan.add({.process = static_cast<std::int32_t>(100 + i), .operations = {write(9, i)}});
    const checkers::Verdict shared = check_transactions(build(plan), options).verdict;

    // The orders within a chain can reveal further cycles among the versions.
    const bool may_find_more = options.level != ConsistencyLevel::causal && !is_serial &&
                               alone.outcome != checkers::Verdict::Outcome::invalid;
    if (shared.outcome != alone.outcome && !may_find_more) FAIL(to_text(plan));
    causal_cycles += shared.count(anomaly::causal_cycle) > 0 ? 1 : 0;
  }
  CHECK(causal_cycles > 0);
}

}  // namespace
}  // namespace faultline::transactions
