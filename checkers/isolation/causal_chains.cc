#include "checkers/isolation/causal_chains.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <queue>
#include <ranges>
#include <utility>

namespace faultline::transactions {
namespace {

class ChainBuilder {
 public:
  ChainBuilder(const DependencyGraph& past, std::span<const std::uint32_t> order,
               std::span<const std::uint32_t> session_before)
      : past_(past),
        order_(order),
        count_(static_cast<std::uint32_t>(order.size())),
        next_in_session_(count_, no_node),
        is_free_end_(count_, false),
        is_exhausted_(count_, false) {
    chains_.entry.assign(count_, no_node);
    chains_.position = chains_.rank = chains_.expiry = std::vector<std::uint32_t>(count_, 0);
    for (std::uint32_t rank = 0; rank < count_; ++rank) chains_.rank[order[rank]] = rank;

    reach_ = chains_.rank;
    for (const std::uint32_t t : std::views::reverse(order)) {
      for (const Edge edge : past.edges_of(t))
        reach_[edge.target()] = std::max(reach_[edge.target()], reach_[t]);
    }
    for (const std::uint32_t t : order) {
      const std::uint32_t before = session_before[t];
      if (before != no_node && is_seen(t) && lasts(t) == lasts(before))
        next_in_session_[before] = t;
    }
  }

  CausalChains build() && {
    for (const std::uint32_t t : order_) {
      if (!is_seen(t)) continue;
      if (chains_.entry[t] == no_node) begin_session(t);
      if (next_in_session_[t] == no_node) {
        is_free_end_[t] = true;
      } else {
        join(next_in_session_[t], t);
      }
    }
    return std::move(chains_);
  }

 private:
  // A search for a chain to continue goes at most this far into the past.
  static constexpr std::size_t depth_max = 1024;

  bool is_seen(std::uint32_t t) const { return reach_[t] > chains_.rank[t]; }

  // Returns whether `t` is still seen halfway to the end of the history. Lasting transactions have
  // chains of their own, because a chain that ends in a forgotten one could never be continued.
  bool lasts(std::uint32_t t) const { return reach_[t] - chains_.rank[t] >= count_ - reach_[t]; }

  void join(std::uint32_t t, std::uint32_t before) {
    chains_.entry[t] = chains_.entry[before];
    chains_.expiry[t] = chains_.expiry[before];
    chains_.position[t] = ++lengths_[chains_.entry[t]];
  }

  void begin_session(std::uint32_t t) {
    if (const std::uint32_t end = take_free_end(t); end != no_node) return join(t, end);

    if (expiring_.empty() || expiring_.top().first >= chains_.rank[t]) {
      chains_.entry[t] = chains_.entries++;
      lengths_.push_back(0);
    } else {
      chains_.entry[t] = expiring_.top().second;
      expiring_.pop();
    }
    // Whoever sees a member of the chain also sees its first one.
    chains_.expiry[t] = reach_[t];
    chains_.position[t] = ++lengths_[chains_.entry[t]];
    expiring_.emplace(reach_[t], chains_.entry[t]);
  }

  // Searches the past of `t` depth first for the end of a chain. A part of the past that has none
  // never gets one, and so it is searched only once.
  std::uint32_t take_free_end(std::uint32_t t) {
    std::vector<std::pair<std::uint32_t, std::size_t>> path{{t, 0}};
    while (!path.empty()) {
      const auto [node, tried] = path.back();
      if (tried == past_.edges_of(node).size() || path.size() > depth_max) {
        is_exhausted_[node] = true;
        path.pop_back();
        continue;
      }
      ++path.back().second;
      const std::uint32_t before = past_.edges_of(node)[tried].target();
      if (lasts(before) != lasts(t)) continue;
      if (is_free_end_[before]) {
        is_free_end_[before] = false;
        return before;
      }
      if (!is_exhausted_[before]) path.emplace_back(before, 0);
    }
    return no_node;
  }

  using Expiring = std::pair<std::uint32_t, std::uint32_t>;  // A rank and an entry.

  const DependencyGraph& past_;
  const std::span<const std::uint32_t> order_;
  const std::uint32_t count_;
  CausalChains chains_;
  std::vector<std::uint32_t> reach_;  // The last rank that sees each transaction, or its own.
  std::vector<std::uint32_t> next_in_session_;  // The transaction that continues the chain anyway.
  std::vector<bool> is_free_end_;
  std::vector<bool> is_exhausted_;      // Whether the transaction's past has no free end.
  std::vector<std::uint32_t> lengths_;  // The last position of each entry.
  std::priority_queue<Expiring, std::vector<Expiring>, std::greater<>> expiring_;
};

}  // namespace

CausalChains causal_chains(const DependencyGraph& past, std::span<const std::uint32_t> order,
                           std::span<const std::uint32_t> session_before) {
  return ChainBuilder(past, order, session_before).build();
}

}  // namespace faultline::transactions
