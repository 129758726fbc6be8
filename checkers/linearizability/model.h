// The interface of a sequential model, for programs that supply their own. A model defines an
// object's state and what an operation does to it.
//
//   struct Counter {
//     using State = std::int64_t;
//     using Input = std::int64_t;                          // what to add
//     using Output = std::int64_t;                         // the sum afterwards
//     State initial() const { return 0; }
//     std::optional<State> apply(const State& sum, const Input& add, const Output* result) const {
//       if (result != nullptr && *result != sum + add) return std::nullopt;
//       return sum + add;
//     }
//     std::uint64_t hash(const State& sum) const { return static_cast<std::uint64_t>(sum); }
//     checkers::Sentence describe(const Input& add, const Output* result) const;  // or a text
//   };
//
// `apply` returns the next state, or nothing if the operation cannot have this output in this
// state. A null output means that the output is unknown, and the model then assumes the output that
// fits. The model must be deterministic: if `apply` reaches a state with an output, it must reach
// the same state with a null output.
// If objects start in different states, initial_of(input) returns the initial state of the object
// that the input addresses.
//
//
// Six more members are optional. Each makes the search faster, and exponentially so where many
// operations are indefinite:
//
// - partition(input) -> integer: Operations with different keys are on different objects, and each
//   object is checked separately. Alternatively, groups(operations) -> integers assigns all keys at
//   once, for models where a single operation does not determine its object.
// - observes(input, output) -> bool: Returns true if the operation never changes the state. The
//   search adds such an operation to the order as soon as it fits.
// - blind(input) -> bool: Returns true if the output says nothing about the state, as for a write.
// - hash_input(input) and hash_output(output), with == on both types: The search then distinguishes
//   equal operations only by their times.
// - only_in(input) -> optional<State>: Returns the only state that the operation can change.
// - idempotent(input) -> bool: Returns true if repeating such operations, in any order, reaches
// only
//   finitely many states. The search can then refute a history without counting them.
//
// Further optional members help with long histories:
//
// - resets(input) -> bool and out_of_reach(state, input, output) -> bool: These are for states that
//   only grow until an operation resets them. out_of_reach returns true if the observing operation
//   cannot have this output in any state that is reachable without a reset.
// - bytes(state) -> std::size_t: Returns a state's heap size, for the memory budget.
// - refine(operations, items): Removes the indefinite operations that cannot matter, and bounds the
//   indefinite operations that must have happened.
// - decide(operations, items): Decides without a search, if the history allows that.
// - touched(operation, values): Describes the dependencies between operations, to make witnesses
//   smaller.
// - settles(operation) and always_possible(operation): These identify the operations after which
//   the past does not matter, also to make witnesses smaller.
// - stale_value(state, read) -> Sentence: Names the value that `read` returned and `state` no
// longer
//   has, for the explanation. An empty sentence means that `read` returned no such value.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/linearizability/operation.h"
#include "checkers/sentence.h"

namespace faultline::linearizability {

/// An operation as the search sees it. It must take effect between `invoke` and `completion`. If
/// `completion` is no_event, it may take effect at any time after `invoke`, or never.
struct Item {
  std::uint32_t index = 0;  // An index into the operations.
  std::uint32_t invoke = 0;
  std::uint32_t completion = no_event;
  /// True if the operation never completed, but another operation proves that it took effect.
  /// `completion` is then taken from that other operation.
  bool bounded = false;
  /// If this is not no_event, the index of an operation whose effect no result can tell from this
  /// one's. Both are indefinite, and the search treats them as equal.
  std::uint32_t like = no_event;
  /// After this event, no result can tell the indefinite operation from the others whose event has
  /// passed. Requires: no other indefinite operation has the same input.
  std::uint32_t distinct_until = no_event;

