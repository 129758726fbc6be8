// ByteRanges: a set of positions in a file or in memory. Each range includes `begin` and excludes
// `end`.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>

namespace faultline::sim::process {

class ByteRanges {
 public:
  bool empty() const { return ends_.empty(); }
  /// Each element is a pair of a begin and an end, in ascending order.
  auto begin() const { return ends_.begin(); }
  auto end() const { return ends_.end(); }

  void add(std::uint64_t begin, std::uint64_t end) {
    remove(begin, end);
    if (begin < end) ends_[begin] = end;
  }

  void remove(std::uint64_t begin, std::uint64_t end) {
    while (overlaps(begin, end)) {
      const auto last = std::prev(ends_.lower_bound(end));
      const auto [old_begin, old_end] = *last;
      ends_.erase(last);
      if (old_begin < begin) ends_[old_begin] = begin;
      if (end < old_end) ends_[end] = old_end;
    }
  }

  bool overlaps(std::uint64_t begin, std::uint64_t end) const {
    const auto after = ends_.lower_bound(end);
    return begin < end && after != ends_.begin() && std::prev(after)->second > begin;
  }

 private:
  std::map<std::uint64_t, std::uint64_t> ends_;  // The key is the begin. No two ranges overlap.
};

}  // namespace faultline::sim::process
