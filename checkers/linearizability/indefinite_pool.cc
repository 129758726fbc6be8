#include "checkers/linearizability/indefinite_pool.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/sort.h"

namespace faultline::linearizability {

IndefinitePool::IndefinitePool(std::span<const SearchOperation> operations)
    : operations_(operations),
      groups_(1),
      group_of_(operations.size(), checkers::no_row),
      heads_{{no_state, general}} {
  add_group(no_state, 0);
  std::unordered_map<std::uint32_t, std::uint32_t> of_kind;
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (!operations[i].optional()) continue;
    const auto [known, is_new] = of_kind.try_emplace(operations[i].kind);
    if (is_new) known->second = add_group(operations[i].only_in, operations[i].invoke);
    group_of_[i] = known->second;
    groups_[known->second].members.push_back(i);
    if (operations[i].distinct_until != no_event) to_merge_.push_back(known->second);
  }
  sort_range(to_merge_, {}, [&](std::uint32_t group) {
    return std::pair(operations[earliest(group)].distinct_until, group);
  });
}

std::uint32_t IndefinitePool::add_group(std::uint32_t only_in, std::uint32_t first_invoke) {
  const auto [known, is_new] = heads_.try_emplace(only_in, groups_.size());
  const std::uint32_t head = known->second;
  if (is_new) groups_.push_back({.only_in = only_in, .next = head, .previous = head});

  const auto group = static_cast<std::uint32_t>(groups_.size());
  groups_.push_back({.only_in = only_in,
                     .first_invoke = first_invoke,
                     .next = head,
                     .previous = groups_[head].previous});
  relink(group);
  return group;
}

void IndefinitePool::unlink(std::uint32_t group) {
  groups_[groups_[group].previous].next = groups_[group].next;
  groups_[groups_[group].next].previous = groups_[group].previous;
}

void IndefinitePool::relink(std::uint32_t group) {
  groups_[groups_[group].previous].next = groups_[groups_[group].next].previous = group;
}

std::uint32_t IndefinitePool::next_in_list(std::uint32_t group, std::uint32_t end) const {
  for (group = groups_[group].next; groups_[group].first_invoke < end;
       group = groups_[group].next) {
    if (groups_[group].used < groups_[group].members.size() &&
        operations_[earliest(group)].invoke < end)
      return group;
  }
  return checkers::no_row;
}

// The groups for `state` come first, which keeps the more versatile operations for later.
std::uint32_t IndefinitePool::next(std::uint32_t group, std::uint32_t state,
                                   std::uint32_t end) const {
  if (group == checkers::no_row) {
    const auto head = heads_.find(state);
    group = head == heads_.end() ? general : head->second;
  }
  const std::uint32_t found = next_in_list(group, end);
  const bool is_general = groups_[group].only_in == no_state;
  return found != checkers::no_row || is_general ? found : next_in_list(general, end);
}

void IndefinitePool::take(std::uint32_t operation) {
  const std::uint32_t group = group_of_[operation];
  ENSURE(earliest(group) == operation);
  if (++groups_[group].used == groups_[group].members.size() && group != common) unlink(group);
}

void IndefinitePool::give_back(std::uint32_t operation) {
  const std::uint32_t group = group_of_[operation];
  if (groups_[group].used-- == groups_[group].members.size() && group != common) relink(group);
  ENSURE(earliest(group) == operation);
}

bool IndefinitePool::merge_next(std::uint32_t event) {
  if (merged_ == to_merge_.size()) return false;
  const std::uint32_t group = to_merge_[merged_];
  ENSURE(groups_[group].members.size() == 1);
  const std::uint32_t operation = groups_[group].members.front();
  if (operations_[operation].distinct_until > event) return false;

  ++merged_;
  if (groups_[group].used > 0) return true;
  unlink(group);
  groups_[common].members.push_back(operation);
  group_of_[operation] = common;
  return true;
}

void IndefinitePool::unmerge() {
  const std::uint32_t group = to_merge_[--merged_];
  if (groups_[group].used > 0) return;
  group_of_[groups_[common].members.back()] = group;
  groups_[common].members.pop_back();
  relink(group);
}

}  // namespace faultline::linearizability
