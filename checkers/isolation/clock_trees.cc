#include "checkers/isolation/clock_trees.h"

#include <algorithm>

namespace faultline::transactions {

void ClockTrees::reset(std::uint32_t width) {
  nodes_.assign(1, Node{});
  freeze();
  root_shift_ = 0;
  while ((std::uint64_t{fanout} << root_shift_) < width) root_shift_ += fanout_bits;
}

ClockTrees::Clock ClockTrees::merge(Clock clock, Clock other, std::uint32_t shift) {
  if (clock == other || other == zero) return clock;
  if (clock == zero) return other;

  Node merged = nodes_[clock];
  const Node others = nodes_[other];
  if (shift == 0) {
    for (std::uint32_t slot = 0; slot < fanout; ++slot)
      merged[slot] = std::max(merged[slot], others[slot]);
  } else {
    for (std::uint32_t slot = 0; slot < fanout; ++slot) {
      if (merged[slot] != others[slot])
        merged[slot] = merge(merged[slot], others[slot], shift - fanout_bits);
    }
  }

  // Of two equal nodes the older one is kept, so that equal subtrees soon become the same one.
  if (merged == others && (other < clock || merged != nodes_[clock])) return other;
  return replace(clock, merged);
}

ClockTrees::Clock ClockTrees::raise(Clock clock, std::uint32_t entry, std::uint32_t position,
                                    std::uint32_t shift) {
  Node raised = nodes_[clock];
  std::uint32_t& slot = raised[(entry >> shift) % fanout];
  slot = shift == 0 ? std::max(slot, position) : raise(slot, entry, position, shift - fanout_bits);
  return replace(clock, raised);
}

ClockTrees::Clock ClockTrees::replace(Clock old, const Node& node) {
  if (old >= frozen_) nodes_[old] = node;
  if (nodes_[old] == node) return old;
  nodes_.push_back(node);
  return static_cast<Clock>(nodes_.size() - 1);
}

std::optional<ClockTrees::Ahead> ClockTrees::next_ahead(Clock clock, Clock other,
                                                        std::uint32_t from,
                                                        std::uint32_t shift) const {
  const Node& node = nodes_[clock];
  const Node& others = nodes_[other];
  for (std::uint32_t slot = (from >> shift) % fanout; slot < fanout; ++slot) {
    if (shift == 0) {
      if (node[slot] > others[slot]) return Ahead{from, node[slot], others[slot]};
    } else if (node[slot] != others[slot] && node[slot] != zero) {
      if (const auto ahead = next_ahead(node[slot], others[slot], from, shift - fanout_bits))
        return ahead;
    }
    from = ((from >> shift) + 1) << shift;
  }
  return std::nullopt;
}

}  // namespace faultline::transactions
