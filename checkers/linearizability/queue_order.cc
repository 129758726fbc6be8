// Checks a queue in O(n log n), provided that each value is put only once. It uses the rules of
// queue_values.cc, and one more: if put(a) ends before put(b) begins, take(b) does not end before
// take(a) begins (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", 2013).
//
// An indefinite take may have removed a value that no take has returned. It never ends, so only its
// invocation matters: the earlier it is, the fewer rules are broken. And a rule that demands the
// removal of one value by some event demands it of all values whose put ended earlier. So the best
// choice gives the first indefinite take to the value whose put ended first, and so on. If that
// choice breaks a rule, every choice does.
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/queue_values.h"
#include "checkers/linearizability/text.h"

namespace faultline::linearizability {
namespace {

/// Makes the decision invalid if two values violate first-in, first-out order.
void check_order(const QueueValues& found, std::span<const Item> items, Decision& decision) {
  const std::vector<QueueValue>& values = found.values;
  const std::vector<std::uint32_t> by_end = rows_by_put_end(values);

  // Of the values that were put earlier, this value was taken last.
  const QueueValue* latest = nullptr;
  std::size_t next = 0;
  for (const QueueValue& value : values) {
    for (; next < by_end.size() && values[by_end[next]].put_end < value.put_begin; ++next) {
      const QueueValue& earlier = values[by_end[next]];
      if (latest == nullptr || earlier.take_begin > latest->take_begin) latest = &earlier;
    }
    if (latest == nullptr || value.take_end >= latest->take_begin) continue;

    decision.valid = false;
    decision.stuck = value.take;
    suspect_value(value, decision);
    if (latest->take != no_event) {
      suspect_value(*latest, decision);
      decision.cause = say("{} was enqueued before {}, and was dequeued only later",
                           value_text(latest->value), value_text(value.value));
      return;
    }
    const Unreturned ahead = suspect_unreturned(found, items, latest->put_end, decision);
    decision.cause = say("{} was enqueued before {}; {}", value_text(ahead.last),
                         value_text(value.value), ahead.text);
    return;
  }
}

Decision check_queue_rules(const QueueValues& found, std::span<const Item> items,
                           Decision decision) {
  check_order(found, items, decision);
  if (decision.valid) check_empties(found, items, decision);
  return decision;
}

}  // namespace

std::optional<Decision> Queue::decide(std::span<const QueueOperation> operations,
                                      std::span<const Item> items) const {
  Decision decision{.algorithm = "queue order"};
  std::optional<QueueValues> found = collect_values(operations, items, decision);
  if (!found) return std::nullopt;
  if (!decision.valid) return decision;

  assign_unknown_takes(unreturned_rows(*found), items, *found);
  Decision of_all = check_queue_rules(*found, items, decision);
  if (of_all.valid || found->unknown_takes.empty()) return of_all;

  // A violation among the returned values has a shorter proof, without any indefinite take.
  const Decision of_returned = check_queue_rules(only_returned(*found), items, decision);
  return of_returned.valid ? of_all : of_returned;
}

}  // namespace faultline::linearizability
