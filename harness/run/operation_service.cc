#include "harness/run/operation_service.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/sort.h"

namespace faultline::harness {
namespace {

// Returns whether the operation is a request that began during the workload. A successful operation
// with zero duration is a notification, such as a watch event, so it does not count.
bool is_request(const reports::Operation& operation, Time work_end) {
  const bool is_notification =
      operation.outcome == checkers::Outcome::ok && operation.end == operation.begin;
  return !is_notification && operation.begin >= Time{} && operation.begin < work_end;
}

/// Returns the longest outage of writes (or of reads, if `writes` is false). Returns nothing if
/// there were no such requests.
std::optional<Duration> outage_of(std::span<const reports::Operation> operations, bool writes,
                                  Time work_end) {
  enum class Step : std::uint8_t { request, failure, success };
  std::vector<std::pair<Time, Step>> steps;
  for (const reports::Operation& operation : operations) {
    if (operation.writes != writes || !is_request(operation, work_end)) continue;
    steps.emplace_back(operation.begin, Step::request);
    steps.emplace_back(std::clamp(operation.end, operation.begin, work_end),
                       operation.outcome == checkers::Outcome::ok ? Step::success : Step::failure);
  }
  if (steps.empty()) return std::nullopt;

  sort_range(steps);
  checkers::OutageTimer timer;
  for (const auto& [at, step] : steps) {
    if (step == Step::request) {
      timer.request(at);
    } else {
      timer.response(at, step == Step::success);
    }
  }
  return timer.longest(steps.back().first);
}

}  // namespace

checkers::Service service_of(std::span<const reports::Operation> operations, Time work_end) {
  std::vector<Duration> latencies;
  for (const reports::Operation& operation : operations) {
    if (operation.outcome == checkers::Outcome::ok && is_request(operation, work_end))
      latencies.push_back(operation.end - operation.begin);
  }
  const std::optional<Duration> writes = outage_of(operations, true, work_end);
  const std::optional<Duration> reads = outage_of(operations, false, work_end);
  return {.has_writers = writes.has_value(),
          .has_readers = reads.has_value(),
          .write_outage = writes.value_or(Duration{}),
          .read_outage = reads.value_or(Duration{}),
          .operation_latency = checkers::latency_of(std::move(latencies))};
}

}  // namespace faultline::harness
