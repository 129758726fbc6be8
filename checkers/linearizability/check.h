// check_model() checks operations for linearizability under any model.
//
// The history is split by object. For each object, the model may remove operations that cannot
// matter (`refine`), and may offer an algorithm that needs no search (`decide`). The rest is
// searched. The result reports the first invalid object, with a witness. An undecided object makes
// the result unknown only if no object is invalid.
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/linearizability/model.h"
#include "checkers/linearizability/overwritten.h"
#include "checkers/linearizability/result.h"
#include "checkers/linearizability/search.h"
#include "checkers/linearizability/transitions.h"
#include "checkers/linearizability/witness.h"

namespace faultline::linearizability {

/// The description of an operation, for use in sentences.
struct OperationText {
  const Options& options;

  template <Model M>
  std::string of(const M& model, const OperationOf<M>& operation) const {
    return to_text(checkers::Sentence(model.describe(operation.input,
                                                     operation.ok() ? &operation.output : nullptr)),
                   options.names);
  }
};

/// Sets the text of an invalid result, from its witness.
void explain(Result& result);

/// A witness with more operations would be too long to be useful.
inline constexpr std::size_t witness_operations_max = 100;

/// Trims an overlong witness to its latest operations.
void keep_latest(Result& result);

template <Model M>
class Checker {
 public:
  using Op = OperationOf<M>;

  Checker(const M& model, std::span<const Op> operations, const Options& options)
      : model_(model), operations_(operations), options_(options), budget_(options) {}

  Result run() && {
    result_.operations = operations_.size();
    for (const Op& operation : operations_) {
      if (!operation.ok()) ++result_.indefinite;
      if (operation.ok() && operation.completion_index <= operation.invoke_index) {
        return refuse("an operation ends before it begins");
      }
    }

    split();
    check_objects();
    result_.peak_bytes = budget_.peak_bytes();
    return std::move(result_);
  }

 private:
  using Outcome = checkers::Verdict::Outcome;

  struct Member {
    std::uint64_t group;
    std::uint32_t invoke;
    std::uint32_t index;
  };

  // Checks items by refining and then searching. Every check refines again, because a part of a
  // history can imply something different about an indefinite operation than the whole history
  // does.
  struct SearchChecker final : OrderChecker {
    SearchChecker(const Checker& checker, std::span<const Item> items)
        : owner(checker), transitions(checker.model_, checker.operations_, items) {}

    SearchOutcome check(std::span<const ShrinkItem> all, Budget& budget) override {
      std::vector<Item> plain;
      plain.reserve(all.size());
      for (const ShrinkItem& item : all) plain.push_back(item.item);
      return check(plain, budget);
    }

    SearchOutcome check(std::span<const Item> all, Budget& budget) {
      const std::vector<Item> items = owner.refined(all);
      bool decided = false;
      if constexpr (Decidable<M>) {
        if (owner.options_.fast_paths) {
          const std::optional<Decision> decision = owner.model_.decide(owner.operations_, items);
          if (!budget.spend(all.size(), 0)) return {.outcome = Outcome::unknown};
          if (decision && decision->valid) return {};
          decided = decision.has_value();
          // An order of so many operations would add nothing to the cause.
          if (decided && !decision->cause.empty() && items.size() > witness_operations_max)
            return {.outcome = Outcome::invalid};
        }
      }

      wanted.clear();
      for (const Item& item : items) wanted.push_back(transitions.operation(item));
      Budget for_the_explanation(owner.options_, steps_for_the_explanation);
      SearchOutcome result = search(wanted, transitions, decided ? for_the_explanation : budget);
      if (decided && result.outcome == Outcome::unknown) result = {.outcome = Outcome::invalid};
      if (items.size() < all.size()) number_as(all, items, result);
      return result;
    }

