// Sorts that compile faster than those of the standard library. std::ranges::sort costs clang over
// a tenth of a second for each call, mostly in checks of concepts.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace faultline {

/// Sorts the contiguous `items` as std::ranges::sort does.
template <class Range, class Less = std::less<>, class KeyOf = std::identity>
void sort_range(Range&& items, Less less = {}, KeyOf key_of = {}) {
  std::sort(items.data(), items.data() + items.size(), [&](auto& a, auto& b) -> bool {
    return less(std::invoke(key_of, a), std::invoke(key_of, b));
  });
}

/// Sorts by ascending `key_of(item)`. Items with equal keys keep their order. Only keys and
/// indices are sorted. clang 19 warns about std::stable_sort of libstdc++ 12.
template <class T, class KeyOf>
void stable_sort_by(std::vector<T>& items, KeyOf key_of) {
  std::vector<std::pair<std::decay_t<std::invoke_result_t<KeyOf, T&>>, std::size_t>> order;
  for (T& item : items) order.emplace_back(std::invoke(key_of, item), order.size());
  std::sort(order.begin(), order.end());

  std::vector<T> sorted;
  sorted.reserve(items.size());
  for (const auto& [key, index] : order) sorted.push_back(std::move(items[index]));
  items = std::move(sorted);
}

}  // namespace faultline