  bool optional() const { return completion == no_event; }
};

template <class M>
using OperationOf = Operation<typename M::Input, typename M::Output>;

template <class M>
concept Model = std::equality_comparable<typename M::State> &&
                requires(const M& model, const typename M::State& state,
                         const typename M::Input& input, const typename M::Output* output) {
                  { model.initial() } -> std::convertible_to<typename M::State>;
                  {
                    model.apply(state, input, output)
                  } -> std::same_as<std::optional<typename M::State>>;
                  { model.hash(state) } -> std::convertible_to<std::uint64_t>;
                  { model.describe(input, output) } -> std::convertible_to<checkers::Sentence>;
                };

/// Returns the initial state of the object that `items` operate on.
template <Model M>
typename M::State initial_state(const M& model, std::span<const OperationOf<M>> operations,
                                std::span<const Item> items) {
  if constexpr (requires { model.initial_of(operations.front().input); }) {
    if (!items.empty()) return model.initial_of(operations[items.front().index].input);
  }
  return model.initial();
}

template <class M>
concept Partitioned = requires(const M& model, const typename M::Input& input) {
  { model.partition(input) } -> std::convertible_to<std::uint64_t>;
};

template <class M>
concept Grouped = requires(const M& model, std::span<const OperationOf<M>> operations) {
  { model.groups(operations) } -> std::convertible_to<std::vector<std::uint64_t>>;
};

template <class M>
concept KnowsObservers =
    requires(const M& model, const typename M::Input& input, const typename M::Output* output) {
      { model.observes(input, output) } -> std::same_as<bool>;
    };

template <class M>
concept KnowsBlind = requires(const M& model, const typename M::Input& input) {
  { model.blind(input) } -> std::same_as<bool>;
};

template <class M>
concept Hashable =
    std::equality_comparable<typename M::Input> && std::equality_comparable<typename M::Output> &&
    requires(const M& model, const typename M::Input& input, const typename M::Output& output) {
      { model.hash_input(input) } -> std::convertible_to<std::uint64_t>;
      { model.hash_output(output) } -> std::convertible_to<std::uint64_t>;
    };

template <class M>
concept Foreseeing = requires(const M& model, const typename M::State& state,
                              const typename M::Input& input, const typename M::Output& output) {
  { model.resets(input) } -> std::same_as<bool>;
  { model.out_of_reach(state, input, output) } -> std::same_as<bool>;
};

template <class M>
concept Guarded = requires(const M& model, const typename M::Input& input) {
  { model.only_in(input) } -> std::same_as<std::optional<typename M::State>>;
};

template <class M>
concept KnowsIdempotent = requires(const M& model, const typename M::Input& input) {
  { model.idempotent(input) } -> std::same_as<bool>;
};

template <class M>
concept NamesStaleValues =
    Model<M> && KnowsObservers<M> &&
    requires(const M& model, const typename M::State& state, const OperationOf<M>& read) {
      { model.stale_value(state, read) } -> std::same_as<checkers::Sentence>;
    };

/// The result of an algorithm that needs no search.
struct Decision {
  std::string_view algorithm;
  bool valid = true;
  /// If `valid` is false, the indices of a subset of items that is invalid on its own.
  std::vector<std::uint32_t> suspects{};
  /// The suspect that fits nowhere, and why, if the algorithm can tell.
  std::uint32_t stuck = no_event;
  checkers::Sentence cause{};
  /// True if the suspects that began after the violation are part of its proof. A later take of a
  /// value shows that no indefinite take had removed it.
  bool needs_later_suspects = false;
};

template <class M>
concept Decidable = requires(const M& model, std::span<const OperationOf<M>> operations,
                             std::span<const Item> items) {
  { model.decide(operations, items) } -> std::same_as<std::optional<Decision>>;
};

/// A model whose operations can be split into independent groups. `touched` lists the values that
/// an operation involves. A valid history must stay valid after removing all operations on some
/// values, along with the operations linked to them. `touched` returns false if the operation
/// involves every value. Such an operation is linked to all values if it is read-only. Otherwise it
/// prevents any splitting.
template <class M>
concept Separable =
    requires(const M& model, const OperationOf<M>& operation, std::vector<std::int64_t>& values) {
      { model.touched(operation, values) } -> std::same_as<bool>;
    };

/// A model that can identify operations that make the earlier history irrelevant.
///
/// `always_possible` is true if the operation, with its output if known, is legal in every state.
/// `settles` is true for a completed operation if both of these conditions hold:
/// - The resulting state does not depend on the previous state. For a Separable model, only the
///   part of the state that the operation involves counts.
/// - The operation is legal in the initial state, and after any completed operations that are
///   always possible.
template <class M>
concept Settling = requires(const M& model, const OperationOf<M>& operation) {
  { model.settles(operation) } -> std::same_as<bool>;
  { model.always_possible(operation) } -> std::same_as<bool>;
};

template <class M>
concept Weighed = requires(const M& model, const typename M::State& state) {
  { model.bytes(state) } -> std::convertible_to<std::size_t>;
};

template <class M>
concept Refinable = requires(const M& model, std::span<const OperationOf<M>> operations,
                             std::vector<Item>& items) { model.refine(operations, items); };

}  // namespace faultline::linearizability
