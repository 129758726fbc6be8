// Checks a stack in O(n log n) if each value is pushed once. The bound, and
// the method of removing values one by one, come from Lee and Mathur, "Efficient
// decrease-and-conquer linearizability monitoring" (arXiv:2410.04581). Abdulla et al. ("Efficient
// linearizability monitoring", PLDI 2025) reach O(n^2) for stacks and O(n log n) for queues.
//
// In a valid stack order, the lifetimes of two values are nested or disjoint. A value is *certainly
// on the stack* from the end of its push to the start of its pop. If the push and the pop overlap,
// both can take effect at the same moment, so the value is ignored. When no value is certainly on
// the stack, the stack can be treated as empty, which splits the history into independent parts.
//
// A *run* is an interval in which some value is certainly on the stack at every moment. One value
// must be at the bottom for the whole run: its push must begin before the run, and its pop must end
// after the run. Any such value may be chosen, since it does not constrain the others. Removing
// that value splits the run into smaller runs, and so on. A run without such a value has no valid
// order.
//
// Two trees find the bottom of a run. The first yields the values whose push began before the run.
// Runs only shrink, so it needs to yield each value only once. Among these values, the second tree
// finds the one whose pop ends last. A third tree finds the gaps between runs, by counting the
// values that are certainly on the stack at each moment.
//
// An indefinite pop may have removed a value that no pop has returned. Unlike in a queue, the order
// in which these values must leave depends on the order of the others. So the runs of the others
// give each such value two deadlines (stack_order.h). The history is invalid if the indefinite pops
// are too late for the necessary deadlines, and valid if they fit in the order of either deadline.
// Between the two, the search decides.
#include "checkers/linearizability/stack_order.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <optional>
#include <utility>

#include "base/sort.h"

namespace faultline::linearizability {
namespace {

constexpr std::uint32_t nothing = no_event;

// Finds the position of the largest key in a range of positions.
class LargestTree {
 public:
  explicit LargestTree(std::size_t size)
      : leaves_(std::bit_ceil(std::max<std::size_t>(size, 1))), keys_(2 * leaves_, -1) {}

  void set(std::size_t position, std::int64_t key) {
    std::size_t node = leaves_ + position;
    keys_[node] = key;
    while (node > 1) {
      node /= 2;
      keys_[node] = std::max(keys_[2 * node], keys_[2 * node + 1]);
    }
  }

  // Returns a position in [begin, end) with the largest key, or `nothing` if no key in the range is
  // above `floor`.
  std::uint32_t find(std::size_t begin, std::size_t end, std::int64_t floor) const {
    std::size_t best = 0;  // The best tree node so far, or 0 if there is none.
    std::int64_t key = floor;
    const auto consider = [&](std::size_t node) {
      if (keys_[node] > key) {
        key = keys_[node];
        best = node;
      }
    };

    std::size_t low = begin + leaves_;
    std::size_t high = end + leaves_;
    for (; low < high; low /= 2, high /= 2) {
      if (low % 2 == 1) consider(low++);
      if (high % 2 == 1) consider(--high);
    }

    if (best == 0) return nothing;
    while (best < leaves_) best = keys_[2 * best] == key ? 2 * best : 2 * best + 1;
    return static_cast<std::uint32_t>(best - leaves_);
  }

 private:
  std::size_t leaves_;
  std::vector<std::int64_t> keys_;
};

// Keeps a counter for each moment. It can increment or decrement a range, and find the next moment
// whose counter is zero.
class CoverTree {
 public:
  explicit CoverTree(std::size_t size)
      : leaves_(std::bit_ceil(std::max<std::size_t>(size, 1))),
        least_(2 * leaves_, 0),
        most_(2 * leaves_, 0),
        added_(2 * leaves_, 0) {}

  void add(std::size_t begin, std::size_t end, std::int32_t amount) {
    add(/*node=*/1, /*low=*/0, leaves_, begin, end, amount);
  }

  // Returns the first moment in [begin, end) whose coverage matches `covered`, or `end` if there is
  // none.
  std::size_t first(std::size_t begin, std::size_t end, bool covered) const {
    return first(/*node=*/1, /*low=*/0, leaves_, begin, end, covered, /*above=*/0);
  }

