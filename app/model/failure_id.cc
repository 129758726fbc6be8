#include "app/model/failure_id.h"

#include <algorithm>

#include "base/text.h"

namespace faultline::harness {
namespace {

/// Returns {"waits in a", "waits in b"} for "waits in a | b".
std::set<std::string> places_in(std::string_view part) {
  constexpr std::string_view verb = "waits in ";
  const std::size_t found = part.find(verb);
  const std::string beginning(part.substr(0, found == part.npos ? 0 : found + verb.size()));
  std::set<std::string> places;
  for (const std::string_view name : list_items(part.substr(beginning.size()), "|"))
    places.insert(beginning + std::string(name));
  return places;
}

/// Returns whether `seen` has the threads of `known`. The dumps may miss some places of a
/// loop, but a further place may belong to another loop that shares a helper.
bool has_threads_of(const FailureId& known, const FailureId& seen) {
  if (known.threads == seen.threads) return true;
  std::vector<std::string_view> left = list_items(known.threads, ";");
  for (const std::string_view part : list_items(seen.threads, ";")) {
    const auto whole = std::ranges::find_if(left, [&](std::string_view one) {
      return std::ranges::includes(places_in(one), places_in(part));
    });
    if (whole == left.end()) return false;
    left.erase(whole);
  }
  return left.empty();
}

}  // namespace

// A check belongs to the whole system. Its service is the one whose request has met the fault.
bool has_same_symptom(const FailureId& one, const FailureId& other) {
  return one.rule == other.rule && one.check == other.check && one.assertion == other.assertion &&
         (one.service == other.service || !one.check.empty());
}

bool has_same_cause(const FailureId& one, const FailureId& other) {
  return has_same_symptom(one, other) && one.service == other.service &&
         one.mistake == other.mistake && one.history == other.history &&
         (has_threads_of(one, other) || has_threads_of(other, one));
}

std::string failure_key(const FailureId& id) {
  if (!id.check.empty()) return failure_name({.rule = id.rule, .check = id.check});
  return failure_name(id.mistake.empty() ? id : FailureId{id.mistake, id.service});
}

bool is_same_failure(const FailureId& one, const FailureId& other) {
  if (one.history == unexamined_history || other.history == unexamined_history)
    return has_same_symptom(one, other);
  return failure_key(one) == failure_key(other) || has_same_cause(one, other);
}

bool covers(const FailureId& known, const FailureId& seen) {
  return has_same_cause(known, seen) && has_threads_of(known, seen) &&
         (known.output.empty() || known.output == seen.output) &&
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
