#include "app/explain/cause_groups.h"

#include <algorithm>
#include <map>

namespace faultline::harness {
namespace {

/// These differ only in the occasion of the commit. A commit after the confirmed write fixes all.
bool commits_unfinished_work(Mistake mistake) {
  using enum Mistake;
  const auto all = {early_ack,           ack_on_close,      ack_on_revoke, ack_on_timer,
                    ack_past_unfinished, ack_of_held_input, unconfirmed};
  return std::ranges::count(all, mistake) > 0;
}

bool is_same_cause(const Explanation& one, const Explanation& other) {
  if (one.fix == nullptr || other.fix == nullptr)
    return one.fix == other.fix && one.row == other.row;
  return one.fix->id == other.fix->id ||
         (commits_unfinished_work(one.fix->mistake) && commits_unfinished_work(other.fix->mistake));
}

RecordGroup* group_with(std::span<RecordGroup> groups, const Explanation& cause) {
  const auto found = std::ranges::find_if(
      groups, [&](const RecordGroup& one) { return is_same_cause(one.cause, cause); });
  return found != groups.end() ? &*found : nullptr;
}

}  // namespace

std::vector<RecordGroup> group_by_cause(std::span<const Explanation> causes,
                                        std::string_view symptom) {
  std::map<RequestId, const Explanation*> of_request;
  for (const Explanation& cause : causes) {
    if (cause.decisive != nullptr && cause.fix != nullptr)
      of_request.emplace(cause.decisive, &cause);
  }

  std::vector<RecordGroup> groups;
  for (const Explanation& own : causes) {
    const Explanation& cause =
        of_request.contains(own.decisive) ? *of_request.at(own.decisive) : own;
    if (RecordGroup* known = group_with(groups, cause)) {
      ++known->records;
    } else {
      groups.push_back({cause, 1, symptom});
    }
  }

  std::map<const Fix*, std::size_t> records_of;
  for (const Explanation& cause : causes) ++records_of[cause.fix];
  for (const Explanation& cause : causes) {
    RecordGroup* group = group_with(groups, cause);
    if (group != nullptr && records_of[cause.fix] > records_of[group->cause.fix])
      group->cause = cause;
  }

  // Groups of one size keep their order.
  for (auto next = groups.begin(); next != groups.end(); ++next) {
    const auto largest = std::ranges::max_element(next, groups.end(), {}, &RecordGroup::records);
    std::rotate(next, largest, largest + 1);
  }
  return groups;
}

void add_other_mistakes(std::vector<RecordGroup>& groups, std::span<const RecordGroup> others) {
  for (const RecordGroup& other : others) {
    if (other.cause.fix != nullptr && group_with(groups, other.cause) == nullptr)
      groups.push_back(other);
  }
}

}  // namespace faultline::harness
