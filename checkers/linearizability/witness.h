// Shrinks an invalid history to a small sub-history that is still invalid, and that proves the
// whole history invalid.
//
// Removing arbitrary operations is unsound: without a write, every read of its value looks invalid.
// So only these operations are removed:
// - Everything after the operation that cannot be ordered.
// - Operations that change nothing.
// - A whole *component*, which is a set of interdependent operations as defined by the model. For a
//   register, these are all operations on one value.
// - Everything before an operation that *settles* its component, which means that it makes the
//   earlier state irrelevant. Examples are a put for a text and a create for a tree.
//
// After each removal but the first kind, the search checks the rest again. It has a separate
// budget, because the witness only helps to explain the verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/model.h"
#include "checkers/linearizability/search.h"

namespace faultline::linearizability {

/// This value marks an operation that cannot be removed as part of a component.
inline constexpr std::uint32_t no_component = no_event;

struct ShrinkItem {
  Item item;
  bool observes = false;
  std::uint32_t component = no_component;
  bool links = false;            // Whether the operation observes all components.
  bool settles = false;          // See the concept Settling.
  bool always_possible = false;  // See the concept Settling.
};

/// Returns `items` without the operations that the settling operation `items[at]` makes irrelevant.
/// Within its component, this removes operations that ended before `items[at]` began, and observers
/// that began before it ended. Returns nothing if another operation may have changed the component
/// concurrently.
///
/// If `items` can be ordered, so can the result. Requires: `items[at]` settles.
std::optional<std::vector<ShrinkItem>> settled_at(std::span<const ShrinkItem> items,
                                                  std::size_t at);

/// Checks whether some operations can be ordered.
class OrderChecker {
 public:
  virtual ~OrderChecker() = default;
  /// Requires: `items` are sorted by invocation. The numbers in the result are indices into
  /// `items`.
  virtual SearchOutcome check(std::span<const ShrinkItem> items, Budget& budget) = 0;
};

struct Shrunk {
  std::vector<ShrinkItem> items;  // The items, sorted by invocation.
  SearchOutcome result;           // The search result for `items`, which is always invalid.
  /// Whether shrinking finished within the budget, which proves that nothing more can be removed.
  bool minimal = false;
};

/// Requires: `items` are sorted by invocation, and `result` is their search result and is invalid.
Shrunk shrink(std::vector<ShrinkItem> items, SearchOutcome result, OrderChecker& checker,
              Budget& budget);

/// Removes the operations that began after the stuck one had ended. They cannot affect it, so
/// `result` holds for the rest too. Requires: the same as shrink().
void cut_after_stuck(std::vector<ShrinkItem>& items, const SearchOutcome& result);

/// Puts operations in the same component if they share a value, directly or through other
/// operations. Each entry of `touched` pairs a value with an index into `items`. An item without an
/// entry is in no component.
void assign_components(std::span<ShrinkItem> items,
                       std::vector<std::pair<std::int64_t, std::uint32_t>> touched);

}  // namespace faultline::linearizability
