#include "checkers/linearizability/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <queue>
#include <tuple>
#include <utility>

#include "base/random.h"
#include "checkers/flat_index.h"
#include "checkers/linearizability/indefinite_pool.h"

namespace faultline::linearizability {

using checkers::FlatIndex;
using checkers::no_row;

void Budget::begin(std::uint64_t share) {
  share_is_up_ = false;
  share_end_ = share > no_share - spent_ ? no_share : spent_ + share;
  if (!over_) reason_.clear();
}

bool Budget::spend(std::uint64_t steps, std::size_t bytes_in_use) {
  spent_ += steps;
  peak_bytes_ = std::max(peak_bytes_, bytes_in_use);
  if (!reason_.empty()) return false;
  if (bytes_in_use > options_.memory_bytes) {
    reason_ = fmt::format("the search needs more than the {} MB of memory allowed",
                          options_.memory_bytes >> 20);
  } else if (spent_ > steps_) {
    reason_ = fmt::format("the search needs more than the {} steps allowed", steps_);
    over_ = true;
  } else if (spent_ > share_end_) {
    reason_ = "the search has used up its share of the steps";
    share_is_up_ = true;
  } else if (options_.keep_going && spent_ - asked_at_ >= steps_between_questions) {
    asked_at_ = spent_;
    over_ = !options_.keep_going();
    if (over_) reason_ = "the time allowed ran out";
  }
  return reason_.empty();
}

namespace {

// The indefinite operations that a configuration has used, as lists that share their tails.
class UsedLists {
 public:
  explicit UsedLists(std::size_t operations) : marks_(operations, 0), nodes_{{no_row, 0, 0}} {}

  std::uint32_t with(std::uint32_t list, std::uint32_t operation) {
    nodes_.push_back({operation, list, nodes_[list].length + 1});
    return static_cast<std::uint32_t>(nodes_.size() - 1);
  }

  // Returns whether `b` contains all elements of `a`. The shared tail is skipped, so the cost
  // depends only on how much the lists differ.
  bool contains(std::uint32_t b, std::uint32_t a) {
    if (a == b) return true;
    if (nodes_[a].length > nodes_[b].length) return false;

    ++mark_;
    missing_.clear();
    for (; a != b; ++walked_) {
      if (nodes_[b].length >= nodes_[a].length) {
        marks_[nodes_[b].operation] = mark_;
        b = nodes_[b].parent;
      } else {
        missing_.push_back(nodes_[a].operation);
        a = nodes_[a].parent;
      }
    }
    return std::all_of(missing_.begin(), missing_.end(),
                       [&](std::uint32_t operation) { return marks_[operation] == mark_; });
  }

  // Returns the work of contains() since the last call. Short walks cost nothing.
  std::uint64_t take_steps() { return std::exchange(walked_, 0) / nodes_per_step; }

  std::size_t bytes() const { return nodes_.capacity() * sizeof(Node); }

 private:
  struct Node {
    std::uint32_t operation;
    std::uint32_t parent;
    std::uint32_t length;
  };

  static constexpr std::uint64_t nodes_per_step = 32;

  std::uint64_t walked_ = 0;
  std::vector<std::uint64_t> marks_;
  std::uint64_t mark_ = 0;
  std::vector<std::uint32_t> missing_;
  std::vector<Node> nodes_;
};

// The configurations that the search has explored.
class Visited {
 public:
  explicit Visited(std::size_t words) : words_(words) {}

