// What the completed operations say about one value. The models' refine() functions use it to drop
// or bound the indefinite operations that write the value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

#include "checkers/linearizability/model.h"

namespace faultline::linearizability {

struct Seen {
  /// The operations that may have written the value. An initial value counts as one.
  std::uint32_t sources = 0;
  bool is_needed = false;  // Whether some result may depend on the value.
  /// The earliest completion of an operation whose result certainly depends on the value.
  std::uint32_t first = no_event;

  void need_by(std::uint32_t completion) {
    is_needed = true;
    first = std::min(first, completion);
  }

  /// If the indefinite `source` is the only one, it took effect before the value was first seen.
  void bound(Item& source) const {
    if (sources != 1 || first <= source.invoke || first >= source.completion) return;
    source.completion = first;
    source.bounded = true;
  }
};

inline bool has_indefinite(std::span<const Item> items) {
  return std::ranges::any_of(items, &Item::optional);
}

}  // namespace faultline::linearizability
