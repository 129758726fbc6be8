#include "checkers/linearizability/witness.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

namespace faultline::linearizability {
namespace {

using Outcome = checkers::Verdict::Outcome;

// A group of items that are removed or kept together.
struct Unit {
  std::vector<std::uint32_t> items;
  std::uint32_t last = 0;  // The latest invocation in the unit.
};

class Shrinker {
 public:
  Shrinker(std::vector<ShrinkItem> items, SearchOutcome result, OrderChecker& checker,
           Budget& budget)
      : checker_(checker), budget_(budget), best_{std::move(items), std::move(result), false} {}

  Shrunk run() && {
    isolate();
    unlink();
    // Without components, localise() removes only observers, which makes the search no shorter.
    const auto is_whole = [](const ShrinkItem& item) { return item.component == no_component; };
    if (std::ranges::all_of(best_.items, is_whole)) settle();
    localise();
    settle();
    sweep_all();

    const bool tied = !separable_;
    if (tied) unlink();
    if (settle() || (tied && separable_)) sweep_all();
    best_.minimal = within_budget_;
    return std::move(best_);
  }

 private:
  // Removes units in chunks, halving the chunk size until it reaches a single unit.
  void sweep_all() {
    for (std::size_t chunk = std::max<std::size_t>(units().size() / 2, 1);; chunk /= 2) {
      bool removed = true;
      while (removed && within_budget_) removed = sweep(chunk);
      if (chunk <= 1) break;
    }
  }

  // Tries to keep only the component of the stuck operation, which is cheap if that is small.
  void isolate() {
    if (best_.result.stuck == no_event) return;
    const std::uint32_t component = best_.items[best_.result.stuck].component;
    if (component == no_component) return;
    std::vector<ShrinkItem> kept;
    for (const ShrinkItem& item : best_.items) {
      if (item.component == component || (item.component == no_component && !item.links))
        kept.push_back(item);
    }
    if (kept.size() <= best_.items.size() / 2) try_instead(std::move(kept));
  }

  // Tries to remove the operations that observe all components and so tie them together. Components
  // can then be removed one by one.
  void unlink() {
    std::vector<ShrinkItem> kept;
    for (const ShrinkItem& item : best_.items) {
      if (!item.links) kept.push_back(item);
    }
    separable_ = kept.size() == best_.items.size() || try_instead(std::move(kept));
  }

  // In each component, tries to remove everything before the latest operation that makes the past
  // irrelevant. Returns whether anything was removed.
  bool settle() {
    std::set<std::uint32_t> settled;
    bool any = false;
    for (std::size_t at = best_.items.size(); at-- > 0 && within_budget_;) {
      if (at >= best_.items.size() || !best_.items[at].settles ||
          settled.contains(best_.items[at].component))
        continue;
      const std::uint32_t component = best_.items[at].component;
      std::optional<std::vector<ShrinkItem>> kept = settled_at(best_.items, at);
      if (!kept || kept->size() == best_.items.size() || !try_instead(std::move(*kept))) continue;
      settled.insert(component);
      any = true;
      at = best_.items.size();
    }
    return any;
  }

  // Returns the removable units, latest first.
  std::vector<Unit> units() const {
    std::vector<Unit> units;
    std::map<std::uint32_t, std::size_t> of_component;
    for (std::uint32_t i = 0; i < best_.items.size(); ++i) {
      const ShrinkItem& item = best_.items[i];
      if ((item.component == no_component || !separable_) && !item.observes) continue;
      std::size_t unit = units.size();
      // An observing operation may be removed on its own, whatever component it is in.
      if (!item.observes) unit = of_component.emplace(item.component, unit).first->second;
      if (unit == units.size()) units.emplace_back();
      units[unit].items.push_back(i);
      units[unit].last = item.item.invoke;
    }

    // The observers of a component are removed with it, because a read of a value that was never
    // written proves nothing.
    for (std::uint32_t i = 0; i < best_.items.size(); ++i) {
      const auto found = of_component.find(best_.items[i].component);
      if (!best_.items[i].observes || found == of_component.end()) continue;
      units[found->second].items.push_back(i);
      units[found->second].last = std::max(units[found->second].last, best_.items[i].item.invoke);
    }

    std::sort(units.begin(), units.end(), [](const Unit& a, const Unit& b) {
      return std::tuple(a.last, a.items.front()) > std::tuple(b.last, b.items.front());
    });
    return units;
  }

