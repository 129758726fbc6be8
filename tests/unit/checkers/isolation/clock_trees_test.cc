// Tests that clocks which share subtrees behave as plain vectors, and that they do share them.
#include "checkers/isolation/clock_trees.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/random.h"
#include "catch2.h"

namespace faultline::transactions {
namespace {

struct TreeAndVector {
  ClockTrees::Clock tree = ClockTrees::zero;
  std::vector<std::uint32_t> positions;
};

TEST_CASE("clock trees: they equal plain vectors, and a frozen clock never changes") {
  RandomStream random = RandomSource(136).stream("clocks");
  ClockTrees trees;
  for (const std::uint32_t width : {1U, 16U, 17U, 256U, 257U, 5000U}) {
    trees.reset(width);
    std::vector<TreeAndVector> clocks{{.positions = std::vector<std::uint32_t>(width, 0)}};
    while (clocks.size() < 200) {
      TreeAndVector clock = clocks[random.below(clocks.size())];
      for (std::uint64_t steps = random.below(4); steps > 0; --steps) {
        const auto entry = static_cast<std::uint32_t>(random.below(width));
        const auto position = static_cast<std::uint32_t>(random.below(4));
        clock.tree = trees.raise(clock.tree, entry, position);
        clock.positions[entry] = std::max(clock.positions[entry], position);

        const TreeAndVector& other = clocks[random.below(clocks.size())];
        clock.tree = trees.merge(clock.tree, other.tree);
        for (std::uint32_t i = 0; i < width; ++i)
          clock.positions[i] = std::max(clock.positions[i], other.positions[i]);
      }
      trees.freeze();
      clocks.push_back(clock);
    }

    std::size_t differences = 0;
    for (const TreeAndVector& clock : clocks) {
      const TreeAndVector& other = clocks[random.below(clocks.size())];
      std::optional<ClockTrees::Ahead> ahead;
      for (std::uint32_t entry = width; entry-- > 0;) {
        if (clock.positions[entry] > other.positions[entry])
          ahead = {entry, clock.positions[entry], other.positions[entry]};
        if (trees.position(clock.tree, entry) != clock.positions[entry] ||
            trees.next_ahead(clock.tree, other.tree, entry) != ahead)
          ++differences;
      }
    }
    INFO("width " << width);
    CHECK(differences == 0);
  }
}

TEST_CASE("clock trees: a clock needs nodes only for the entries that differ") {
  constexpr std::uint32_t width = 4096;  // A tree has three levels.
  ClockTrees trees;
  trees.reset(width);
  ClockTrees::Clock all = ClockTrees::zero;
  for (std::uint32_t entry = 0; entry < width; ++entry) {
    const ClockTrees::Clock alone = trees.raise(ClockTrees::zero, entry, 1);
    trees.freeze();
    all = trees.merge(all, alone);
    trees.freeze();
  }
  CHECK(trees.node_count() <= 2 * 3 * width);
  CHECK(trees.position(all, 0) == 1);
}

}  // namespace
}  // namespace faultline::transactions