 private:
  void add(std::size_t node, std::size_t low, std::size_t high, std::size_t begin, std::size_t end,
           std::int32_t amount) {
    if (end <= low || high <= begin) return;
    if (begin <= low && high <= end) {
      least_[node] += amount;
      most_[node] += amount;
      added_[node] += amount;
      return;
    }

    const std::size_t middle = (low + high) / 2;
    add(2 * node, low, middle, begin, end, amount);
    add(2 * node + 1, middle, high, begin, end, amount);
    least_[node] = std::min(least_[2 * node], least_[2 * node + 1]) + added_[node];
    most_[node] = std::max(most_[2 * node], most_[2 * node + 1]) + added_[node];
  }

  // Searches the subtree `node`, which spans [low, high). `above` is the sum of the amounts added
  // at its ancestors.
  std::size_t first(std::size_t node, std::size_t low, std::size_t high, std::size_t begin,
                    std::size_t end, bool covered, std::int32_t above) const {
    if (end <= low || high <= begin) return end;
    if (covered ? most_[node] + above == 0 : least_[node] + above > 0) return end;
    if (high - low == 1) return (least_[node] + above > 0) == covered ? low : end;

    const std::size_t middle = (low + high) / 2;
    const std::size_t left =
        first(2 * node, low, middle, begin, end, covered, above + added_[node]);
    return left < end
               ? left
               : first(2 * node + 1, middle, high, begin, end, covered, above + added_[node]);
  }

  std::size_t leaves_;
  std::vector<std::int32_t> least_;
  std::vector<std::int32_t> most_;
  std::vector<std::int32_t> added_;
};

class StackOrder {
 public:
  StackOrder(std::vector<QueueValue> values) : values_(std::move(values)) {
    std::erase_if(values_,
                  [](const QueueValue& value) { return value.put_end >= value.take_begin; });
    std::sort(values_.begin(), values_.end(),
              [](const QueueValue& a, const QueueValue& b) { return a.put_end < b.put_end; });
    for (const QueueValue& value : values_) {
      moments_.push_back(value.put_end);
      moments_.push_back(value.take_begin);
    }
    std::sort(moments_.begin(), moments_.end());
    moments_.erase(std::unique(moments_.begin(), moments_.end()), moments_.end());
  }

  // Returns the values (rows of values()) of a run that has no bottom value. The result is empty if
  // a valid order exists.
  std::vector<std::uint32_t> contradiction() {
    if (values_.empty()) return {};

    taken_.assign(values_.size(), false);
    CoverTree cover(moments_.size());
    // This tree finds the row with the earliest push among the values that are not yet in
    // `bottoms`.
    LargestTree early(values_.size());
    // This tree finds the row with the latest pop among the values that were pushed early enough
    // for their run.
    LargestTree bottoms(values_.size());
    for (std::uint32_t row = 0; row < values_.size(); ++row) {
      cover.add(moment(values_[row].put_end), moment(values_[row].take_begin), 1);
      early.set(row, latest_push - values_[row].put_begin);
    }

    std::vector<std::pair<std::size_t, std::size_t>> stretches{{0, moments_.size()}};
    while (!stretches.empty()) {
      const auto [from, to] = stretches.back();
      const std::size_t begin = cover.first(from, to, true);
      const std::size_t end = begin < to ? cover.first(begin, to, false) : to;
      stretches.back().first = end;
      if (end >= to) stretches.pop_back();
      if (begin == to) continue;

      // The run lasts from moment `begin` to moment `end`. Its values are adjacent, because values
      // are sorted by the end of their push.
      const std::uint32_t first = first_row_from(moments_[begin]);
      const std::uint32_t last = end < moments_.size() ? first_row_from(moments_[end])
                                                       : static_cast<std::uint32_t>(values_.size());
      const std::int64_t run_begin = moments_[begin];
      for (;;) {
        const std::uint32_t row = early.find(first, last, latest_push - run_begin);
        if (row == nothing) break;
        early.set(row, -1);
        bottoms.set(row, pop_end(values_[row]));
      }

      const std::int64_t run_end = end < moments_.size() ? moments_[end] : moments_.back();
      const std::uint32_t bottom = bottoms.find(first, last, run_end);
      if (bottom == nothing) return remaining_rows(first, last);

      runs_.push_back({run_begin, static_cast<std::uint32_t>(run_end), values_[bottom].take});
      bottoms.set(bottom, -1);
      taken_[bottom] = true;
      cover.add(moment(values_[bottom].put_end), moment(values_[bottom].take_begin), -1);
      stretches.emplace_back(begin, end);
    }
    return {};
  }

