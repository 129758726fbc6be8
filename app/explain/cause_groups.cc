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

std::string_view mistake_name(const Fix& fix) {
  return commits_unfinished_work(fix.mistake) ? "acknowledges-unfinished-work" : fix.id;
}

bool is_same_cause(const Explanation& one, const Explanation& other) {
  if (one.fix == nullptr || other.fix == nullptr)
    return one.fix == other.fix && one.row == other.row;
  return one.fix->id == other.fix->id || mistake_name(*one.fix) == mistake_name(*other.fix);
}

RecordGroup* group_with(std::span<RecordGroup> groups, const Explanation& cause) {
  const auto found = std::ranges::find_if(
      groups, [&](const RecordGroup& one) { return is_same_cause(one.cause, cause); });
  return found != groups.end() ? &*found : nullptr;
}

}  // namespace

std::vector<RecordGroup> group_by_cause(std::span<const Explanation> causes,
                                        std::string_view symptom,
                                        std::span<const std::string> outputs) {
  std::map<RequestId, const Explanation*> of_request;
  for (const Explanation& cause : causes) {
    if (cause.decisive != nullptr && cause.fix != nullptr)
      of_request.emplace(cause.decisive, &cause);
  }

  std::vector<RecordGroup> groups;
  for (std::size_t index = 0; index < causes.size(); ++index) {
    const Explanation& own = causes[index];
    const Explanation& cause =
        of_request.contains(own.decisive) ? *of_request.at(own.decisive) : own;
    RecordGroup* group = group_with(groups, cause);
    if (group == nullptr) group = &groups.emplace_back(RecordGroup{cause, 0, symptom});
    ++group->records;
    if (index < outputs.size()) group->outputs.insert(outputs[index]);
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

std::vector<FailureId> ids_of_groups(const FailureId& symptom,
                                     std::span<const RecordGroup> groups) {
  std::vector<FailureId> ids;
  for (std::size_t index = 0; index < groups.size(); ++index) {
    const RecordGroup& group = groups[index];
    // A group of another symptom has its own finding.
    if (group.symptom != groups.front().symptom) continue;

    FailureId id = symptom;
    id.group = index;
    if (group.cause.fix != nullptr) {
      id.mistake = mistake_name(*group.cause.fix);
    } else {
      id.history = group.cause.row;
    }
    if (group.outputs.empty()) ids.push_back(id);
    for (const std::string& output : group.outputs) ids.emplace_back(id).output = output;
  }
  return ids;
}

void add_other_mistakes(std::vector<RecordGroup>& groups, std::span<const RecordGroup> others) {
  for (const RecordGroup& other : others) {
    if (other.cause.fix != nullptr && group_with(groups, other.cause) == nullptr)
      groups.push_back(other);
  }
}

}  // namespace faultline::harness
