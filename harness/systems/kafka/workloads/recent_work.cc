#include "harness/systems/kafka/workloads/recent_work.h"

#include <algorithm>
#include <span>

namespace faultline::harness {

RecentWork::RecentWork(const checkers::LogHistory& history, Time since)
    : history_(history), first_(history.operations.size()) {
  while (first_ > 0 && history.operations[first_ - 1].invoked >= since) --first_;
  next_ = first_;
}

void RecentWork::update() {
  while (next_ < history_.operations.size()) open_.push_back(next_++);
  std::erase_if(open_, [this](std::size_t index) {
    const checkers::LogOperation& one = history_.operations[index];
    if (one.told() != checkers::Outcome::ok) return one.completion_index != checkers::no_event;
    has_written_ = has_written_ || !history_.sent_by(one).empty();
    if (one.kind == checkers::OperationKind::commit) groups_.insert(history_.details_of(one).group);
    return true;
  });
}

bool RecentWork::has_committed(std::string_view group) const {
  return std::ranges::any_of(groups_,
                             [&](std::uint32_t id) { return history_.groups[id] == group; });
}

bool RecentWork::has_written_to(checkers::PartitionIndex partition, Time by) const {
  return std::ranges::any_of(std::span(history_.operations).subspan(first_), [&](const auto& one) {
    return one.told() == checkers::Outcome::ok && one.completed <= by &&
           std::ranges::count(history_.sent_by(one), partition, &checkers::LogRecord::partition) >
               0;
  });
}

LivenessFailure RecentWork::refused_writes(Time overdue) const {
  LivenessFailure refused;
  for (const checkers::LogOperation& one : std::span(history_.operations).subspan(first_)) {
    if (history_.sent_by(one).empty()) continue;
    if (one.told() == checkers::Outcome::ok) return {};
    const bool is_open = one.completion_index == checkers::no_event;
    if (!is_open && one.completed >= overdue && one.error != 0)
      refused = {"writes",
                 "no write had succeeded; the last error was: " + history_.errors[one.error]};
    if (is_open && one.invoked < overdue && refused.empty())
      refused = {"writes", "no write had succeeded, and one was still waiting for its response"};
  }
  return refused;
}

}  // namespace faultline::harness