    // Converts the indices in `result` from `items` to `all`. `items` is a subset of `all`, in the
    // same order.
    static void number_as(std::span<const Item> all, std::span<const Item> items,
                          SearchOutcome& result) {
      std::vector<std::uint32_t> index;
      for (std::uint32_t i = 0; i < all.size(); ++i) {
        if (index.size() < items.size() && all[i].index == items[index.size()].index)
          index.push_back(i);
      }
      for (std::uint32_t& i : result.order) i = index[i];
      if (result.stuck != no_event) result.stuck = index[result.stuck];
    }

    // The step limit for explaining a violation that a fast path has already proved.
    static constexpr std::uint64_t steps_for_the_explanation = 20'000;

    const Checker& owner;
    Transitions<M> transitions;
    std::vector<SearchOperation> wanted{};
  };

  // A hard object must not prevent the other objects from being checked. Each object first gets a
  // share of the budget, and the remainder goes to the objects that need more.
  void check_objects() {
    std::vector<std::span<const Member>> hard;
    for (std::size_t begin = 0; begin < members_.size() && result_.outcome != Outcome::invalid;) {
      std::size_t end = begin;
      while (end < members_.size() && members_[end].group == members_[begin].group) ++end;
      const auto members = std::span(members_).subspan(begin, end - begin);
      budget_.begin(members.size() == members_.size() ? Budget::no_share
                                                      : members.size() * share_per_operation);
      ++result_.objects;
      if (!check_object(members)) hard.push_back(members);
      begin = end;
    }

    for (const auto members : hard) {
      if (result_.outcome == Outcome::invalid) return;
      budget_.begin(Budget::no_share);
      check_object(members);
    }
  }

  static constexpr std::uint64_t share_per_operation = 1000;

  Result refuse(std::string reason) {
    result_.outcome = Outcome::unknown;
    result_.reason = std::move(reason);
    return std::move(result_);
  }

  void split() {
    members_.resize(operations_.size());
    std::vector<std::uint64_t> groups;
    if constexpr (Grouped<M>) groups = model_.groups(operations_);
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      std::uint64_t group = 0;
      if constexpr (Grouped<M>) group = groups[i];
      if constexpr (Partitioned<M>) group = model_.partition(operations_[i].input);
      members_[i] = {group, operations_[i].invoke_index, i};
    }

    const auto in_order = [](const Member& a, const Member& b) {
      return std::tie(a.group, a.invoke, a.index) < std::tie(b.group, b.invoke, b.index);
    };
    if (!std::is_sorted(members_.begin(), members_.end(), in_order))
      std::sort(members_.begin(), members_.end(), in_order);
  }

  std::vector<Item> items_of(std::span<const Member> members) const {
    std::vector<Item> items;
    items.reserve(members.size());
    for (const Member& member : members) {
      const Op& operation = operations_[member.index];
      if constexpr (KnowsObservers<M>) {
        if (!operation.ok() && model_.observes(operation.input, nullptr)) continue;
      }
      items.push_back(
          {member.index, member.invoke, operation.ok() ? operation.completion_index : no_event});
    }
    return items;
  }

  std::vector<Item> refined(std::span<const Item> items) const {
    std::vector<Item> result(items.begin(), items.end());
    if constexpr (Refinable<M>) {
      if (options_.fast_paths) model_.refine(operations_, result);
    }
    return result;
  }

  // Returns false if the object's share of the budget was too small to decide it.
  bool check_object(std::span<const Member> members) {
    const std::vector<Item> items = items_of(members);
    if constexpr (Decidable<M>) {
      if (options_.fast_paths) {
        const std::vector<Item> plain = refined(items);
        if (const std::optional<Decision> decision = model_.decide(operations_, plain)) {
          if (result_.algorithm.empty()) result_.algorithm = decision->algorithm;
          if (!decision->valid) fail_fast(items, plain, *decision);
          return true;
        }
      }
    }
    return search_object(items);
  }

