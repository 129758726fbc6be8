#include "broker/metadata/features.h"

#include <algorithm>

#include "broker/metadata/image.h"

namespace faultline::metadata {

std::vector<FeatureRange> supported_features(std::int32_t metadata_version_max) {
  if (metadata_version_max < metadata_version_of_coordinators)
    return {{std::string(metadata_version), 1, 1}};
  std::vector<FeatureRange> features{
      {std::string(metadata_version), 1, static_cast<std::int16_t>(metadata_version_max)},
      {std::string(group_version), 0, 1},
      {std::string(transaction_version), 0, 2}};
  if (metadata_version_max >= metadata_version_of_shares)
    features.push_back({std::string(share_version), 0, share_version_of_dead_letters});
  return features;
}

std::int16_t level_of(const ClusterImage& image, std::string_view feature) {
  const auto found = image.features().find(feature);
  return found == image.features().end() ? std::int16_t{0} : found->second;
}

}  // namespace faultline::metadata
