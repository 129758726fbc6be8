// ClusterKey: the secret that makes a node a member of its cluster. quorum/auth proves it to other nodes.
#pragma once

#include <array>
#include <cstdint>

namespace faultline {

struct ClusterKey {
  std::array<std::uint8_t, 32> secret{};
  /// False while a running cluster gets its first key, node by node: peers without a proof still count as members.
  bool required = true;
};

}  // namespace faultline