  const std::vector<QueueValue>& values() const { return values_; }
  // Returns the runs for which contradiction() has found a bottom.
  const std::vector<StackRun>& runs() const { return runs_; }

 private:
  static constexpr std::int64_t latest_push = std::int64_t{1} << 32;

  // A value that is never popped counts as popped after all events.
  static std::int64_t pop_end(const QueueValue& value) {
    return value.take == nothing ? std::numeric_limits<std::int64_t>::max()
                                 : std::int64_t{value.take_end};
  }

  std::size_t moment(std::uint32_t event) const {
    return static_cast<std::size_t>(std::lower_bound(moments_.begin(), moments_.end(), event) -
                                    moments_.begin());
  }

  std::uint32_t first_row_from(std::uint32_t event) const {
    const auto row =
        std::partition_point(values_.begin(), values_.end(),
                             [&](const QueueValue& value) { return value.put_end < event; });
    return static_cast<std::uint32_t>(row - values_.begin());
  }

  std::vector<std::uint32_t> remaining_rows(std::uint32_t first, std::uint32_t last) const {
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = first; row < last; ++row) {
      if (!taken_[row]) rows.push_back(row);
    }
    return rows;
  }

  // The values that are certainly on the stack at some time, sorted by the end of their push.
  std::vector<QueueValue> values_;
  // The events at which a value starts or stops being certainly on the stack.
  std::vector<std::uint32_t> moments_;
  std::vector<bool> taken_;  // Whether each value has been removed as the bottom of a run.
  std::vector<StackRun> runs_;
};

// Makes the decision invalid unless the values, with their takes as given, fit a stack.
std::vector<StackRun> check_stack_rules(const QueueValues& found, std::span<const Item> items,
                                        Decision& decision) {
  check_empties(found, items, decision);
  if (!decision.valid) return {};

  StackOrder order(found.values);
  for (const std::uint32_t row : order.contradiction()) {
    decision.valid = false;
    suspect_value(order.values()[row], decision);
  }
  return order.runs();
}

bool fits_with_pops_in_order(QueueValues found, std::span<const Item> items,
                             std::span<const PopDeadline> deadlines) {
  std::vector<std::uint32_t> rows;
  for (const PopDeadline& deadline : deadlines) rows.push_back(deadline.row);
  assign_unknown_takes(rows, items, found);
  Decision decision;
  check_stack_rules(found, items, decision);
  return decision.valid;
}

}  // namespace

std::optional<Decision> Stack::decide(std::span<const QueueOperation> operations,
                                      std::span<const Item> items) const {
  Decision decision{.algorithm = "stack order"};
  const std::optional<QueueValues> found = collect_values(operations, items, decision);
  if (!found) return std::nullopt;
  if (!decision.valid) return decision;
  if (found->unknown_takes.empty()) {
    check_stack_rules(*found, items, decision);
    return decision;
  }

  std::vector<StackRun> runs = check_stack_rules(only_returned(*found), items, decision);
  if (!decision.valid) return decision;
  std::vector<PopDeadline> deadlines = pop_deadlines(*found, items, std::move(runs));
  sort_range(deadlines, {},
             [](const PopDeadline& one) { return std::pair(one.necessary, one.row); });
  check_pop_deadlines(*found, items, deadlines, decision);
  if (!decision.valid || fits_with_pops_in_order(*found, items, deadlines)) return decision;

  sort_range(deadlines, {},
             [](const PopDeadline& one) { return std::pair(one.sufficient, one.row); });
  return fits_with_pops_in_order(*found, items, deadlines) ? std::optional(decision) : std::nullopt;
}

}  // namespace faultline::linearizability
