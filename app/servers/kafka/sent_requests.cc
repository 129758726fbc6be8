#include "app/servers/kafka/sent_requests.h"

#include "harness/systems/kafka/scripts/messages.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

/// A lookup is never work. Many requests for versions show a storm of connections.
bool is_lookup_request(ApiKey api) {
  return api == ApiKey::metadata || api == ApiKey::find_coordinator || api == ApiKey::api_versions;
}

/// With these errors the protocol asks for a new join at once, and not for a back-off.
bool asks_for_new_join(ApiKey api, protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  return (api == ApiKey::join_group || api == ApiKey::sync_group) &&
         (error == rebalance_in_progress || error == member_id_required ||
          error == unknown_member_id || error == illegal_generation);
}

/// Returns whether `response` is readable, and has no error.
bool is_flawless_response(const Slice& response, ApiKey api, protocol::Version version) {
  const protocol::ApiInfo* info = protocol::find_api(api);
  if (info == nullptr || !info->has(version)) return false;
  codec::Reader reader(response);
  if (!protocol::decode_response_header(reader, api, version)) return false;
  const protocol::AnyMessage& kind = protocol::response_of(api);
  const auto message = kind.decode(reader, version);
  return message && value_of(kind, *message, version).find("errors")->items.empty();
}

}  // namespace

void RequestLister::add(std::size_t start, const protocol::RequestHeader& header, Time now,
                        bool gets_response) {
  if (list_ == nullptr) return;
  SentRequest& request = list_->emplace_back(start, std::string(header.client_id.value_or("")),
                                             header.api_key, now, !gets_response);
  if (gets_response && !is_lookup_request(header.api_key))
    pending_[header.correlation_id] = {&request, header.api_version};
}

void RequestLister::add_outcome(std::int32_t correlation_id, protocol::ErrorCode error,
                                bool has_records) {
  const auto pending = pending_.extract(correlation_id);
  if (pending.empty()) return;
  SentRequest& request = *pending.mapped().request;
  request.has_worked =
      error == protocol::ErrorCode::none || has_records || asks_for_new_join(request.api, error);
}

void RequestLister::add_response(std::int32_t correlation_id, const Slice& response) {
  const auto pending = pending_.extract(correlation_id);
  if (pending.empty()) return;
  const auto [request, version] = pending.mapped();
  request->has_worked = is_flawless_response(response, request->api, version);
}

}  // namespace faultline::harness
