// Features: abilities that all brokers must have before one of them may use it (KIP-584). Brokers report at their registration
// which levels they know; the controller records the level that the whole cluster uses.
#pragma once

#include <vector>

#include "broker/metadata/records.h"

namespace faultline::metadata {

/// Which records there are and what they mean. Level 1: all of records.h.
inline constexpr std::string_view metadata_version = "metadata.version";

/// The features and levels of this program.
std::vector<FeatureRange> supported_features();

}  // namespace faultline::metadata
