// Handles UpdateFeatures by forwarding it to the controller. The forwarded request always has the
// newest version, so this file translates older requests and responses.
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::UpdateFeaturesResponse handle(HandlerContext context,
                                        const protocol::UpdateFeaturesRequest& request,
                                        protocol::Version version) {
  constexpr protocol::Version upgrade_type_since = 1;  // Earlier versions use allow_downgrade.
  // Earlier versions return a result for each feature.
  constexpr protocol::Version no_feature_results_since = 2;

  protocol::UpdateFeaturesRequest current = request;
  for (auto& update : current.feature_updates) {
    if (version < upgrade_type_since && update.allow_downgrade) {
      update.upgrade_type = protocol::FeatureUpgradeType::safe_downgrade;
    }
  }

  protocol::UpdateFeaturesResponse response = forward(context, current);
  if (version < no_feature_results_since && response.results.empty()) {
    for (const auto& update : request.feature_updates)
      response.results.push_back({update.feature, response.error_code, response.error_message});
  }
  return response;
}

}  // namespace faultline
