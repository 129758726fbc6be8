// Translates UpdateFeatures between wire messages and controller calls. Versions 0 and 1 have a
// response for each feature.
#include "broker/protocol/messages/update_features.h"

#include <algorithm>

#include "broker/controller/service/decisions.h"

namespace faultline::control {

namespace {

using protocol::FeatureUpgradeType;
using protocol::UpdateFeaturesRequest;
using protocol::UpdateFeaturesResponse;

/// Lowering a level never removes metadata in this broker, so every type of downgrade is safe.
Outcome<std::vector<controller::FeatureUpdate>> parse(const UpdateFeaturesRequest& request) {
  std::vector<controller::FeatureUpdate> updates;
  for (const auto& update : request.feature_updates) {
    const bool known = update.upgrade_type >= FeatureUpgradeType::upgrade &&
                       update.upgrade_type <= FeatureUpgradeType::unsafe_downgrade;
    if (!known)
      return ApiError(ErrorCode::invalid_update_version,
                      "unknown kind of update of " + update.feature);
    const bool down = update.allow_downgrade || update.upgrade_type != FeatureUpgradeType::upgrade;
    updates.push_back({update.feature, std::max(update.max_version_level, std::int16_t{0}),
                       down ? controller::LevelChange::down : controller::LevelChange::up});
  }
  return updates;
}

UpdateFeaturesResponse response_for(const UpdateFeaturesRequest& request,
                                    const Outcome<>& outcome) {
  UpdateFeaturesResponse response;
  set_outcome(response, outcome);
  for (const auto& update : request.feature_updates) {
    auto& result = response.results.emplace_back();
    result.feature = update.feature;
    set_outcome(result, outcome);
  }
  return response;
}

}  // namespace

UpdateFeaturesResponse ControllerService::handle(const UpdateFeaturesRequest& request) {
  return decided(
      deadline_in(request.timeout_ms),
      [&](Controller& controller) {
        const auto update = [&]() -> Outcome<> {
          const std::vector<controller::FeatureUpdate> updates = TRY(parse(request));
          return controller.update_features(updates, request.validate_only);
        };
        return response_for(request, update());
      },
      [&](const ApiError& why) { return response_for(request, why); });
}

}  // namespace faultline::control
