#include "harness/run/total_queue_history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "base/check.h"
#include "checkers/examined.h"
#include "checkers/rules.h"
#include "harness/run/operation_events.h"
#include "harness/run/run.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet queue_operations{
    "operations on queues",
    {checkers::anomaly::lost_message, checkers::anomaly::unexpected_message}};

std::string queue_event_members(std::string_view function, std::string_view value) {
  return fmt::format(R"("f":"{}","value":{})", function, value);
}

}  // namespace

std::size_t TotalQueueHistory::enqueue(std::int64_t message) {
  const std::size_t operation = invoke({"enqueue", std::to_string(message)});
  run_.result.operations[operation].text += fmt::format(" {}", message);
  return operation;
}

std::size_t TotalQueueHistory::dequeue() { return invoke({"dequeue", "null"}); }
std::size_t TotalQueueHistory::drain() { return invoke({"drain", "null"}); }

std::size_t TotalQueueHistory::invoke(Call call) {
  const std::uint32_t operation = begin_operation(run_);
  run_.result.operations[operation].text = call.function;
  run_.result.operations[operation].writes = call.function == "enqueue";
  events_.push_back({operation, false, queue_event_members(call.function, call.argument)});
  open_.emplace(operation, std::move(call));
  ++invoked_;
  return operation;
}

void TotalQueueHistory::ok(std::size_t operation, std::span<const std::int64_t> received) {
  ENSURE(open_.contains(operation));
  const Call& call = open_.at(operation);
  std::string value = call.argument;
  if (call.function == "enqueue") {
    ENSURE(received.empty());
  } else if (call.function == "dequeue") {
    ENSURE(received.size() <= 1);
    if (!received.empty()) value = std::to_string(received.front());
    run_.result.operations[operation].text += " -> " + (received.empty() ? "empty" : value);
  } else {
    value = fmt::format("[{}]", fmt::join(received, ","));
    run_.result.operations[operation].text += " -> " + value;
  }
  ++succeeded_;
  complete(operation, checkers::Outcome::ok, value);
}

// Without an error, a failed dequeue would mean an empty queue, as in Jepsen.
void TotalQueueHistory::fail(std::size_t operation) {
  ENSURE(open_.contains(operation));
  complete(operation, checkers::Outcome::fail,
           open_.at(operation).argument + R"(,"error":"failed")");
}

void TotalQueueHistory::complete(std::size_t operation, checkers::Outcome outcome,
                                 const std::string& rest) {
  end_operation(run_, operation, outcome);
  events_.push_back({static_cast<std::uint32_t>(operation), true,
                     queue_event_members(open_.at(operation).function, rest)});
  open_.erase(operation);
}

void TotalQueueHistory::check() {
  checkers::ObjectHistory& object = run_.result.objects.emplace_back();
  object.model = "total-queue";
  for (const Event& event : events_)
    add_operation_event(object, run_.result, event.operation, event.completes, event.members);
  run_.count(queue_operations, invoked_);
  count_operations(run_, invoked_, succeeded_);
}

}  // namespace faultline::harness
