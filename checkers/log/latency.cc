// Checks send latency: 99 of 100 sends must be acknowledged within a bound.
//
// Latency is the time from invocation to completion in the history, so it is how long the client
// waited, including retries. An unacknowledged send counts as slower than any acknowledged send,
// because a client that gives up early must not look quick. A send with acks=0 asks for no
// acknowledgement, and does not count.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/log/log_rules.h"
#include "checkers/service.h"

namespace faultline::checkers {

namespace {

constexpr Duration never = Duration::max();

struct Wait {
  Duration time{};
  std::uint32_t operation = 0;

  auto operator<=>(const Wait&) const = default;
};

std::string text_of(Duration time) {
  return time == never
             ? "not acknowledged"
             : fmt::format("{} us",
                           std::chrono::duration_cast<std::chrono::microseconds>(time).count());
}

}  // namespace

void find_slow_produce(const LogCheck& check) {
  if (!check.promises.produce_p99) return;

  std::vector<Wait> waits;
  for (std::uint32_t i = 0; i < check.history.operations.size(); ++i) {
    const LogOperation& operation = check.history.operations[i];
    if (operation.kind != OperationKind::send || operation.acks == Acks::none) continue;
    const bool acknowledged = operation.told() == Outcome::ok;
    waits.push_back({acknowledged ? operation.completed - operation.invoked : never, i});
    check.step();
  }
  if (waits.empty()) return;

  const std::size_t rank = nearest_rank(waits.size(), 99);
  std::sort(waits.begin(), waits.end());
  if (waits[rank].time <= *check.promises.produce_p99) return;

  check.found.add(anomaly::slow_produce, [&] {
    Finding finding;
    // The slowest send says the most about the cause.
    finding.witness = {waits.back().operation};
    finding.sentence = say(
        "99 of 100 of the {} sends must be acknowledged within {}; they took: {}, the slowest: {}",
        waits.size(), text_of(*check.promises.produce_p99), text_of(waits[rank].time),
        text_of(waits.back().time));
    return finding;
  });
}

}  // namespace faultline::checkers