  // Records a configuration. Returns false if it was already explored with the same indefinite
  // operations used, or a subset of them.
  bool insert(std::uint32_t level, std::uint32_t state, std::span<const std::uint64_t> placed,
              std::uint32_t used, UsedLists& lists) {
    std::uint64_t hash =
        mix64((std::uint64_t{level} << 32 | state) ^ 0x9e3779b97f4a7c15u, 0xd6e8feb86659fd93u);
    for (const std::uint64_t word : placed) hash = mix64(hash ^ word, 0xa0761d6478bd642fu);
    const auto same = [&](std::uint32_t row) {
      return entries_[row].level == level && entries_[row].state == state &&
             std::equal(placed.begin(), placed.end(),
                        placed_.begin() + static_cast<std::ptrdiff_t>(row * words_));
    };

    const std::uint32_t first = index_.find(hash, same);
    for (std::uint32_t row = first; row != no_row; row = entries_[row].next) {
      ++comparisons_;
      if (lists.contains(used, entries_[row].used)) return false;
      if (lists.contains(entries_[row].used, used)) {
        entries_[row].used = used;
        return true;
      }
    }

    const auto row = static_cast<std::uint32_t>(entries_.size());
    entries_.push_back({hash, level, state, used, no_row});
    placed_.insert(placed_.end(), placed.begin(), placed.end());
    if (first == no_row) {
      index_.insert(hash, row, [&](std::uint32_t other) { return entries_[other].hash; });
    } else {
      entries_[row].next = entries_[first].next;
      entries_[first].next = row;
    }
    return true;
  }

  // Returns the work of the lookups since the last call. Many indefinite operations make the lists
  // of entries long, and the lookups then take most of the time. A short list costs nothing.
  std::uint64_t take_steps() { return std::exchange(comparisons_, 0) / comparisons_per_step; }

  std::size_t size() const { return entries_.size(); }
  std::size_t bytes() const {
    return entries_.capacity() * sizeof(Entry) + placed_.capacity() * sizeof(std::uint64_t) +
           index_.bytes();
  }

 private:
  struct Entry {
    std::uint64_t hash;
    std::uint32_t level;
    std::uint32_t state;
    std::uint32_t used;
    std::uint32_t next;  // The next entry that differs only in `used`.
  };

  static constexpr std::uint64_t comparisons_per_step = 4;

  std::size_t words_;
  std::uint64_t comparisons_ = 0;
  std::vector<Entry> entries_;
  std::vector<std::uint64_t> placed_;  // Each entry has `words_` words in this array.
  FlatIndex index_;
};

// How often a search may use an idempotent indefinite operation.
enum class Uses : std::uint8_t { once, unlimited };

class Search {
 public:
  Search(std::span<const SearchOperation> operations, Stepper& stepper, Budget& budget, Uses uses)
      : operations_(operations),
        count_(static_cast<std::uint32_t>(operations.size())),
        stepper_(stepper),
        budget_(budget),
        uses_(uses),
        pool_(operations),
        placed_(operations.size(), false),
        predecessor_(operations.size(), no_row),
        slot_(operations.size(), 0),
        used_lists_(operations.size()),
        visited_(0) {
    link();
    order_completions();
    find_predecessors();
    assign_slots();
    visited_ = Visited(slots_.size());
  }

  // Continues for about `steps` steps, and returns nothing if the search has not ended by then.
  // `other_bytes` is the memory of another search that counts towards the same limit.
  std::optional<SearchOutcome> run(std::uint64_t steps, std::size_t other_bytes) {
    const std::optional<Outcome> outcome = explore(steps, other_bytes);
    if (!outcome) return std::nullopt;
    SearchOutcome result{.outcome = *outcome};
    if (result.outcome != checkers::Verdict::Outcome::valid) {
      result.stuck = completions_[best_reach_];
      result.order = order_of(best_trail_);
    } else {
      result.order = order_of(trail_);
    }
    result.configurations = visited_.size();
    return result;
  }

  std::size_t bytes() const {
    return visited_.bytes() + used_lists_.bytes() + frames_.capacity() * sizeof(Frame) +
           std::size_t{count_} * bytes_per_operation;
  }

 private:
  using Outcome = checkers::Verdict::Outcome;

  // The lists of operations that must happen and are not ordered yet, each sorted by invocation.
  // The list heads are stored after the operations.
  enum List : std::uint32_t { changing, observing, list_count };
  // The candidates that a frame tries next: first the operation that must complete, then other
  // operations that must happen, then the indefinite operations after which the first one fits,
  // then the remaining ones.
  enum class Phase : std::uint8_t { due, changing, enabling, indefinite, done };

