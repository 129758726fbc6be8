// A sort with the arguments and the result of std::ranges::sort, which compiles much faster. That
// one costs clang over a tenth of a second for each call, mostly in checks of concepts.
#pragma once

#include <algorithm>
#include <functional>

namespace faultline {

/// Sorts the contiguous `items` by `key_of(item)`. Items with equal keys may change their order.
template <class Range, class Less = std::less<>, class KeyOf = std::identity>
void sort_range(Range&& items, Less less = {}, KeyOf key_of = {}) {
  std::sort(items.data(), items.data() + items.size(), [&](auto& a, auto& b) -> bool {
    return less(std::invoke(key_of, a), std::invoke(key_of, b));
  });
}

}  // namespace faultline
