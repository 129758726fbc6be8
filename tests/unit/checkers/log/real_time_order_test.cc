// Tests the check of real-time order that every run of the broker gets, against a search of all
// orders.
#include <algorithm>
#include <numeric>

#include "base/random.h"
#include "catch2.h"
#include "checkers/log/check_log.h"

using namespace faultline;
using namespace faultline::checkers;

namespace {

struct TimedCall {
  enum class Kind : std::uint8_t { append, read_end, read_record };
  Kind kind = Kind::append;
  std::int64_t offset = 0;
  int begins = 0;  // The positions of its two events in the history.
  int ends = 0;
};
using TimedCalls = std::vector<TimedCall>;

// The record at an offset has that offset as its value. Each call has a process of its own.
Verdict verdict_on(const TimedCalls& calls, RealTimeRules rules = {},
                   std::size_t deposed = SIZE_MAX) {
  HistoryRecorder recorder;
  const PartitionIndex partition = recorder.partition("t-0");
  std::vector<OperationId> ids(calls.size());
  for (int event = 0; event < 2 * std::ssize(calls); ++event) {
    for (std::size_t i = 0; i < calls.size(); ++i) {
      if (i == deposed && calls[i].ends == event) recorder.set_may_be_stale(ids[i]);
      const TimedCall& call = calls[i];
      const std::vector<LogRecord> record{{partition, call.offset, call.offset}};
      const Time now(event * 1ms);
      const auto process = static_cast<std::int32_t>(i);
      if (call.kind == TimedCall::Kind::append) {
        if (call.begins == event) ids[i] = recorder.invoke_send(process, now, record);
        if (call.ends == event)
          recorder.complete_send(ids[i], now, Outcome::ok, std::span(&call.offset, 1));
        continue;
      }

      if (call.begins == event) ids[i] = recorder.invoke_poll(process, now, false);
      if (call.ends != event) continue;
      const bool is_end = call.kind == TimedCall::Kind::read_end;
      if (is_end) recorder.set_exact_end(ids[i], partition, call.offset);
      recorder.complete_poll(ids[i], now, Outcome::ok, is_end ? std::vector<LogRecord>() : record);
    }
  }

  // Without a last read of all records, those that no call has read would count as lost.
  std::vector<LogRecord> all;
  for (std::int64_t offset = 0;
       offset < std::ranges::count(calls, TimedCall::Kind::append, &TimedCall::kind); ++offset)
    all.push_back({partition, offset, offset});
  const Time end(2 * std::ssize(calls) * 1ms);
  recorder.complete_poll(recorder.invoke_poll(static_cast<std::int32_t>(calls.size()), end, false),
                         end, Outcome::ok, all);

  LogPromises promises;
  promises.real_time = std::move(rules);
  promises.tolerated.emplace_back(anomaly::stale_end);
  return check_run_log(recorder.history(), promises);
}

bool has_count(const Verdict& verdict, std::string_view rule) {
  return std::ranges::count(verdict.counts, rule, &AnomalyCount::anomaly) > 0;
}

bool fits_one_log(const TimedCalls& calls, const std::vector<std::size_t>& order) {
  std::int64_t size = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    const TimedCall& call = calls[order[i]];
    for (std::size_t later = i + 1; later < order.size(); ++later) {
      if (calls[order[later]].ends < call.begins) return false;
    }
    if (call.kind == TimedCall::Kind::read_record ? call.offset >= size : call.offset != size)
      return false;
    if (call.kind == TimedCall::Kind::append) ++size;
  }
  return true;
}

bool has_an_order(const TimedCalls& calls) {
  std::vector<std::size_t> order(calls.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    if (fits_one_log(calls, order)) return true;
  } while (std::ranges::next_permutation(order).found);
  return false;
}

TimedCalls random_calls(RandomStream& random) {
  const auto below = [&](std::int64_t limit) {
    return static_cast<std::int64_t>(random.next() % static_cast<std::uint64_t>(limit));
  };
  TimedCalls calls;
  const std::int64_t records = 1 + below(3);
  for (std::int64_t offset = 0; offset < records; ++offset)
    calls.push_back({TimedCall::Kind::append, offset});
  for (std::int64_t reads = below(4); reads > 0; --reads) {
    calls.push_back(below(2) == 0 ? TimedCall{TimedCall::Kind::read_end, below(records + 1)}
                                  : TimedCall{TimedCall::Kind::read_record, below(records)});
  }

  std::vector<int> events(2 * calls.size());
  std::iota(events.begin(), events.end(), 0);
  for (std::size_t i = events.size(); i > 1; --i)
    std::swap(events[i - 1], events[random.next() % i]);
  for (std::size_t i = 0; i < calls.size(); ++i)
    std::tie(calls[i].begins, calls[i].ends) = std::minmax(events[2 * i], events[2 * i + 1]);
  return calls;
}

const TimedCalls end_goes_back{{TimedCall::Kind::append, 0, 0, 1},
                               {TimedCall::Kind::read_end, 0, 2, 3}};

}  // namespace

TEST_CASE("real-time order: it is violated exactly if no order of the operations fits") {
  RandomStream random = RandomSource(1).stream("histories");
  int violated = 0;
  constexpr int histories = 4000;
  for (int i = 0; i < histories; ++i) {
    INFO("history " << i);
    const TimedCalls calls = random_calls(random);
    const Verdict verdict = verdict_on(calls);
    REQUIRE(has_count(verdict, anomaly::not_linearizable) == !has_an_order(calls));
    REQUIRE(verdict.linearizability.operations == calls.size() + 1);
    violated += has_count(verdict, anomaly::not_linearizable) ? 1 : 0;
  }
  CHECK(violated > histories / 5);
  CHECK(violated < histories * 4 / 5);
}

TEST_CASE("real-time order: the witness is the two operations that fit no order") {
  const Verdict verdict = verdict_on(end_goes_back);
  const auto finding =
      std::ranges::find(verdict.findings, anomaly::not_linearizable, &Finding::anomaly);
  REQUIRE(finding != verdict.findings.end());
  CHECK(finding->witness == std::vector<std::uint32_t>{0, 1});
}

TEST_CASE("real-time order: only the end from a deposed leader is excused, and it is counted") {
  const Verdict excused = verdict_on(end_goes_back, {}, /*deposed=*/1);
  CHECK(excused.outcome == Verdict::Outcome::valid);
  CHECK(has_count(excused, anomaly::stale_end));
  CHECK(verdict_on(end_goes_back, {}, /*deposed=*/0).outcome == Verdict::Outcome::invalid);
}

TEST_CASE("real-time order: where committed records may vanish, only appends are checked") {
  const RealTimeRules weak{.appends_only = {PartitionIndex(0)}};
  const Verdict verdict = verdict_on(end_goes_back, weak);
  CHECK(verdict.outcome == Verdict::Outcome::valid);
  CHECK(verdict.linearizability.operations == 1);
  CHECK(verdict.linearizability.gaps.size() == 1);

  const TimedCalls swapped{{TimedCall::Kind::append, 1, 0, 1}, {TimedCall::Kind::append, 0, 2, 3}};
  CHECK(has_count(verdict_on(swapped, weak), anomaly::not_linearizable));
}
