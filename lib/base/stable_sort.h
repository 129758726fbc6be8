// A stable sort. clang 19 warns about std::stable_sort of libstdc++ 12, which calls a deprecated
// function. This one also compiles faster, because it sorts only keys and indices.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace faultline {

/// Sorts by ascending `key_of(item)`. Items with equal keys keep their order.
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
