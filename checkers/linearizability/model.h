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
// Four more members are optional. Each makes the search faster, and exponentially so where many
// operations are indefinite:
//
//   partition(input) -> integer      operations with different keys are on different objects, checked each for itself;
//   groups(operations) -> integers   or the same for all operations at once, where it takes more than one to know
//   observes(input, output) -> bool  true: the operation leaves every state as it is. The search places it as soon as it fits
//   blind(input) -> bool             true: the output says nothing about the state, as that of a write
//   hash_input(input), hash_output(output), with == on both: operations that are alike are told apart by their times alone
//
// and some more help with long histories:
//
//   resets(input) -> bool, out_of_reach(state, input, output) -> bool
//                                    for states that only grow, but for operations that reset them: true if no operations but
//                                    resets lead from the state to one in which this observing operation has this output
//   bytes(state) -> std::size_t      what a state occupies on the heap, for the memory budget
//   refine(operations, items)        takes away indefinite operations that cannot matter, and bounds those that must have
//                                    happened
//   decide(operations, items)        answers without a search, where the history allows it
//   touched(operation, values)       says what depends on what, to make witnesses smaller
//   settles(operation), always_possible(operation)
//                                    say behind what the past does not matter, to the same end
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/linearizability/operation.h"

namespace faultline::linearizability {

/// An operation as the search sees it: it must take effect after `invoke`, and before `completion`, or at any time or never if
/// that is no_event.
struct Item {
  std::uint32_t index = 0;  // into the operations
  std::uint32_t invoke = 0;
  std::uint32_t completion = no_event;
  /// True if the operation never completed, and `completion` belongs to another operation that
  /// shows that this one had happened.
  bool bounded = false;

  bool optional() const { return completion == no_event; }
};

template <class M>
using OperationOf = Operation<typename M::Input, typename M::Output>;

template <class M>
concept Model =
    std::equality_comparable<typename M::State> &&
    requires(const M& model, const typename M::State& state, const typename M::Input& input, const typename M::Output* output) {
      { model.initial() } -> std::convertible_to<typename M::State>;
      { model.apply(state, input, output) } -> std::same_as<std::optional<typename M::State>>;
      { model.hash(state) } -> std::convertible_to<std::uint64_t>;
      { model.describe(input, output) } -> std::convertible_to<checkers::Sentence>;
    };

/// The state in which the object of `items` starts.
template <Model M>
typename M::State initial_state(const M& model, std::span<const OperationOf<M>> operations, std::span<const Item> items) {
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
concept KnowsObservers = requires(const M& model, const typename M::Input& input, const typename M::Output* output) {
  { model.observes(input, output) } -> std::same_as<bool>;
};

template <class M>
concept KnowsBlind = requires(const M& model, const typename M::Input& input) {
  { model.blind(input) } -> std::same_as<bool>;
};

template <class M>
concept Hashable = std::equality_comparable<typename M::Input> && std::equality_comparable<typename M::Output> &&
                   requires(const M& model, const typename M::Input& input, const typename M::Output& output) {
                     { model.hash_input(input) } -> std::convertible_to<std::uint64_t>;
                     { model.hash_output(output) } -> std::convertible_to<std::uint64_t>;
                   };

template <class M>
concept Foreseeing =
    requires(const M& model, const typename M::State& state, const typename M::Input& input, const typename M::Output& output) {
      { model.resets(input) } -> std::same_as<bool>;
      { model.out_of_reach(state, input, output) } -> std::same_as<bool>;
    };

/// What an algorithm without a search found.
struct Decision {
  std::string_view algorithm;
  bool valid = true;
  /// if invalid, the indices of items that are invalid by themselves
  std::vector<std::uint32_t> suspects{};
};

template <class M>
concept Decidable = requires(const M& model, std::span<const OperationOf<M>> operations, std::span<const Item> items) {
  { model.decide(operations, items) } -> std::same_as<std::optional<Decision>>;
};

/// A model that knows which operations depend only on each other. `touched` lists the values that
/// an operation involves. The model promises that a valid history stays valid when the operations
/// on some values, and everything linked to them, are removed. `touched` returns false if the
/// operation involves every value. If such an operation only observes, it is linked to all values.
/// If it changes something, the promise no longer holds.
template <class M>
concept Separable = requires(const M& model, const OperationOf<M>& operation, std::vector<std::int64_t>& values) {
  { model.touched(operation, values) } -> std::same_as<bool>;
};

/// A model that knows after which operations the past does not matter.
/// `settles` is true for a completed operation if two conditions hold. First, the part of the state
/// that the operation involves (the whole state, if the model is not Separable) is the same after
/// it, whatever the state was before. Second, the operation is possible at the very beginning, and
/// after any completed operations that are always possible.
/// `always_possible` is true if the operation can happen in every state, with its output if it has
/// one.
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
concept Refinable = requires(const M& model, std::span<const OperationOf<M>> operations, std::vector<Item>& items) {
  model.refine(operations, items);
};

}  // namespace faultline::linearizability