  struct Frame {
    std::uint32_t trail = 0;  // The length of the trail at this frame.
    std::uint32_t level = 0;
    std::uint32_t state = 0;
    std::uint32_t used = 0;
    std::uint32_t cursor = 0;  // The operation or the group of the pool that was tried last.
    Phase phase = Phase::due;
  };

  // A trail entry with this flag records that an operation's completion was passed, not that the
  // operation was ordered.
  static constexpr std::uint32_t retired = std::uint32_t{1} << 31;
  // This trail entry records a call of IndefinitePool::merge_next().
  static constexpr std::uint32_t merged = no_row;

  std::uint32_t head(List list) const { return count_ + list; }

  // Returns whether placing the optional operation `i` uses it up.
  bool is_consumed(std::uint32_t i) const {
    return uses_ == Uses::once || !operations_[i].idempotent;
  }

  // Builds the two circular, doubly linked lists of unordered operations.
  void link() {
    next_.assign(count_ + list_count, 0);
    previous_.assign(count_ + list_count, 0);
    std::uint32_t last[list_count] = {head(changing), head(observing)};
    for (std::uint32_t i = 0; i < count_; ++i) {
      if (operations_[i].optional()) continue;
      std::uint32_t& tail = last[operations_[i].observes ? observing : changing];
      next_[tail] = i;
      previous_[i] = tail;
      tail = i;
    }

    for (const List list : {changing, observing}) {
      next_[last[list]] = head(list);
      previous_[head(list)] = last[list];
    }
  }

  void order_completions() {
    for (std::uint32_t i = 0; i < count_; ++i) {
      if (!operations_[i].optional()) completions_.push_back(i);
    }
    std::sort(completions_.begin(), completions_.end(), [&](std::uint32_t a, std::uint32_t b) {
      // If two operations share a completion, the operation that really ended there should be
      // reported as stuck.
      return std::tuple(operations_[a].completion, operations_[a].bounded, a) <
             std::tuple(operations_[b].completion, operations_[b].bounded, b);
    });
  }

  // Finds the predecessor of each operation that must happen, which is the operation of the same
  // kind that completes before it.
  void find_predecessors() {
    std::uint32_t kinds = 0;
    for (const SearchOperation& operation : operations_)
      kinds = std::max(kinds, operation.kind + 1);

    std::vector<std::uint32_t> last(kinds, no_row);
    for (const std::uint32_t i : completions_)
      predecessor_[i] = std::exchange(last[operations_[i].kind], i);
  }

  // Assigns each operation a bit from its invocation until its completion. Freed bits are reused.
  void assign_slots() {
    std::priority_queue<std::uint32_t, std::vector<std::uint32_t>, std::greater<>> free;
    std::uint32_t slots = 0;
    std::size_t completed = 0;
    for (std::uint32_t i = 0; i < count_; ++i) {
      if (operations_[i].optional()) continue;
      for (; operations_[completions_[completed]].completion < operations_[i].invoke; ++completed) {
        free.push(slot_[completions_[completed]]);
      }
      if (free.empty()) free.push(slots++);
      slot_[i] = free.top();
      free.pop();
    }
    slots_.assign((slots + 63) / 64, 0);
  }

  std::uint64_t bit(std::uint32_t i) const { return std::uint64_t{1} << (slot_[i] % 64); }

  // Appends operation `i` to the order, and records this on the trail so that undo_to() can revert
  // it.
  void place(std::uint32_t i) {
    trail_.push_back(i);
    if (operations_[i].optional()) {
      if (is_consumed(i)) pool_.take(i);
      return;
    }
    placed_[i] = true;
    next_[previous_[i]] = next_[i];
    previous_[next_[i]] = previous_[i];
    slots_[slot_[i] / 64] |= bit(i);
  }

