// Handles ApiVersions, in the same way on both listeners.
#include "broker/metadata/features.h"
#include "broker/server/dispatch_table.h"

namespace faultline {
namespace {

using protocol::ApiKey;
using protocol::ApiVersionsResponse;

ApiVersionsResponse::ApiVersion range_of(ApiKey key) {
  const protocol::ApiInfo info = protocol::api_info(key);
  return {.api_key = key, .min_version = info.advertised_min, .max_version = info.max_version};
}

ApiVersionsResponse describe(const std::vector<ApiKey>& served, const metadata::ClusterImage& image,
                             protocol::Version version) {
  // Older Java clients fail on a feature range that begins at 0.
  constexpr protocol::Version level_zero_since = 4;
  ApiVersionsResponse response;
  for (const ApiKey key : served) response.api_keys.push_back(range_of(key));
  for (const metadata::FeatureRange& feature : metadata::supported_features()) {
    if (feature.min > 0 || version >= level_zero_since)
      response.supported_features.push_back({feature.name, feature.min, feature.max});
  }
  response.finalized_features_epoch = image.applied();
  for (const auto& [name, level] : image.features())
    response.finalized_features.push_back({name, level, level});
  return response;
}

}  // namespace

Result<FinishRequest> start_api_versions(const protocol::RequestHeader& header, const Slice& body,
                                         Caller& caller, std::vector<ApiKey> served,
                                         Broker& broker) {
  if (!protocol::api_info(ApiKey::api_versions).has(header.api_version)) {
    return FinishRequest([header]() -> Result<Reply> {
      ApiVersionsResponse response;
      response.error_code = protocol::ErrorCode::unsupported_version;
      response.api_keys.push_back(range_of(ApiKey::api_versions));
      return Reply{protocol::response_frame(header.correlation_id, 0, response), {}};
    });
  }
  return FinishRequest(
      [header, body, served = std::move(served), &caller, &broker]() -> Result<Reply> {
        protocol::ApiVersionsRequest request;
        const MemoryCharge memory =
            TRY(decode_charged(header, body, caller, broker.image(), RequestSlot(request)));
        ApiVersionsResponse response = describe(served, broker.image(), header.api_version);
        response.history_conflict = broker.quorum().history_conflict();
        if (request.wants_identity) {
          response.node_id = broker.node_id();
          response.process_id = broker.process_id();
        }
        if (caller.is_node) {
          response.tls_report = broker.tls_check().run(request.tls_check);
          response.tls_refusal = broker.tls_check().refusal_of(request.tls_offer);
        }
        return reply_to(caller, header, std::move(response));
      });
}

}  // namespace faultline
