// ClusterKey: the secret that shows that a node belongs to its cluster. quorum/auth proves it to other nodes.
#pragma once

#include <array>
#include <cstdint>

namespace faultline {

struct ClusterKey {
  std::array<std::uint8_t, 32> secret{};
  /// False while a running cluster gets its first key, node by node: unauthenticated peers still count as nodes.
  bool required = true;
};

}  // namespace faultline
