// The cluster key of nodes in containers (docs/broker/founding.md).
#pragma once

#include <string_view>

#include "base/cluster_key.h"

namespace faultline {

/// The key of an unprotected cluster, which everybody knows. It keeps nobody out, but it tells
/// nodes from ordinary clients, so that ACLs, quotas and limits still apply to those.
inline constexpr ClusterKey well_known_key{};

inline constexpr const char* mounted_key_path = "/run/secrets/faultline-cluster-key";
inline constexpr const char* mounted_key_variable = "FAULTLINE_CLUSTER_KEY_FILE";

inline constexpr std::string_view unprotected_effect =
    "the cluster is unprotected: it has no secret key, so any peer can speak as a node";
inline constexpr std::string_view how_to_mount_key =
    "make a key with `faultline key create FILE`, and mount that file in each container at "
    "/run/secrets/faultline-cluster-key";

}  // namespace faultline
