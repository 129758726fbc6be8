// What the stack algorithm knows about the pops that must come before others. It is needed only if
// some pops are indefinite.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linearizability/queue_values.h"

namespace faultline::linearizability {

/// A value that is pushed between the events `begin` and `end` must be popped before the operation
/// `take` ends. If every such value can be popped by `end`, the order of the others is unaffected.
struct StackRun {
  std::int64_t begin = 0;
  std::uint32_t end = 0;
  std::uint32_t take = no_event;  // An item index.
};

struct PopDeadline {
  std::uint32_t row = 0;                // An index into QueueValues::values.
  std::uint32_t sufficient = no_event;  // The `end` of the innermost run around the push.
  std::uint32_t necessary = no_event;   // The completion of `take`.
  std::uint32_t take = no_event;
};

/// Returns the deadlines of the values that no pop has returned. `runs` are those of the other
/// values. A value that may stay on the stack has the deadline no_event.
std::vector<PopDeadline> pop_deadlines(const QueueValues& found, std::span<const Item> items,
                                       std::vector<StackRun> runs);

/// Makes the decision invalid if fewer indefinite pops had begun by some deadline than are
/// necessary. Requires: `deadlines` are sorted by `necessary`.
void check_pop_deadlines(const QueueValues& found, std::span<const Item> items,
                         std::span<const PopDeadline> deadlines, Decision& decision);

}  // namespace faultline::linearizability
