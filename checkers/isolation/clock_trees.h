// Vector clocks as persistent trees, so that their cost follows the entries in which they differ.
//
// A transaction that times out has no known reads. If it also begins a session, it has no past, and
// needs a clock entry of its own for as long as it is seen. So the entries grow with the history.
// But most later clocks agree on the old entries, and share the subtrees that hold them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace faultline::transactions {

class ClockTrees {
 public:
  using Clock = std::uint32_t;  // The index of a tree's root.
  static constexpr Clock zero = 0;
  static constexpr std::uint32_t fanout_bits = 4;
  static constexpr std::uint32_t fanout = 1U << fanout_bits;

  /// An entry in which one clock is greater than another, and the positions of both.
  struct Ahead {
    std::uint32_t entry = 0;
    std::uint32_t position = 0;
    std::uint32_t other_position = 0;
    bool operator==(const Ahead&) const = default;
  };

  /// Forgets all clocks. Later ones have `width` entries.
  void reset(std::uint32_t width);
  std::size_t node_count() const { return nodes_.size(); }

  /// Makes all clocks immutable. Until then, merge() and raise() may overwrite their first argument
  /// if it is newer than the last freeze().
  void freeze() { frozen_ = nodes_.size(); }
  /// Returns the maximum of both clocks in each entry. Requires: `other` is frozen.
  Clock merge(Clock clock, Clock other) { return merge(clock, other, root_shift_); }
  /// Returns `clock` with at least `position` in `entry`.
  Clock raise(Clock clock, std::uint32_t entry, std::uint32_t position) {
    return raise(clock, entry, position, root_shift_);
  }

  std::uint32_t position(Clock clock, std::uint32_t entry) const {
    for (std::uint32_t shift = root_shift_; shift > 0; shift -= fanout_bits)
      clock = nodes_[clock][(entry >> shift) % fanout];
    return nodes_[clock][entry % fanout];
  }
  /// Returns the first entry, not before `from`, in which `clock` is greater than `other`.
  /// Requires: `from` is less than the width.
  std::optional<Ahead> next_ahead(Clock clock, Clock other, std::uint32_t from) const {
    return next_ahead(clock, other, from, root_shift_);
  }

 private:
  // A leaf holds positions, and any other node holds the indices of its children. Node 0 is all
  // zeros, and so it is the empty tree of every height.
  using Node = std::array<std::uint32_t, fanout>;

  // An entry's slot in a node is given by its bits from `shift` on, which is 0 for a leaf.
  Clock merge(Clock clock, Clock other, std::uint32_t shift);
  Clock raise(Clock clock, std::uint32_t entry, std::uint32_t position, std::uint32_t shift);
  std::optional<Ahead> next_ahead(Clock clock, Clock other, std::uint32_t from,
                                  std::uint32_t shift) const;
  Clock replace(Clock old, const Node& node);

  std::vector<Node> nodes_;
  std::size_t frozen_ = 0;  // The number of immutable nodes.
  std::uint32_t root_shift_ = 0;
};

}  // namespace faultline::transactions