  bool search_object(std::span<const Item> items) {
    result_.algorithm = "search";
    SearchChecker checker(*this, items);
    SearchOutcome result = checker.check(items, budget_);
    result_.configurations += result.configurations;

    if (result.outcome == Outcome::invalid) {
      result_.linearization.clear();
      keep_order(items, result);
      result_.stuck = items[result.stuck].index;
      std::vector<ShrinkItem> suspects = shrink_items(items);
      cut_after_stuck(suspects, result);
      fail(std::move(suspects), std::move(result), checker);
      describe_failure();
    } else if (result.outcome == Outcome::unknown) {
      if (budget_.share_is_up()) return false;
      if (result_.outcome == Outcome::valid) give_up(items, result);
    } else if (result_.outcome == Outcome::valid) {
      keep_order(items, result);
    }
    return true;
  }

  void keep_order(std::span<const Item> items, const SearchOutcome& result) {
    for (const std::uint32_t i : result.order) result_.linearization.push_back(items[i].index);
  }

  void give_up(std::span<const Item> items, const SearchOutcome& result) {
    result_.outcome = Outcome::unknown;
    result_.reason = budget_.reason();
    result_.object = object_of(items);
    result_.stuck = items[result.stuck].index;
    result_.linearization.clear();
    keep_order(items, result);
  }

  // A fast path finds the operations that contradict each other, and the search then explains the
  // contradiction.
  void fail_fast(std::span<const Item> items, std::span<const Item> refined_items,
                 const Decision& decision) {
    std::vector<bool> suspected(operations_.size(), false);
    for (const std::uint32_t i : decision.suspects) suspected[refined_items[i].index] = true;
    std::vector<Item> few;
    std::copy_if(items.begin(), items.end(), std::back_inserter(few),
                 [&](const Item& item) { return suspected[item.index]; });

    SearchChecker checker(*this, items);
    Budget budget(options_, options_.witness_steps);
    SearchOutcome result = checker.check(few, budget);
    /// If the budget ran out before an explanation was found, the history is still invalid.
    if (result.outcome != Outcome::invalid) result = {.outcome = Outcome::invalid};

    result_.linearization.clear();
    if (result.stuck != no_event) result_.stuck = few[result.stuck].index;
    std::vector<ShrinkItem> suspects = shrink_items(few);
    if (!decision.needs_later_suspects) cut_after_stuck(suspects, result);
    fail(std::move(suspects), std::move(result), checker);
    if (decision.stuck != no_event) add_cause(refined_items[decision.stuck].index, decision.cause);
    describe_failure();
  }

  // The cause is left out if shrinking has led to another violation.
  void add_cause(std::uint32_t stuck, const checkers::Sentence& cause) {
    const auto named = std::ranges::find(result_.witness, stuck, &WitnessOperation::index);
    if (named == result_.witness.end()) return;
    if (!named->stuck && std::ranges::any_of(result_.witness, &WitnessOperation::stuck)) return;
    named->stuck = true;
    result_.stuck = stuck;
    result_.cause = to_text(cause, options_.names);
  }

  std::vector<ShrinkItem> shrink_items(std::span<const Item> items) const {
    std::vector<ShrinkItem> result;
    for (const Item& item : items) {
      ShrinkItem entry{.item = item};
      const Op& operation = operations_[item.index];
      if constexpr (KnowsObservers<M>)
        entry.observes =
            model_.observes(operation.input, operation.ok() ? &operation.output : nullptr);
      result.push_back(entry);
    }

    if constexpr (Settling<M>) {
      for (ShrinkItem& entry : result) {
        const Op& operation = operations_[entry.item.index];
        entry.settles = operation.ok() && model_.settles(operation);
        entry.always_possible = model_.always_possible(operation);
      }
    }
    if constexpr (Separable<M>) separate(result);
    return result;
  }

