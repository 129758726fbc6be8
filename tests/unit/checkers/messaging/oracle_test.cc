// Tests each checker on small random histories against the simplest possible implementation of its
// definition.
#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>

#include "base/random.h"
#include "catch2.h"
#include "checkers/messaging/check.h"

namespace faultline::messaging {
namespace {

namespace anomaly = checkers::anomaly;
using Decided = checkers::Verdict::Outcome;
using Values = std::vector<std::int64_t>;
using ValueSampler = std::function<Values(Function, RandomStream&)>;

constexpr int histories_per_test = 3000;

// Three processes run up to six operations. Results are sampled at random, so that both valid and
// invalid histories are common.
History random_history(std::span<const Function> functions, const ValueSampler& sample,
                       RandomStream& random) {
  constexpr Outcome outcomes[]{Outcome::ok, Outcome::ok,   Outcome::ok,
                               Outcome::ok, Outcome::fail, Outcome::indefinite};
  History history;
  std::map<std::int32_t, std::size_t> under_way;
  const std::uint64_t size = 2 + random.below(5);
  for (std::uint32_t event = 0; history.operations.size() < size || !under_way.empty(); ++event) {
    const auto process = static_cast<std::int32_t>(random.below(3));
    if (const auto open = under_way.extract(process)) {
      history.operations[open.mapped()].end = event;
      history.operations[open.mapped()].ended_at = Time(1ms * event);
    } else if (history.operations.size() < size) {
      Operation operation{.function = random.pick(functions),
                          .process = process,
                          .begin = event,
                          .begun_at = Time(1ms * event)};
      operation.outcome = random.pick<Outcome>(outcomes);
      operation.is_final = operation.function == Function::read && random.chance({1, 2});
      const Values values = operation.ok() || operation.function == Function::write
                                ? sample(operation.function, random)
                                : Values();
      operation.found_empty =
          operation.ok() && operation.function == Function::dequeue && values.empty();
      operation.first_value = history.values.size();
      operation.value_count = static_cast<std::uint32_t>(values.size());
      history.values.insert(history.values.end(), values.begin(), values.end());
      under_way[process] = history.operations.size();
      history.operations.push_back(operation);
    }
  }
  return history;
}

// Calls `compare` on many random histories, and checks that each verdict occurs.
void compare_on_random_histories(
    Checker checker, const std::vector<Function>& functions, const ValueSampler& sample,
    const std::function<void(const History&, const Report&)>& compare) {
  RandomStream random = RandomSource(1).stream(to_string(checker));
  std::map<Decided, int> results;
  for (int i = 0; i < histories_per_test; ++i) {
    CAPTURE(to_string(checker), i);
    const History history = random_history(functions, sample, random);
    const Report report = check(checker, history);
    compare(history, report);
    ++results[report.verdict.outcome];
  }
  for (const Decided result : {Decided::valid, Decided::invalid, Decided::unknown})
    CHECK(results[result] >= 20);
}

std::vector<Operation> those(const History& history,
                             const std::function<bool(const Operation&)>& wanted) {
  std::vector<Operation> operations;
  std::ranges::copy_if(history.operations, std::back_inserter(operations), wanted);
  return operations;
}

bool is_write(const Operation& operation) { return operation.function == Function::write; }
bool is_ok_read(const Operation& operation) { return !is_write(operation) && operation.ok(); }

std::int64_t occurrences(const History& history, std::int64_t value,
                         const std::vector<Operation>& operations) {
  std::int64_t count = 0;
  for (const Operation& operation : operations)
    count += std::ranges::count(history.values_of(operation), value);
  return count;
}

std::int64_t found(const Report& report, std::string_view name) {
  return static_cast<std::int64_t>(report.verdict.count(name));
}

constexpr std::int64_t distinct_values = 2;

Values sample_messages(Function function, RandomStream& random) {
  Values values(static_cast<std::size_t>(
      random.between(function == Function::write ? 1 : 0, function == Function::dequeue ? 1 : 2)));
  for (std::int64_t& value : values) value = random.between(0, distinct_values - 1);
  return values;
}

const std::vector<Function> queue_functions{Function::write, Function::write, Function::dequeue,
                                            Function::drain};

// Returns: whether the queue had acknowledged a message before the read `empty` began, and
// delivered it only to a later read.
bool has_missed_a_message(const History& history, const Operation& empty) {
  for (std::int64_t value = 0; value < distinct_values; ++value) {
    const auto uses =
        those(history, [&](const Operation& o) { return occurrences(history, value, {o}) > 0; });
    const auto is_missed = [&](const Operation& write, const Operation& read) {
      return is_write(write) && write.ok() && write.end < empty.begin && !is_write(read) &&
             read.begin > empty.end;
    };
    if (std::ranges::adjacent_find(uses, is_missed) != uses.end()) return true;
  }
  return false;
}

TEST_CASE(
    "total-queue: the anomalies are the differences between the enqueued and dequeued multisets") {
  compare_on_random_histories(
      Checker::total_queue, queue_functions, sample_messages,
      [](const History& history, const Report& report) {
        const auto empties = those(history, [](const Operation& o) { return o.found_empty; });
        const auto ends = those(history, [&](const Operation& o) {
          const bool is_last_empty = o.found_empty && o.begin == empties.back().begin;
          return (is_last_empty && !has_missed_a_message(history, o)) ||
                 (o.ok() && o.function == Function::drain);
        });
        const auto crashed = those(history, [](const Operation& o) {
          return o.function == Function::drain && o.outcome == Outcome::indefinite;
        });
        const auto acknowledged =
            those(history, [](const Operation& o) { return is_write(o) && o.ok(); });
        const auto due = those(history, [&](const Operation& o) {
          return is_write(o) && o.ok() && crashed.empty() && !ends.empty() &&
                 o.end < ends.back().begin;
        });
        std::int64_t lost = 0, missing = 0, unexpected = 0, duplicated = 0;
        for (std::int64_t value = 0; value < distinct_values; ++value) {
          const std::int64_t in = occurrences(history, value, those(history, is_write));
          const std::int64_t out = occurrences(history, value, those(history, is_ok_read));
          (in == 0 ? unexpected : duplicated) += std::max<std::int64_t>(0, out - in);
          lost += std::max<std::int64_t>(0, occurrences(history, value, due) - out);
          missing += std::max<std::int64_t>(0, occurrences(history, value, acknowledged) - out);
        }
        REQUIRE(found(report, anomaly::lost_message) == lost);
        REQUIRE(found(report, anomaly::unexpected_message) == unexpected);
        REQUIRE(found(report, anomaly::duplicated_message) == duplicated);
        REQUIRE(report.verdict.impact.lost() == static_cast<std::uint64_t>(lost));
        REQUIRE((report.verdict.outcome == Decided::invalid) == (lost + unexpected > 0));
        REQUIRE((missing == 0 || report.verdict.outcome != Decided::valid));
      });
}

// Whether this order keeps real time, and each message is in the queue when it is taken out.
bool explains_a_bag(const History& history, const std::vector<std::size_t>& order) {
  std::int64_t copies[distinct_values]{};
  std::uint32_t latest_begin = 0;
  for (const std::size_t index : order) {
    const Operation& operation = history.operations[index];
    if (operation.end < latest_begin) return false;
    latest_begin = std::max(latest_begin, operation.begin);
    for (const std::int64_t value : history.values_of(operation)) {
      copies[value] += is_write(operation) ? 1 : -1;
      if (copies[value] < 0) return false;
    }
  }
  return true;
}

TEST_CASE(
    "unordered-queue: a history is invalid if no order of its operations is valid for a multiset") {
  compare_on_random_histories(
      Checker::unordered_queue, queue_functions, sample_messages,
      [](const History& history, const Report& report) {
        std::vector<std::size_t> order(history.operations.size());
        std::iota(order.begin(), order.end(), 0u);
        bool explained = explains_a_bag(history, order);
        while (!explained && std::next_permutation(order.begin(), order.end()))
          explained = explains_a_bag(history, order);
        REQUIRE((report.verdict.outcome == Decided::invalid) == !explained);
      });
}

struct Fate {
  bool lost = false;
  bool stale = false;
  bool unexpected = false;
  std::optional<Duration> stable_latency{};
};

Fate fate_of(const History& history, std::int64_t element, const std::vector<Operation>& reads) {
  const auto has = [&](const Operation& operation) {
    return occurrences(history, element, {operation}) > 0;
  };
  const auto adds = those(history, [&](const Operation& o) { return is_write(o) && has(o); });
  const auto shows = [&](const Operation& read) {
    return has(read) && !adds.empty() && adds.front().begin < read.end;
  };
  Fate fate;
  std::uint32_t known = never;
  for (const Operation& add : adds) known = add.ok() ? std::min(known, add.end) : known;
  for (const Operation& read : reads) known = shows(read) ? std::min(known, read.end) : known;
  Duration latency{};
  for (const Operation& read : reads) {
    fate.unexpected |= has(read) && !shows(read);
    if (has(read) || read.begin < known) continue;
    const bool repeated = std::ranges::any_of(reads, [&](const Operation& later) {
      return later.is_final && later.process == read.process && later.begin > read.begin;
    });
    fate.lost |= &read == &reads.back() || (read.is_final && !repeated);
    latency = 1ms * (read.begin - known);
  }
  if (!fate.lost && !reads.empty() && shows(reads.back())) fate.stable_latency = latency;
  fate.stale = fate.stable_latency > Duration();
  return fate;
}

TEST_CASE("set, set-full and broadcast: each element's outcome matches a scan of all reads") {
  for (const Checker checker : {Checker::set, Checker::set_full, Checker::broadcast}) {
    compare_on_random_histories(
        checker, {Function::write, Function::read}, sample_messages,
        [&](const History& history, const Report& report) {
          std::vector<Operation> reads = those(history, is_ok_read);
          if (checker == Checker::set && !reads.empty())
            reads.erase(reads.begin(), reads.end() - 1);
          std::int64_t lost = 0, stale = 0, unexpected = 0;
          std::optional<Duration> slowest;
          for (std::int64_t element = 0; element < distinct_values; ++element) {
            const Fate fate = fate_of(history, element, reads);
            lost += fate.lost ? 1 : 0;
            stale += fate.stale ? 1 : 0;
            unexpected += fate.unexpected ? 1 : 0;
            slowest = std::max(slowest, fate.stable_latency);
          }
          REQUIRE(found(report, anomaly::lost_element) == lost);
          REQUIRE(found(report, anomaly::stale_element) == stale);
          REQUIRE(found(report, anomaly::unexpected_element) == unexpected);
          REQUIRE((slowest.has_value() || report.verdict.outcome != Decided::valid));
          if (checker != Checker::set && slowest)
            REQUIRE(report.latencies.front().quantiles.back() == *slowest);
        });
  }
}

Values sample_amount(Function /*function*/, RandomStream& random) {
  return {random.between(-2, 3)};
}

// Returns every sum of all `certain` adds plus a subset of the `possible` adds.
std::set<std::int64_t> sums_of(const History& history,
                               const std::function<bool(const Operation&)>& certain,
                               const std::function<bool(const Operation&)>& possible) {
  std::set<std::int64_t> sums{0};
  for (const Operation& add : those(history, is_write)) {
    if (add.outcome == Outcome::fail || (!certain(add) && !possible(add))) continue;
    std::set<std::int64_t> next = certain(add) ? std::set<std::int64_t>() : sums;
    for (const std::int64_t sum : sums) next.insert(sum + history.values_of(add).front());
    sums = next;
  }
  return sums;
}

TEST_CASE(
    "counter: a read lies between the least and the greatest sum of the adds that it may have "
    "seen") {
  compare_on_random_histories(
      Checker::counter, {Function::write, Function::read}, sample_amount,
      [](const History& history, const Report& report) {
        const auto wrong =
            std::ranges::count_if(those(history, is_ok_read), [&](const Operation& read) {
              const auto sums = sums_of(
                  history, [&](const Operation& add) { return add.ok() && add.end < read.begin; },
                  [&](const Operation& add) { return add.begin < read.end; });
              return history.values_of(read).front() < *sums.begin() ||
                     history.values_of(read).front() > *sums.rbegin();
            });
        REQUIRE(found(report, anomaly::count_out_of_bounds) == wrong);
      });
}

TEST_CASE(
    "g-counter and pn-counter: a final read is the sum of the acknowledged adds and of some "
    "indefinite ones") {
  const std::vector<Function> functions{Function::write, Function::write, Function::read};
  for (const Checker checker : {Checker::g_counter, Checker::pn_counter}) {
    compare_on_random_histories(
        checker, functions, sample_amount, [](const History& history, const Report& report) {
          const auto sums = sums_of(history, &Operation::ok, is_write);
          const auto is_final = [](const Operation& o) { return is_ok_read(o) && o.is_final; };
          std::vector<Operation> finals = those(history, [&](const Operation& read) {
            const auto repeats = [&](const Operation& o) {
              return is_final(o) && o.process == read.process && o.begin > read.begin;
            };
            return is_final(read) && those(history, repeats).empty();
          });
          const std::size_t too_early = std::erase_if(finals, [&](const Operation& read) {
            return !those(history, [&](const Operation& o) {
                      return is_write(o) && o.ok() && o.end > read.begin;
                    }).empty();
          });
          const auto is_wrong = [&](const Operation& read) {
            return !sums.contains(history.values_of(read).front());
          };
          REQUIRE(found(report, anomaly::wrong_final_count) ==
                  std::ranges::count_if(finals, is_wrong));
          REQUIRE((report.verdict.outcome == Decided::valid) ==
                  (!finals.empty() && too_early == 0 && std::ranges::none_of(finals, is_wrong)));
        });
  }
}

TEST_CASE(
    "g-counter: equal indefinite adds explain each multiple, and too many distinct sums make the "
    "verdict unknown") {
  const auto verdict_for = [](const Values& amounts, std::int64_t count) {
    History history;
    history.values = amounts;
    history.values.push_back(count);
    for (std::size_t i = 0; i <= amounts.size(); ++i)
      history.operations.push_back(
          {.function = Function::write, .value_count = 1, .first_value = i});
    history.operations.back().function = Function::read;
    history.operations.back().outcome = Outcome::ok;
    history.operations.back().is_final = true;
    return check(Checker::g_counter, history).verdict.outcome;
  };
  for (std::int64_t count = 0; count < 40; ++count)
    CHECK(verdict_for(Values(11, 3), count) ==
          (count % 3 == 0 && count <= 33 ? Decided::valid : Decided::invalid));
  Values powers{3};
  while (powers.size() < 30) powers.push_back(3 * powers.back());
  CHECK(verdict_for(powers, 12) == Decided::unknown);
  CHECK(verdict_for(powers, -1) == Decided::invalid);
}

TEST_CASE("unique-ids: each repetition of an id counts as a duplicate") {
  compare_on_random_histories(Checker::unique_ids, {Function::read}, sample_amount,
                              [](const History& history, const Report& report) {
                                const std::set<std::int64_t> distinct(history.values.begin(),
                                                                      history.values.end());
                                REQUIRE(found(report, anomaly::duplicated_id) ==
                                        std::ssize(history.values) - std::ssize(distinct));
                              });
}

TEST_CASE("bank: every read has the stated total, and no balance is negative") {
  const auto sample_balances = [](Function function, RandomStream& random) {
    const std::int64_t first = random.between(-1, 9);
    if (function == Function::write) return Values();
    return Values{0, first, 1, random.chance({1, 8}) ? 0 : 9 - first};
  };
  compare_on_random_histories(
      Checker::bank, {Function::write, Function::read}, sample_balances,
      [](const History& history, const Report& report) {
        std::multiset<std::int64_t> totals;
        for (const Operation& read : those(history, is_ok_read))
          totals.insert(history.values_of(read)[1] + history.values_of(read)[3]);
        std::size_t most = 0;
        for (const std::int64_t total : totals) most = std::max(most, totals.count(total));
        REQUIRE(report.verdict.count(anomaly::wrong_total) == totals.size() - most);
        REQUIRE(found(report, anomaly::negative_balance) == std::ranges::count(history.values, -1));
        History stated = history;
        stated.total = 9;
        REQUIRE(check(Checker::bank, stated).verdict.count(anomaly::wrong_total) ==
                totals.size() - totals.count(9));
      });
}

}  // namespace
}  // namespace faultline::messaging
