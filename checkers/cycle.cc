#include "checkers/cycle.h"

#include <set>

namespace faultline::checkers {

void list_operations(CycleNode& node, std::size_t count,
                     const std::function<std::string(std::size_t)>& text_of) {
  constexpr std::size_t listed_in_full = 4;
  const std::optional<std::size_t> entered_at = node.entered_at;
  const std::optional<std::size_t> left_at = node.left_at;
  const std::set<std::size_t> wanted{0, entered_at.value_or(0), left_at.value_or(0), count};
  for (std::size_t i = 0; i < count;) {
    const std::size_t skipped = *wanted.lower_bound(i) - i;
    if (count > listed_in_full && skipped > 1) {
      node.operations.push_back(std::to_string(skipped) + " more");
      i += skipped;
      continue;
    }
    if (entered_at == i) node.entered_at = node.operations.size();
    if (left_at == i) node.left_at = node.operations.size();
    node.operations.push_back(text_of(i++));
  }
}

std::vector<CycleNode> list_cycle(std::size_t length,
                                  const std::function<CycleNode(std::size_t)>& node_at) {
  constexpr std::size_t head = 9;
  constexpr std::size_t tail = 3;
  std::vector<CycleNode> nodes;
  for (std::size_t i = 0; i < length; ++i) {
    if (i == head && length > head + tail + 1) {
      nodes.push_back({.name = std::to_string(length - head - tail) + " more transactions"});
      i = length - tail;
    }
    nodes.push_back(node_at(i));
  }
  return nodes;
}

}  // namespace faultline::checkers
