// The reference for the checker. It follows the definition of linearizability, and tries every
// order of the operations and every subset of the indefinite operations.
//
// It has no cache and no pruning, and its only ordering rule is "completed before the other was
// invoked". So it can handle only a few operations.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "checkers/linearizability/model.h"

namespace faultline::linearizability {

template <Model M>
typename M::State start_of(const M& model, const typename M::Input& input) {
  if constexpr (requires { model.start.of(input.key); }) return model.start.of(input.key);
  return model.initial();
}

template <Model M>
class Oracle {
 public:
  Oracle(const M& model, std::span<const OperationOf<M>> operations)
      : model_(model), operations_(operations) {}

  /// Checks each object separately, because linearizability is a local property (Herlihy and Wing
  /// 1990).
  bool linearizable() const {
    if constexpr (!Partitioned<M>) return explore(0, model_.initial());
    std::uint32_t done = 0;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      if ((done >> i & 1) != 0) continue;
      const std::uint32_t others = ~object_of(i);
      if (!explore(others, start_of(model_, operations_[i].input))) return false;
      done |= ~others;
    }
    return true;
  }

 private:
  // Returns a bit set of the operations on the same object as `example`.
  std::uint32_t object_of(std::uint32_t example) const {
    std::uint32_t members = 0;
    if constexpr (Partitioned<M>) {
      for (std::uint32_t i = 0; i < operations_.size(); ++i) {
        if (model_.partition(operations_[i].input) == model_.partition(operations_[example].input))
          members |= 1u << i;
      }
    }
    return members;
  }

  bool explore(std::uint32_t placed, const typename M::State& state) const {
    std::uint32_t left = no_event;  // The earliest completion of the remaining ok operations.
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      if ((placed >> i & 1) == 0 && operations_[i].ok())
        left = std::min(left, operations_[i].completion_index);
    }
    if (left == no_event) return true;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const OperationOf<M>& operation = operations_[i];
      if ((placed >> i & 1) != 0 || operation.invoke_index > left) continue;
      const auto next =
          model_.apply(state, operation.input, operation.ok() ? &operation.output : nullptr);
      if (next && explore(placed | 1u << i, *next)) return true;
    }
    return false;
  }

  const M& model_;
  const std::span<const OperationOf<M>> operations_;
};

/// Returns whether the indices in `order` are a linearization of each object. The order must
/// respect real time, contain every operation that must happen, and agree with the model.
template <Model M>
bool explains(const M& model, std::span<const OperationOf<M>> operations,
              std::span<const std::uint32_t> order) {
  struct Object {
    std::uint32_t latest = 0;  // The latest invocation among the operations ordered so far.
    typename M::State state;
  };
  std::vector<std::uint64_t> groups(operations.size(), 0);
  if constexpr (Grouped<M>) groups = model.groups(operations);
  std::map<std::uint64_t, Object> objects;
  std::uint32_t placed = 0;
  for (const std::uint32_t i : order) {
    const OperationOf<M>& operation = operations[i];
    if ((placed >> i & 1) != 0) return false;
    placed |= 1u << i;
    std::uint64_t group = groups[i];
    if constexpr (Partitioned<M>) group = model.partition(operation.input);
    Object& object =
        objects.try_emplace(group, Object{0, start_of(model, operation.input)}).first->second;
    if (operation.ok() && operation.completion_index < object.latest) return false;
    object.latest = std::max(object.latest, operation.invoke_index);
    const auto next =
        model.apply(object.state, operation.input, operation.ok() ? &operation.output : nullptr);
    if (!next) return false;
    object.state = *next;
  }
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (operations[i].ok() && (placed >> i & 1) == 0) return false;
  }
  return true;
}

}  // namespace faultline::linearizability