  void undo_to(std::size_t length) {
    while (trail_.size() > length) {
      const std::uint32_t entry = trail_.back();
      trail_.pop_back();
      if (entry == merged) {
        pool_.unmerge();
        continue;
      }
      const std::uint32_t i = entry & ~retired;
      if ((entry & retired) != 0) {
        slots_[slot_[i] / 64] |= bit(i);
        continue;
      }
      if (operations_[i].optional()) {
        if (is_consumed(i)) pool_.give_back(i);
        continue;
      }
      placed_[i] = false;
      next_[previous_[i]] = i;
      previous_[next_[i]] = i;
      slots_[slot_[i] / 64] &= ~bit(i);
    }
    shared_ = std::min(shared_, trail_.size());
  }

  // Returns the completion event of `level`. Only operations invoked before that event can be
  // ordered at this level.
  std::uint32_t horizon(std::uint32_t level) const {
    return operations_[completions_[level]].completion;
  }

  // Passes all completions that can be passed without a choice.
  void advance(Frame& frame) {
    while (frame.level < completions_.size()) {
      const std::uint32_t end = horizon(frame.level);
      for (std::uint32_t i = next_[head(observing)]; i < count_ && operations_[i].invoke < end;) {
        const std::uint32_t following = next_[i];
        if (stepper_.step(frame.state, operations_[i].kind) == frame.state) place(i);
        i = following;
      }

      const std::uint32_t due = completions_[frame.level];
      if (!placed_[due]) break;
      slots_[slot_[due] / 64] &= ~bit(due);
      trail_.push_back(due | retired);
      while (pool_.merge_next(end)) trail_.push_back(merged);
      ++frame.level;
    }
    frame.trail = static_cast<std::uint32_t>(trail_.size());
  }

  // Returns whether an equal operation that completes earlier could be ordered instead.
  bool has_earlier_predecessor(std::uint32_t i, const Frame& frame) const {
    const std::uint32_t end = horizon(frame.level);
    for (std::uint32_t predecessor = predecessor_[i];
         predecessor != no_row && operations_[predecessor].completion >= end;
         predecessor = predecessor_[predecessor]) {
      if (!placed_[predecessor] && operations_[predecessor].invoke < end) return true;
    }
    return false;
  }

  // Returns whether an operation that must happen anyway has the same effect as this indefinite
  // operation.
  bool has_definite_equivalent(std::uint32_t i, std::uint32_t to, const Frame& frame) const {
    const std::uint32_t end = horizon(frame.level);
    for (std::uint32_t other = next_[head(changing)];
         other < count_ && operations_[other].invoke < end; other = next_[other]) {
      if (operations_[other].input == operations_[i].input &&
          stepper_.step(frame.state, operations_[other].kind) == to)
        return true;
    }
    return false;
  }

  struct Move {
    std::uint32_t operation = no_row;
    std::uint32_t state = no_state;
  };

  // Returns the next operation that `frame` must try. Requires: the trail is as the frame left it.
  Move next_move(Frame& frame) {
    const std::uint32_t due = completions_[frame.level];
    if (frame.phase == Phase::due) {
      frame.phase = Phase::changing;
      frame.cursor = head(changing);
      // An observing operation would already be in the order if it fitted.
      if (!operations_[due].observes) {
        const std::uint32_t to = stepper_.step(frame.state, operations_[due].kind);
        if (to != no_state) return {due, to};
      }
    }

    if (frame.phase == Phase::changing) {
      while (step_cursor(frame)) {
        const std::uint32_t i = frame.cursor;
        if (i == due) continue;
        const std::uint32_t to = stepper_.step(frame.state, operations_[i].kind);
        if (to != no_state && !has_earlier_predecessor(i, frame)) return {i, to};
      }
      frame.phase = Phase::enabling;
      frame.cursor = no_row;
    }

    while (frame.phase != Phase::done) {
      frame.cursor = pool_.next(frame.cursor, frame.state, horizon(frame.level));
      if (frame.cursor == no_row) {
        frame.phase = frame.phase == Phase::enabling ? Phase::indefinite : Phase::done;
        continue;
      }
      ++steps_;
      const std::uint32_t i = pool_.earliest(frame.cursor);
      const std::uint32_t to = stepper_.step(frame.state, operations_[i].kind);
      if (to == no_state || to == frame.state) continue;
      const bool enables = stepper_.step(to, operations_[due].kind) != no_state;
      if (enables != (frame.phase == Phase::enabling)) continue;
      if (!has_definite_equivalent(i, to, frame)) return {i, to};
    }
    return {};
  }