  /// Groups the items into independent components by the values that they touch. Gives up if a
  /// state-changing operation touches all values.
  void separate(std::vector<ShrinkItem>& items) const {
    std::vector<std::pair<std::int64_t, std::uint32_t>> touched;
    std::vector<std::int64_t> values;
    for (std::uint32_t i = 0; i < items.size(); ++i) {
      values.clear();
      const bool separable = model_.touched(operations_[items[i].item.index], values);
      if (!separable && !items[i].observes) {
        for (ShrinkItem& entry : items) entry.links = entry.settles = false;
        return;
      }
      items[i].links = !separable;
      for (const std::int64_t value : values) touched.emplace_back(value, i);
    }
    assign_components(items, std::move(touched));
  }

  void fail(std::vector<ShrinkItem> items, SearchOutcome result, OrderChecker& checker) {
    result_.outcome = Outcome::invalid;
    result_.reason.clear();
    Budget budget(options_, options_.witness_steps);
    const Shrunk shrunk = shrink(std::move(items), std::move(result), checker, budget);
    result_.minimal = shrunk.minimal;
    std::vector<Item> kept;
    for (const ShrinkItem& item : shrunk.items) {
      kept.push_back(item.item);
      result_.witness.push_back(witness_operation(item.item.index));
    }

    std::vector<std::uint32_t> order;
    for (const std::uint32_t i : shrunk.result.order) {
      result_.witness[i].placed = true;
      result_.witness[i].position = static_cast<std::uint32_t>(order.size());
      order.push_back(kept[i].index);
    }
    if (shrunk.result.stuck != no_event) {
      result_.witness[shrunk.result.stuck].stuck = true;
      explain_stale_read(order, kept[shrunk.result.stuck].index);
    }
    result_.object = object_of(kept);

    // An indefinite operation that cannot matter proves nothing.
    std::vector<bool> matters(operations_.size(), false);
    for (const Item& item : refined(kept)) matters[item.index] = true;
    std::erase_if(result_.witness, [&](const auto& one) { return !matters[one.index]; });
  }

  // The witness may have lost the write of the stale value. The order before shrinking has it.
  void explain_stale_read([[maybe_unused]] std::span<const std::uint32_t> order,
                          [[maybe_unused]] std::uint32_t reader) {
    if constexpr (NamesStaleValues<M>) {
      std::optional<Overwrite> found = find_overwrite(model_, operations_, order, reader);
      if (!found && result_.stuck == reader)
        found = find_overwrite(model_, operations_, result_.linearization, reader);
      if (!found) return;
      result_.overwritten = {to_text(found->value, options_.names),
                             witness_operation(found->writer)};
      if constexpr (Foreseeing<M>)
        result_.overwritten->is_append = !model_.resets(operations_[found->writer].input);
    }
  }

  void describe_failure() {
    explain(result_);
    keep_latest(result_);
  }

  WitnessOperation witness_operation(std::uint32_t index) const {
    const Op& operation = operations_[index];
    return {.index = index,
            .source = operation.source,
            .process = operation.process,
            .invoke_index = operation.invoke_index,
            .completion_index = operation.ok() ? operation.completion_index : no_event,
            .indefinite = !operation.ok(),
            .text = OperationText{options_}.of(model_, operation)};
  }

  /// Returns the object's name for reports, or an empty string if the history has a single unnamed
  /// object.
  std::string object_of(std::span<const Item> items) const {
    if constexpr (requires(const Op& operation) { operation.input.key; }) {
      if (items.empty()) return "";
      const auto key = operations_[items.front().index].input.key;
      const bool only_one = key == 0 && members_.front().group == members_.back().group;
      const bool named = key < options_.names.keys.size() && !options_.names.keys[key].empty();
      return only_one && !named ? "" : options_.names.key(key);
    }
    return "";
  }

  const M& model_;
  const std::span<const Op> operations_;
  const Options& options_;
  Budget budget_;
  Result result_;
  std::vector<Member> members_;  // The members are sorted by object, then by invocation.
};

/// Whether `operations`, in any order, are linearizable under `model`.
template <Model M>
Result check_model(const M& model, std::span<const OperationOf<M>> operations,
                   const Options& options = {}) {
  return Checker<M>(model, operations, options).run();
}

}  // namespace faultline::linearizability
