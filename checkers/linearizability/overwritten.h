// Explains a stale read: finds the operation that replaced the value that the read returned.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "checkers/linearizability/model.h"

namespace faultline::linearizability {

struct Overwrite {
  checkers::Sentence value;
  std::uint32_t writer = 0;  // An index into the operations.
};

/// Replays `order`, the longest order that a search has found before it got stuck at `reader`. Both
/// are indices into `operations`. Returns the last operation before which the reader's result was
/// right, or nothing if it never was.
///
/// The search places a read as soon as it fits, so that operation took effect before the read
/// began.
template <NamesStaleValues M>
std::optional<Overwrite> find_overwrite(const M& model, std::span<const OperationOf<M>> operations,
                                        std::span<const std::uint32_t> order,
                                        std::uint32_t reader) {
  const OperationOf<M>& read = operations[reader];
  if (!read.ok() || !model.observes(read.input, &read.output)) return std::nullopt;

  typename M::State state = initial_state(model, operations, std::array{Item{.index = reader}});
  bool fits = model.apply(state, read.input, &read.output).has_value();
  std::optional<Overwrite> found;
  for (const std::uint32_t index : order) {
    const OperationOf<M>& operation = operations[index];
    auto next = model.apply(state, operation.input, operation.ok() ? &operation.output : nullptr);
    if (!next) return std::nullopt;
    state = *std::move(next);
    const bool fitted =
        std::exchange(fits, model.apply(state, read.input, &read.output).has_value());
    if (fitted && !fits) found = {model.stale_value(state, read), index};
  }
  return fits || !found || found->value.empty() ? std::nullopt : found;
}

}  // namespace faultline::linearizability