  // Moves the cursor to the next operation in its list. Returns false if no further operation was
  // invoked early enough.
  bool step_cursor(Frame& frame) {
    const std::uint32_t i = next_[frame.cursor];
    ++steps_;
    if (i >= count_ || operations_[i].invoke >= horizon(frame.level)) return false;
    frame.cursor = i;
    return true;
  }

  std::optional<Outcome> explore(std::uint64_t steps_max, std::size_t other_bytes) {
    if (frames_.empty()) {
      Frame start;
      advance(start);
      if (start.level == completions_.size()) return Outcome::valid;
      frames_.push_back(start);
    }

    for (std::uint64_t spent = 0; !frames_.empty();) {
      if (spent >= steps_max) return std::nullopt;
      const std::uint64_t steps =
          std::exchange(steps_, 0) + visited_.take_steps() + used_lists_.take_steps() + 1;
      spent += steps;
      if (!budget_.spend(steps, bytes() + stepper_.bytes() + other_bytes)) {
        keep_longest(frames_.back().level);
        return Outcome::unknown;
      }

      Frame& frame = frames_.back();
      const Move move = next_move(frame);
      if (move.operation == no_row) {
        keep_longest(frame.level);
        frames_.pop_back();
        if (!frames_.empty()) undo_to(frames_.back().trail);
        continue;
      }

      if (Frame reached = follow(frame, move); reached.level == completions_.size()) {
        return Outcome::valid;
      } else if (hopeless(reached)) {
        undo_to(frame.trail);
      } else if (visited_.insert(reached.level, reached.state, slots_, reached.used, used_lists_)) {
        frames_.push_back(reached);
      } else {
        undo_to(frame.trail);
      }
    }
    return Outcome::invalid;
  }

  Frame follow(const Frame& frame, const Move& move) {
    Frame reached{.level = frame.level, .state = move.state, .used = frame.used};
    place(move.operation);
    if (operations_[move.operation].optional() && is_consumed(move.operation))
      reached.used = used_lists_.with(frame.used, move.operation);
    advance(reached);
    return reached;
  }

  static std::vector<std::uint32_t> order_of(std::span<const std::uint32_t> trail) {
    std::vector<std::uint32_t> order;
    for (const std::uint32_t entry : trail) {
      if ((entry & retired) == 0) order.push_back(entry);
    }
    return order;
  }

  // Saves the current order if it is the longest so far. Called when the search abandons that order
  // because no continuation can pass the completion `reach`. Only the changes since the last save
  // are copied.
  void keep_longest(std::uint32_t reach) {
    if (has_best_ && reach <= best_reach_) return;
    has_best_ = true;
    best_reach_ = reach;
    best_trail_.resize(shared_);
    best_trail_.insert(best_trail_.end(), trail_.begin() + static_cast<std::ptrdiff_t>(shared_),
                       trail_.end());
    shared_ = best_trail_.size();
  }

  // Returns whether some observing operation fits no continuation of the current order.
  bool hopeless(const Frame& frame) {
    if (!stepper_.foresees()) return false;
    const std::uint32_t end = horizon(frame.level);
    std::uint32_t ahead = 0;
    for (std::uint32_t i = next_[head(observing)]; i < count_; i = next_[i]) {
      if (operations_[i].invoke > end && ++ahead > observers_ahead) break;
      ++steps_;
      if (!stepper_.out_of_reach(frame.state, operations_[i].kind) || can_be_reset_for(i, frame))
        continue;

      const auto at = std::lower_bound(
          completions_.begin(), completions_.end(), i, [&](std::uint32_t a, std::uint32_t b) {
            return operations_[a].completion < operations_[b].completion;
          });
      keep_longest(static_cast<std::uint32_t>(at - completions_.begin()));
      return true;
    }
    return false;
  }

