// A feature is a capability that may be used only when all brokers support it (KIP-584). Each
// broker reports its supported levels when it registers. The controller records the level that the
// whole cluster uses.
#pragma once

#include <vector>

#include "broker/metadata/records.h"

namespace faultline::metadata {

/// The feature that defines what logs may contain. Level 1 allows the batches of plain and
/// idempotent producers, without gaps. Level 2 adds transactions, coordinator records and the gaps
/// that compaction leaves. Level 3 adds users, ACLs and quotas to the metadata. Level 4 adds the
/// records of share groups.
inline constexpr std::string_view metadata_version = "metadata.version";
inline constexpr std::int16_t metadata_version_of_coordinators = 2;
inline constexpr std::int16_t metadata_version_of_security = 3;
inline constexpr std::int16_t metadata_version_of_shares = 4;
/// Level 1 enables the consumer groups of KIP-848.
inline constexpr std::string_view group_version = "group.version";
/// Level 2: clients raise the producer's epoch with each transaction, and partitions join the
/// transaction automatically (KIP-890).
inline constexpr std::string_view transaction_version = "transaction.version";
/// Level 1 enables share groups (KIP-932), and level 2 their dead letters (KIP-1191).
inline constexpr std::string_view share_version = "share.version";
inline constexpr std::int16_t share_version_of_dead_letters = 2;

/// Returns the features and levels that this program supports when metadata.version is limited to
/// `metadata_version_max`.
std::vector<FeatureRange> supported_features(
    std::int32_t metadata_version_max = metadata_version_of_shares);

class ClusterImage;
/// The level that the cluster uses; 0 if the feature is off.
std::int16_t level_of(const ClusterImage& image, std::string_view feature);

}  // namespace faultline::metadata
