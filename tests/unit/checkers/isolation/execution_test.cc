// Tests the checker against all serial executions and all first-committer-wins snapshot executions
// of a store. The checker must accept every history that some execution explains, and must reject
// almost all other histories.
#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/isolation/check_transactions.h"
#include "random_transactions.h"
#include "tier.h"

namespace faultline::transactions {
namespace {

constexpr std::uint64_t executions_seed = 77;
const std::uint32_t executions = fewer_if_quick(for_this_tier(60'000U));

using State = std::map<std::uint32_t, std::uint32_t>;  // what each key holds

// Returns whether the transaction's reads match `snapshot` combined with its own earlier writes.
bool reads_fit(const PlannedTransaction& transaction, State snapshot) {
  for (const PlannedOperation& operation : transaction.operations) {
    if (operation.function == Function::write) snapshot[operation.key] = operation.value;
    const auto held = snapshot.find(operation.key);
    const std::uint32_t value = held == snapshot.end() ? nothing : held->second;
    if (operation.function == Function::read_register && operation.value != value) return false;
  }
  return true;
}

// Tries all executions in which each transaction reads from a snapshot, and does not overwrite a
// value committed after that snapshot.
class Executions {
 public:
  Executions(const PlannedHistory& plan, bool serial)
      : plan_(plan), serial_(serial), phases_(plan.transactions.size()) {}

  bool explain() { return go_on({}, 0); }

 private:
  enum class Phase : std::uint8_t { waits, runs, done };

  bool go_on(const State& state, std::size_t done) {
    if (done == phases_.size()) return true;
    const bool alone = serial_ && std::ranges::count(phases_, Phase::runs) > 0;
    for (std::size_t t = 0; t < phases_.size(); ++t) {
      if (phases_[t] == Phase::waits && !alone && reads_fit(plan_.transactions[t], state)) {
        phases_[t] = Phase::runs;
        const std::set<std::uint32_t> replaced = std::exchange(replaced_[t], {});
        const bool explained = go_on(state, done);
        replaced_[t] = replaced;
        phases_[t] = Phase::waits;
        if (explained) return true;
      } else if (phases_[t] == Phase::runs && commit(t, state, done)) {
        return true;
      }
    }
    return false;
  }

  bool commit(std::size_t t, State state, std::size_t done) {
    const auto before = replaced_;
    for (const PlannedOperation& operation : plan_.transactions[t].operations) {
      if (operation.function != Function::write) continue;
      if (before.contains(t) && before.at(t).contains(operation.key)) {
        replaced_ = before;
        return false;
      }
      state[operation.key] = operation.value;
      for (std::size_t other = 0; other < phases_.size(); ++other) {
        if (other != t && phases_[other] == Phase::runs) replaced_[other].insert(operation.key);
      }
    }
    phases_[t] = Phase::done;
    const bool explained = go_on(state, done + 1);
    phases_[t] = Phase::runs;
    replaced_ = before;
    return explained;
  }

  const PlannedHistory& plan_;
  const bool serial_;
  std::vector<Phase> phases_;
  std::map<std::size_t, std::set<std::uint32_t>> replaced_;  // per running transaction, by others
};

struct Tally {
  std::uint32_t explained = 0;
  std::uint32_t unexplained = 0;
  std::uint32_t found = 0;
};

Tally check(ConsistencyLevel level, bool serial) {
  RandomStream random = RandomSource(executions_seed).stream(to_string(level));
  Tally tally;
  for (std::uint32_t i = 0; i < executions; ++i) {
    const PlannedHistory plan = random_history(random, {.workload = Workload::rw_register,
                                                        .transactions_max = 5,
                                                        .keys_max = 2,
                                                        .operations_max = 3,
                                                        .only_ok = true});
    const TransactionOptions options{.workload = Workload::rw_register,
                                     .level = level,
                                     .register_orders = orders_implied_by(level),
                                     .out_of_budget = {}};
    const TransactionVerdict verdict = check_transactions(build(plan), options);
    const bool invalid = verdict.verdict.outcome == checkers::Verdict::Outcome::invalid;
    const bool explained = Executions(plan, serial).explain();
    if (explained && invalid) {
      FAIL("history " << i << " of seed " << executions_seed << " is an execution, and "
                      << verdict.verdict.counts.front().anomaly << " was found:\n"
                      << to_text(plan));
    }
    // The verdict is unknown if a value was written twice.
    if (verdict.verdict.outcome == checkers::Verdict::Outcome::unknown) continue;
    if (!invalid && (check_level(build(plan), options).verdict.outcome ==
                     checkers::Verdict::Outcome::valid) != explained)
      FAIL("the search for an execution is wrong about history " << i << ":\n" << to_text(plan));
    tally.explained += explained;
    tally.unexplained += !explained;
    tally.found += !explained && invalid;
  }
  return tally;
}

TEST_CASE("transactions: a history with a valid execution is never rejected, and most others are") {
  for (const auto& [level, serial] : {std::pair(ConsistencyLevel::snapshot_isolation, false),
                                      std::pair(ConsistencyLevel::serializable, true)}) {
    const Tally tally = check(level, serial);
    INFO(to_string(level) << ": " << tally.explained << " explained, " << tally.found << " of "
                          << tally.unexplained << " found");
    CHECK(tally.explained > executions / 10);
    CHECK(tally.unexplained > executions / 10);
    CHECK(tally.found >= tally.unexplained * 99ull / 100);
  }
}

}  // namespace
}  // namespace faultline::transactions
