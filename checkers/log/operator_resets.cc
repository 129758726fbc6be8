#include "checkers/log/operator_resets.h"

#include <algorithm>
#include <set>

namespace faultline::checkers {
namespace {

// An indefinite commit may take effect at any later time.
std::uint32_t last_effect_of(const LogOperation& commit) {
  return commit.outcome == Outcome::ok ? commit.completion_index : no_event;
}

}  // namespace

OperatorResets::OperatorResets(const LogCheck& check, const std::string& group) {
  const LogHistory& history = check.history;
  const auto may_commit = [&](const LogOperation& one) {
    return one.kind == OperationKind::commit && one.outcome != Outcome::fail &&
           history.groups[history.details_of(one).group] == group;
  };
  const auto lacks_generation = [&](const LogOperation& one) {
    return may_commit(one) && history.details_of(one).generation < 0;
  };
  if (!check.promises.has_all_commits || std::ranges::none_of(history.operations, lacks_generation))
    return;

  std::set<std::int32_t> readers;
  for (const LogOperation& one : history.operations) {
    if (one.kind != OperationKind::commit && one.kind != OperationKind::offset_fetch)
      readers.insert(one.process);
  }
  std::map<PartitionIndex, std::vector<Commit>> commits;  // In the order of their invocation.
  for (const LogOperation& one : history.operations) {
    if (!may_commit(one)) continue;
    const bool is_reset = lacks_generation(one) && !readers.contains(one.process);
    for (const LogRecord& record : history.records_of(one))
      commits[record.partition].push_back({&one, record.offset, is_reset});
  }

  for (const auto& [partition, all] : commits) {
    for (const Commit& one : all) {
      if (one.is_reset)
        resets_[partition].push_back(
            {one.operation, lowest_replaced(all, one), one.offset, highest_passed(all, one)});
    }
  }
}

// The group has had the offset of the last commit that ended before the reset, or of one that may
// have come later. A member's indefinite commit is fenced by then, but another reset is not.
std::int64_t OperatorResets::lowest_replaced(const std::vector<Commit>& commits,
                                             const Commit& reset) {
  const Commit* last = nullptr;
  for (const Commit& one : commits) {
    if (last_effect_of(*one.operation) < reset.operation->invoke_index) last = &one;
  }
  if (last == nullptr) return 0;

  std::int64_t lowest = last->offset;
  for (const Commit& one : commits) {
    const LogOperation& other = *one.operation;
    const std::uint32_t end = one.is_reset ? last_effect_of(other) : other.completion_index;
    if (&one != &reset && end > last->operation->invoke_index &&
        other.invoke_index < last_effect_of(*reset.operation))
      lowest = std::min(lowest, one.offset);
  }
  return lowest;
}

std::int64_t OperatorResets::highest_passed(const std::vector<Commit>& commits,
                                            const Commit& reset) {
  std::int64_t highest = 0;
  for (const Commit& one : commits) {
    if (!one.is_reset && one.operation->outcome == Outcome::ok &&
        one.operation->invoke_index > last_effect_of(*reset.operation))
      highest = std::max(highest, one.offset);
  }
  return highest;
}

bool OperatorResets::skips(PartitionIndex partition, std::int64_t offset) const {
  const auto found = resets_.find(partition);
  if (found == resets_.end()) return false;
  const std::vector<Reset>& resets = found->second;
  return std::ranges::any_of(resets, [&](const Reset& reset) {
    const auto takes_it_back = [&](const Reset& later) {
      return later.operation->invoke_index > last_effect_of(*reset.operation) &&
             later.to <= offset && offset < later.passed;
    };
    return reset.from <= offset && offset < reset.to && std::ranges::none_of(resets, takes_it_back);
  });
}

bool OperatorResets::rewinds(const LogRecord& record, const LogOperation& first,
                             const LogOperation& again) const {
  const auto found = resets_.find(record.partition);
  return found != resets_.end() && std::ranges::any_of(found->second, [&](const Reset& reset) {
           return reset.to <= record.offset &&
                  last_effect_of(*reset.operation) > first.invoke_index &&
                  reset.operation->invoke_index < again.completion_index;
         });
}

}  // namespace faultline::checkers
