#include "app/trace/turn.h"

#include <algorithm>
#include <set>

#include "harness/scenario/scenario.h"

namespace faultline::harness {
namespace {

constexpr std::size_t turn_burst_min = 8;
constexpr std::size_t inputs_per_burst_record = 15;
constexpr std::size_t records_in_fault = 2;
// A run with one fault has no more than the maximum after its fault either.
constexpr std::size_t records_after_fault_min = 2;
constexpr std::size_t records_after_fault_max = 10;

/// Returns the end of the records from `begin` on that reach each queue. It may exceed the input.
std::size_t end_of_round(std::span<const std::string> queues, std::size_t begin) {
  std::set<std::string_view> left(queues.begin(), queues.end());
  std::size_t end = begin;
  for (; !left.empty() && end < begin + records_after_fault_max; ++end) {
    if (end < queues.size()) left.erase(queues[end]);
  }
  return std::max(end, begin + records_after_fault_min);
}

}  // namespace

std::size_t burst_size_of_turn(std::size_t records) {
  return std::max(turn_burst_min, records / inputs_per_burst_record);
}

std::vector<TurnInput> cut_into_turns(std::span<const std::string> queues) {
  std::vector<TurnInput> turns;
  // One record is left for after the last turn.
  for (TurnInput next{0, 0, end_of_round(queues, 0)}; next.end < queues.size();) {
    turns.push_back(next);
    next.burst_end = next.end + burst_size_of_turn(queues.size());
    next.fault_end = next.burst_end + records_in_fault;
    next.end = end_of_round(queues, next.fault_end);
  }
  return turns;
}

Duration length_of(const FaultSpec& fault) {
  Duration length{};
  for (const auto& time : {fault.delay, fault.lasts, fault.latency, fault.restart_after}) {
    if (time) length += time->high;
  }
  return length;
}

bool is_disturbance(const FaultSpec& fault) {
  return changes_input(fault.kind) || fault.kind == FaultKind::refuse_record ||
         fault.kind == FaultKind::add_instance;
}

}  // namespace faultline::harness
