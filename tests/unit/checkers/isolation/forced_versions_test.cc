// Tests that the forced orders of versions imply all that causality demands, and that they are few.
#include "checkers/isolation/forced_versions.h"

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <numeric>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "checkers/isolation/visibility_reads.h"
#include "planned_history.h"
#include "tier.h"

namespace faultline::transactions {
namespace {

struct ReadAndWrite {
  std::uint32_t before = no_transaction;  // In the same session.
  std::uint32_t read_key = 0;
  std::uint32_t read_from = no_transaction;
  std::uint32_t written_key = 0;
};

enum class Ending : std::uint8_t { quiet, timeout };  // How a session ends.

struct ShortSessions {
  std::vector<ReadAndWrite> transactions;
  TransactionHistory history;
  std::vector<VersionOrder> orders;
};

// Ten clients read one key and write another, and begin a new session after a third of their
// transactions. `stale_percent` of the reads return any earlier version.
ShortSessions short_sessions(RandomStream& random, std::uint32_t count, std::uint32_t keys,
                             std::uint64_t stale_percent, Ending ending = Ending::quiet) {
  constexpr std::int32_t clients = 10;
  std::vector<std::int32_t> process(clients);
  std::iota(process.begin(), process.end(), 0);
  std::vector<std::uint32_t> last_of_client(clients, no_transaction);
  std::vector<std::vector<std::uint32_t>> writers(keys, {no_transaction});

  ShortSessions result;
  PlannedHistory plan;
  for (std::uint32_t t = 0; t < count; ++t) {
    const std::uint64_t client = random.below(clients);
    ReadAndWrite& one = result.transactions.emplace_back(last_of_client[client]);
    one.read_key = static_cast<std::uint32_t>(random.below(keys));
    one.written_key = static_cast<std::uint32_t>(random.below(keys));
    const std::vector<std::uint32_t>& versions = writers[one.read_key];
    const bool is_stale = random.below(100) < stale_percent;
    one.read_from = is_stale ? versions[random.below(versions.size())] : versions.back();
    const std::uint32_t value = one.read_from == no_transaction ? nothing : one.read_from;
    const bool ends_session = random.chance({1, 3});
    const bool times_out = ends_session && ending == Ending::timeout;
    plan.add({.process = process[client],
              .outcome = times_out ? checkers::Outcome::indefinite : checkers::Outcome::ok,
              .operations = {reg(one.read_key, value), write(one.written_key, t)}});

    writers[one.written_key].push_back(t);
    last_of_client[client] = ends_session ? no_transaction : t;
    if (ends_session) process[client] += clients;
  }

  result.history = build(plan);
  const TransactionHistory& history = result.history;
  const WriteIndex writes(history, Workload::rw_register);
  const std::vector<std::string> tolerated;
  checkers::FindingList found(tolerated, 1);
  result.orders = forced_versions(history, writes, read_registers(history, writes, found),
                                  ConsistencyLevel::causal, {});
  return result;
}

TEST_CASE("forced versions: each visible writer precedes the writer that was read") {
  constexpr std::uint32_t count = 120;
  using Predecessors = std::vector<std::bitset<count>>;
  RandomStream random = RandomSource(136).stream("orders");
  for (int round = 0; round < for_this_tier(200); ++round) {
    const auto keys = static_cast<std::uint32_t>(1 + random.below(12));
    const auto [transactions, history, orders] =
        short_sessions(random, count, keys, round % 2 == 0 ? 0 : 5);

    Predecessors visible(count);
    Predecessors demanded(count);
    for (std::uint32_t t = 0; t < count; ++t) {
      const ReadAndWrite& one = transactions[t];
      for (const std::uint32_t seen : {one.before, one.read_from}) {
        if (seen != no_transaction) (visible[t] |= visible[seen]).set(seen);
      }
      for (std::uint32_t writer = 0; writer < t && one.read_from != no_transaction; ++writer) {
        if (visible[t][writer] && writer != one.read_from &&
            transactions[writer].written_key == one.read_key)
          demanded[one.read_from].set(writer);
      }
    }

    Predecessors implied(count);
    for (const VersionOrder& order : orders) {
      if (!demanded[order.newer][order.older] && !visible[order.newer][order.older])
        FAIL("round " << round << " invents " << order.older << " before " << order.newer);
      implied[order.newer].set(order.older);
    }
    for (std::uint32_t between = 0; between < count; ++between) {
      for (std::bitset<count>& older : implied) {
        if (older[between]) older |= implied[between];
      }
    }
    for (std::uint32_t t = 0; t < count; ++t) {
      if ((demanded[t] & ~implied[t]).any()) FAIL("round " << round << " misses an order of " << t);
    }
    CHECK_FALSE(orders.empty());
  }
}

// Returns for each node of the causal check's graph the nodes that must commit before it.
template <std::size_t Nodes>
std::vector<std::bitset<Nodes>> commits_before(const TransactionHistory& history,
                                               std::size_t clock_nodes_max) {
  const WriteIndex writes(history, Workload::rw_register);
  const std::vector<std::string> tolerated;
  checkers::FindingList found(tolerated, 1);
  const std::function<bool()> no_budget;
  VisibilityReads reads(history, writes, read_registers(history, writes, found), no_budget);

  std::vector<std::bitset<Nodes>> before(Nodes);
  for (std::uint32_t t = 0; t < reads.initial(); ++t) {
    before[t].set(reads.initial());
    if (reads.session_before(t) != no_transaction) before[t].set(reads.session_before(t));
    for (const OutsideRead& read : reads.reads_of(t)) before[t].set(read.writer);
  }
  reads.infer_causal([&](const ForcedOrder& order) { before[order.second].set(order.first); },
                     clock_nodes_max);
  for (std::size_t between = 0; between < Nodes; ++between) {
    for (std::bitset<Nodes>& earlier : before) {
      if (earlier[between]) earlier |= before[between];
    }
  }
  return before;
}

// Without room for any node, each pass has one leaf for each clock, which is a plain vector.
TEST_CASE("forced versions: clock trees force the same order of commits as plain vectors") {
  constexpr std::uint32_t count = 500;
  RandomStream random = RandomSource(136).stream("blocks");
  int cyclic = 0;
  const int rounds = for_this_tier(60);
  for (int round = 0; round < rounds; ++round) {
    const auto keys = static_cast<std::uint32_t>(1 + random.below(60));
    const Ending ending = round % 4 < 2 ? Ending::timeout : Ending::quiet;
    const TransactionHistory history =
        short_sessions(random, count, keys, round % 2 == 0 ? 0 : 2, ending).history;
    const auto plain = commits_before<count + 1>(history, 0);
    if (commits_before<count + 1>(history, 1'000'000) != plain) FAIL("round " << round);
    bool has_cycle = false;
    for (std::uint32_t t = 0; t < count; ++t) has_cycle = has_cycle || plain[t][t];
    cyclic += has_cycle ? 1 : 0;
  }
  CHECK(cyclic > 0);
  CHECK(cyclic < rounds);
}

TEST_CASE("forced versions: short sessions force no more orders than ten long ones could") {
  constexpr std::uint32_t count = 10'000;
  RandomStream random = RandomSource(136).stream("size");
  CHECK(short_sessions(random, count, 100, 0).orders.size() < 10 * count);
}

// A transaction that times out has no known reads, so one that begins a session has no past.
TEST_CASE("forced versions: timeouts force no more orders for each transaction in a long history") {
  const auto orders_of = [](std::uint32_t count) {
    RandomStream random = RandomSource(136).stream("timeouts");
    return short_sessions(random, count, 100, 0, Ending::timeout).orders.size();
  };
  CHECK(orders_of(40'000) < 5 * orders_of(10'000));
}

}  // namespace
}  // namespace faultline::transactions
