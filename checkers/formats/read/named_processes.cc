#include "checkers/formats/read/named_processes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include "checkers/formats/convert/fault_collector.h"

namespace faultline::formats {
namespace {

// Returns the number that a text such as "12" spells. "012" is another name than "12".
std::optional<std::int32_t> spelled_number(std::string_view text) {
  std::int32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return text == std::to_string(number) ? std::optional(number) : std::nullopt;
}

}  // namespace

bool is_workload_function(std::string_view f) {
  static constexpr auto functions = std::to_array<std::string_view>({"acquire",
                                                                     "add",
                                                                     "append",
                                                                     "assign",
                                                                     "broadcast",
                                                                     "cas",
                                                                     "children",
                                                                     "commit",
                                                                     "compare-and-set",
                                                                     "compare-and-swap",
                                                                     "consume",
                                                                     "contains",
                                                                     "contains?",
                                                                     "create",
                                                                     "dec",
                                                                     "decr",
                                                                     "decrement",
                                                                     "delete",
                                                                     "dequeue",
                                                                     "drain",
                                                                     "enqueue",
                                                                     "exists",
                                                                     "exists?",
                                                                     "fetch",
                                                                     "final-read",
                                                                     "generate",
                                                                     "get",
                                                                     "inc",
                                                                     "incr",
                                                                     "increment",
                                                                     "init",
                                                                     "insert",
                                                                     "lock",
                                                                     "next-message",
                                                                     "offer",
                                                                     "poll",
                                                                     "pop",
                                                                     "publish",
                                                                     "push",
                                                                     "put",
                                                                     "r",
                                                                     "read",
                                                                     "receive",
                                                                     "release",
                                                                     "remove",
                                                                     "seek",
                                                                     "send",
                                                                     "set",
                                                                     "subscribe",
                                                                     "take",
                                                                     "transfer",
                                                                     "txn",
                                                                     "unlock",
                                                                     "w",
                                                                     "write"});
  return std::ranges::contains(functions, f);
}

Result<> NamedProcesses::identify(const Value& id, Event& event, const EventReader& reader) {
  if (id.is_integer()) return identify_number(id, id.integer(), event, reader);
  const std::string_view name = id.text();
  if (const auto number = spelled_number(name)) return identify_number(id, *number, event, reader);

  // A transaction may have no function.
  const bool is_operation =
      is_workload_function(event.f) || (event.f.empty() && event.value.is_sequence());
  const bool has_result = event.type == EventType::ok || event.type == EventType::fail;
  if (name == "nemesis" && is_operation && has_result)
    return reader.error(id,
                        "the nemesis completes an operation of the workload here, but its events "
                        "count as faults; give this client another process");

  event.client = name != "nemesis" && (is_operation || is_client(name, event));
  return event.client ? identify_client(id, event, reader) : Result<>();
}

Result<> NamedProcesses::identify_client(const Value& id, Event& event, const EventReader& reader) {
  if (id.is_integer()) return identify_number(id, id.integer(), event, reader);
  const std::string_view name = id.text();
  auto known = numbers_.find(name);
  if (known == numbers_.end()) {
    const std::int64_t number = first_number + std::ssize(numbers_);
    if (number >= least_high_number_ || !std::in_range<std::int32_t>(number))
      return reader.error(id, fmt::format("beside clients with names, the numbers of processes "
                                          "must be below {}",
                                          first_number));
    known = numbers_.emplace(name, static_cast<std::int32_t>(number)).first;
  }
  event.process = known->second;
  event.process_name = known->first;
  return {};
}

Result<> NamedProcesses::identify_number(const Value& id, std::int64_t number, Event& event,
                                         const EventReader& reader) {
  if (!std::in_range<std::int32_t>(number))
    return reader.error(id, "\"process\" must be an integer of 32 bits");
  if (number >= first_number) least_high_number_ = std::min(least_high_number_, number);
  if (number >= first_number && number < first_number + std::ssize(numbers_))
    return reader.error(
        id, fmt::format("beside clients with names, the numbers of processes must be below {}",
                        first_number));
  event.process = static_cast<std::int32_t>(number);
  return {};
}

// An unknown function of such a process is then refused, and does not pass for a fault.
bool NamedProcesses::is_client(std::string_view name, const Event& event) const {
  if (numbers_.contains(name)) return true;
  return has_only_events_ && event.type != EventType::info && !is_fault_function(event.f);
}

}  // namespace faultline::formats
