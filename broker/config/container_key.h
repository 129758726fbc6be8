// The cluster key of nodes in containers (docs/guides/servers/containers.md).
#pragma once

#include <optional>
#include <string_view>

#include "base/cluster_key.h"

namespace faultline {

/// The key of an unprotected cluster, which everybody knows. It keeps nobody out, but it tells
/// nodes from ordinary clients, so that ACLs, quotas and limits still apply to those.
inline constexpr ClusterKey well_known_key{};

/// Returns the key that the operator has given: the mounted one, or else the one in the data
/// directory, unless that is the `own` key which the node has made as a cluster of one.
inline std::optional<ClusterKey> given_key(const std::optional<ClusterKey>& mounted,
                                           const std::optional<ClusterKey>& stored,
                                           const std::optional<ClusterKey>& own) {
  if (mounted) return mounted;
  return stored == own ? std::nullopt : stored;
}

inline constexpr const char* mounted_key_path = "/run/secrets/faultline-cluster-key";
inline constexpr const char* mounted_key_variable = "FAULTLINE_CLUSTER_KEY_FILE";

inline constexpr std::string_view unprotected_effect =
    "the cluster is unprotected: it has no secret key, so any peer can speak as a node";
inline constexpr std::string_view how_to_mount_key =
    "make a key with `faultline key create FILE`, and mount that file in each container at "
    "/run/secrets/faultline-cluster-key";

}  // namespace faultline
