#include "app/model/failure_id.h"

#include <algorithm>

namespace faultline::harness {

// A check belongs to the whole system. Its service is the one whose request has met the fault.
bool has_same_symptom(const FailureId& one, const FailureId& other) {
  return one.rule == other.rule && one.check == other.check && one.assertion == other.assertion &&
         (one.service == other.service || !one.check.empty());
}

bool has_same_cause(const FailureId& one, const FailureId& other) {
  return has_same_symptom(one, other) && one.service == other.service &&
         one.mistake == other.mistake && one.threads == other.threads &&
         one.history == other.history;
}

std::string failure_key(const FailureId& id) {
  if (!id.check.empty()) return failure_name({.rule = id.rule, .check = id.check});
  return failure_name(id.mistake.empty() ? id : FailureId{id.mistake, id.service});
}

bool is_same_failure(const FailureId& one, const FailureId& other) {
  if (one.history == unexamined_history || other.history == unexamined_history)
    return has_same_symptom(one, other);
  return failure_key(one) == failure_key(other);
}

bool covers(const FailureId& known, const FailureId& seen) {
  return has_same_cause(known, seen) && (known.output.empty() || known.output == seen.output) &&
         (known.has_cause() || std::ranges::includes(seen.faults, known.faults));
}

void add_failure_id(std::vector<FailureId>& ids, const FailureId& id) {
  if (std::ranges::any_of(ids, [&](const FailureId& one) { return covers(one, id); })) return;
  std::erase_if(ids, [&](const FailureId& one) { return covers(id, one); });
  ids.push_back(id);
}

std::string failure_name(const FailureId& id) {
  const std::string detail = id.check + id.assertion + id.mistake + id.threads + id.history;
  return id.rule + (id.service.empty() ? "" : " in " + id.service) +
         (detail.empty() ? "" : " (" + detail + ")");
}

}  // namespace faultline::harness