  // Returns whether an unordered operation could reset the state in time to make the result of
  // `observer` possible again.
  bool can_be_reset_for(std::uint32_t observer, const Frame& frame) {
    const auto resets_for_it = [&](std::uint32_t i) {
      ++steps_;
      if (!operations_[i].resets) return false;
      const std::uint32_t to = stepper_.step(frame.state, operations_[i].kind);
      return to != no_state && !stepper_.out_of_reach(to, operations_[observer].kind);
    };

    const std::uint32_t end = operations_[observer].completion;
    for (std::uint32_t i = next_[head(changing)]; i < count_ && operations_[i].invoke < end;
         i = next_[i]) {
      if (resets_for_it(i)) return true;
    }
    for (std::uint32_t group = pool_.next(no_row, frame.state, end); group != no_row;
         group = pool_.next(group, frame.state, end)) {
      if (resets_for_it(pool_.earliest(group))) return true;
    }
    return false;
  }

  // hopeless() looks ahead at this many observers that are not invoked yet.
  static constexpr std::uint32_t observers_ahead = 2;
  // This estimate covers the arrays below and the trails.
  static constexpr std::size_t bytes_per_operation = 64;

  const std::span<const SearchOperation> operations_;
  const std::uint32_t count_;
  Stepper& stepper_;
  Budget& budget_;
  const Uses uses_;
  IndefinitePool pool_;
  // The operations that must happen, in order of completion. A level is an index into this list.
  std::vector<std::uint32_t> completions_;
  std::vector<std::uint32_t> next_;
  std::vector<std::uint32_t> previous_;
  std::vector<bool> placed_;
  std::vector<std::uint32_t> predecessor_;
  std::vector<std::uint32_t> slot_;
  // A bit set of the ordered operations whose completion has not been passed yet.
  std::vector<std::uint64_t> slots_;
  std::vector<std::uint32_t> trail_;
  std::vector<Frame> frames_;
  UsedLists used_lists_;
  Visited visited_;
  std::uint64_t steps_ = 0;
  std::vector<std::uint32_t> best_trail_;
  std::uint32_t best_reach_ = 0;
  bool has_best_ = false;
  std::size_t shared_ = 0;  // The length of the common prefix of trail_ and best_trail_.
};

}  // namespace

SearchOutcome search(std::span<const SearchOperation> operations, Stepper& stepper,
                     Budget& budget) {
  // Most histories are decided within the first turn.
  const std::uint64_t turn = 16 * operations.size() + 4096;
  Search exact(operations, stepper, budget, Uses::once);
  std::optional<SearchOutcome> result = exact.run(turn, 0);

  const auto may_repeat = [](const SearchOperation& one) {
    return one.optional() && one.idempotent;
  };
  if (!result && std::ranges::any_of(operations, may_repeat)) {
    Search with_repeats(operations, stepper, budget, Uses::unlimited);
    while (!result) {
      const std::optional<SearchOutcome> relaxed = with_repeats.run(4 * turn, exact.bytes());
      if (relaxed && relaxed->outcome == checkers::Verdict::Outcome::invalid) return *relaxed;
      if (relaxed) break;
      result = exact.run(turn, with_repeats.bytes());
    }
  }
  return result ? *std::move(result) : *exact.run(Budget::no_share, 0);
}

SearchOutcome search_with_repeats(std::span<const SearchOperation> operations, Stepper& stepper,
                                  Budget& budget) {
  return *Search(operations, stepper, budget, Uses::unlimited).run(Budget::no_share, 0);
}

}  // namespace faultline::linearizability
