// ClusterKey is the shared secret of a cluster's nodes. The code in quorum/auth uses it to
// authenticate them to each other.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

namespace faultline {

struct ClusterKey {
  using Secret = std::array<std::uint8_t, 32>;

  Secret secret{};
  /// This flag is false while a running cluster gets its first key, node by node. Unauthenticated
  /// peers then still count as nodes.
  bool required = true;
  /// During a key rotation, the new or old key that other nodes may be using.
  std::optional<Secret> also_accepted = {};

  bool accepts(const Secret& other) const { return other == secret || other == also_accepted; }
  bool operator==(const ClusterKey&) const = default;
};

}  // namespace faultline
