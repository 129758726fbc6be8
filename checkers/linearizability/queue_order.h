// The data that the queue and stack algorithms share: each value with its four events, and the
// takes that found nothing.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/models.h"

namespace faultline::linearizability {

struct QueueValue {
  Value value = nil;
  std::uint32_t put = no_event;  // `put` and `take` are item indices.
  std::uint32_t take = no_event;
  std::uint32_t put_begin = 0;  // The begin and end fields are event indices.
  std::uint32_t put_end = 0;
  /// A value that was never taken counts as taken after all events.
  std::uint32_t take_begin = no_event;
  std::uint32_t take_end = no_event;
};

struct QueueValues {
  std::vector<QueueValue> values;
  std::vector<std::uint32_t> empties;  // The item indices of the takes that found nothing.
};

/// Returns the values of `items`, or nothing if the algorithms do not apply because a value is put
/// twice or an operation is indefinite. Makes the decision invalid if a take returns a value that
/// was never put, was already taken, or was put only later.
std::optional<QueueValues> collect_values(std::span<const QueueOperation> operations,
                                          std::span<const Item> items, Decision& decision);

/// Makes the decision invalid if a take found nothing although some value was present at every
/// moment of the take.
void check_empties(const QueueValues& found, std::span<const Item> items, Decision& decision);

}  // namespace faultline::linearizability