  std::vector<ShrinkItem> without(std::span<const Unit> units) const {
    std::vector<bool> gone(best_.items.size(), false);
    for (const Unit& unit : units) {
      for (const std::uint32_t i : unit.items) gone[i] = true;
    }
    std::vector<ShrinkItem> kept;
    for (std::size_t i = 0; i < best_.items.size(); ++i) {
      if (!gone[i]) kept.push_back(best_.items[i]);
    }
    return kept;
  }

  // Most of a long history is irrelevant. So this function tries to keep only the latest few units,
  // before units are removed one by one.
  void localise() {
    const std::vector<Unit> all = units();
    for (std::size_t kept = 2; kept < all.size() && within_budget_; kept *= 4) {
      if (try_instead(without(std::span(all).subspan(kept)))) return;
    }
  }

  // Tries to remove each run of `chunk` units, earliest first. Returns whether any run was removed.
  bool sweep(std::size_t chunk) {
    bool removed = false;
    std::vector<Unit> all = units();
    std::size_t end = all.size();
    while (end > 0 && within_budget_) {
      const std::size_t begin = end - std::min(end, chunk);
      const std::size_t before = best_.items.size();
      if (try_instead(without(std::span(all).subspan(begin, end - begin)))) {
        removed |= best_.items.size() < before;
        all = units();
        end = std::min(begin, all.size());
      } else {
        end = begin;
      }
    }
    return removed;
  }

  // Adopts `items` as the new witness if they are still invalid. Returns whether they were adopted.
  bool try_instead(std::vector<ShrinkItem> items) {
    SearchOutcome result = checker_.check(items, budget_);
    within_budget_ = budget_.reason().empty();
    if (result.outcome != Outcome::invalid) return false;
    best_.items = std::move(items);
    best_.result = std::move(result);
    return true;
  }

  OrderChecker& checker_;
  Budget& budget_;
  Shrunk best_;
  bool within_budget_ = true;
  bool separable_ = true;  // Whether components can be removed separately.
};

}  // namespace

std::optional<std::vector<ShrinkItem>> settled_at(std::span<const ShrinkItem> items,
                                                  std::size_t at) {
  const ShrinkItem& anchor = items[at];
  std::vector<ShrinkItem> kept;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const ShrinkItem& other = items[i];
    const bool concerned = i != at && (other.links || other.component == anchor.component);
    const bool later = other.item.invoke > anchor.item.completion;
    if (!concerned || later) {
      kept.push_back(other);
    } else if (!other.observes && other.item.completion > anchor.item.invoke) {
      if (!other.always_possible) return std::nullopt;
      kept.push_back(other);
    }
  }
  return kept;
}

Shrunk shrink(std::vector<ShrinkItem> items, SearchOutcome result, OrderChecker& checker,
              Budget& budget) {
  return Shrinker(std::move(items), std::move(result), checker, budget).run();
}

void cut_after_stuck(std::vector<ShrinkItem>& items, const SearchOutcome& result) {
  if (result.stuck == no_event) return;
  const std::uint32_t end = items[result.stuck].item.completion;
  std::erase_if(items, [&](const ShrinkItem& item) { return item.item.invoke >= end; });
}

void assign_components(std::span<ShrinkItem> items,
                       std::vector<std::pair<std::int64_t, std::uint32_t>> touched) {
  std::vector<std::uint32_t> parent(items.size());
  std::iota(parent.begin(), parent.end(), 0u);
  const auto root = [&](std::uint32_t i) {
    while (parent[i] != i) i = parent[i] = parent[parent[i]];
    return i;
  };

  std::sort(touched.begin(), touched.end());
  for (std::size_t i = 1; i < touched.size(); ++i) {
    if (touched[i].first == touched[i - 1].first)
      parent[root(touched[i].second)] = root(touched[i - 1].second);
  }
  for (const auto& [value, item] : touched) items[item].component = root(item);
}

}  // namespace faultline::linearizability
