// Tests that sort_range() can stand for std::ranges::sort.
#include "base/sort.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "base/random.h"
#include "catch2.h"

namespace faultline {
namespace {

// The order of equal keys is part of a seed's run, so it must be the same too.
TEST_CASE("sort_range: the result is that of std::ranges::sort, also for equal keys") {
  using Item = std::pair<std::uint64_t, std::size_t>;
  RandomStream random = RandomSource(136).stream("items");
  for (std::size_t size = 0; size < 200; ++size) {
    std::vector<Item> items;
    while (items.size() < size) items.emplace_back(random.below(10), items.size());
    std::vector<Item> expected = items;

    sort_range(std::span(items), std::greater(), &Item::first);
    std::ranges::sort(expected, std::greater(), &Item::first);
    REQUIRE(items == expected);

    sort_range(items);
    REQUIRE(std::ranges::is_sorted(items));
  }
}

}  // namespace
}  // namespace faultline
