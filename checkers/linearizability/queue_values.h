// The data and the rules that the queue and stack algorithms share: each value with its four
// events, the takes that found nothing, and the indefinite takes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/models.h"

namespace faultline::linearizability {

struct QueueValue {
  Value value = nil;
  std::uint32_t put = no_event;   // `put` and `take` are item indices.
  std::uint32_t take = no_event;  // This is no_event if no take has returned the value.
  std::uint32_t put_begin = 0;    // The begin and end fields are event indices.
  std::uint32_t put_end = 0;
  /// A value that was never taken counts as taken after all events.
  std::uint32_t take_begin = no_event;
  std::uint32_t take_end = no_event;
};

/// Each list is in order of invocation.
struct QueueValues {
  std::vector<QueueValue> values;
  std::vector<std::uint32_t> empties;        // The item indices of the takes that found nothing.
  std::vector<std::uint32_t> unknown_takes;  // The item indices of the indefinite takes.
};

/// Returns the values of `items`, or nothing if the algorithms do not apply because a value is put
/// twice. Makes the decision invalid if a take returns a value that was never put, was already
/// taken, or was put only later.
std::optional<QueueValues> collect_values(std::span<const QueueOperation> operations,
                                          std::span<const Item> items, Decision& decision);

std::vector<std::uint32_t> rows_by_put_end(std::span<const QueueValue> values);
/// Returns the values that no take has returned, in the order in which their puts ended.
std::vector<std::uint32_t> unreturned_rows(const QueueValues& found);
/// Returns `found` without those values, and without the indefinite takes.
QueueValues only_returned(const QueueValues& found);
/// Lets the first indefinite take remove the first of `rows`, and so on.
void assign_unknown_takes(std::span<const std::uint32_t> rows, std::span<const Item> items,
                          QueueValues& found);

/// Some value is certainly present at every moment between these two events.
struct Presence {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};
/// Returns the longest such intervals, in ascending order.
std::vector<Presence> certain_presence(std::span<const QueueValue> values);
/// Returns the first event from `event` on, after which no value is certainly present.
std::uint32_t first_absence(std::span<const Presence> present, std::uint32_t event);

/// Makes the decision invalid if a take found nothing although some value was present at every
/// moment of the take. Its evidence holds only if the indefinite takes went to unreturned_rows().
void check_empties(const QueueValues& found, std::span<const Item> items, Decision& decision);

/// Adds the put of `value` to the suspects, and the take that returned it.
void suspect_value(const QueueValue& value, Decision& decision);

struct Unreturned {
  Value last = nil;
  Sentence text;
};
/// Adds to the suspects the indefinite takes that began before `decision.stuck` ended, and enough
/// unreturned values to outnumber them. Only values whose put had ended by `put_end` count.
Unreturned suspect_unreturned(const QueueValues& found, std::span<const Item> items,
                              std::uint32_t put_end, Decision& decision);
/// Says that `values` values, up to `last`, had to be gone, with the help of `takes` indefinite
/// takes.
Sentence unreturned_text(std::size_t values, Value last, std::size_t takes);

}  // namespace faultline::linearizability
