// What the dispatchers of the two listeners have in common: a table of the APIs that are served,
// and functions that start a request.
#pragma once

#include <functional>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "broker/node/broker.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/server/charged_request.h"
#include "broker/server/connection.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/history_check.h"
#include "broker/server/metering.h"

namespace faultline {

/// A request whose header has been read.
template <class Context>
struct Call {
  Context context;
  protocol::RequestHeader header;
  Slice body;
};

template <class Context>
using StartCall = Result<FinishRequest> (*)(Call<Context> call);

/// Specifies how an API rejects unauthorized requests.
enum class Guard : std::uint8_t {
  /// A rule from broker/security/access/rules.h checks access. The rule is a template argument of
  /// the row.
  rule,
  handler,     // The handler checks access, using broker/server/handlers/authorization.h.
  nodes_only,  // No client may send the request.
  none,        // Every client may send the request.
};

/// A row of a dispatch table. A row does not compile without a Guard. The templates that make most
/// rows also require a rule.
template <class Context>
struct ServedApi {
  constexpr ServedApi(protocol::ApiKey api_key, StartCall<Context> start_api, Guard /*guard*/)
      : key(api_key), start(start_api) {}

  protocol::ApiKey key;
  StartCall<Context> start;
};

/// Decodes the call's request with decode_charged().
template <class Request, class Context>
Result<MemoryCharge> decode_call(const Call<Context>& call, Request& request) {
  return decode_charged(call.header, call.body, call.context.caller, call.context.broker.image(),
                        RequestSlot(request));
}

/// Encodes `response` as a reply. `memory` is the memory charged for the response. May suspend.
template <class Response>
Reply reply_to(const protocol::RequestHeader& header, const Response& response,
               MemoryCharge memory = {}) {
  return {.frame = protocol::response_frame(header.correlation_id, header.api_version, response,
                                            maybe_yield),
          .memory = std::move(memory),
          .first_error = first_error(response)};
}

/// This overload applies the quotas of `caller`: it charges the time of the request and fills in
/// throttle_time_ms.
template <class Response>
Reply reply_to(Caller& caller, const protocol::RequestHeader& header, Response response,
               MemoryCharge memory = {}) {
  [[maybe_unused]] const std::int32_t delay_ms = throttle_time_ms(caller, header);
  if constexpr (requires { response.throttle_time_ms; }) response.throttle_time_ms = delay_ms;
  return reply_to(header, response, std::move(memory));
}

/// Returns a closure that calls `finish` when the request's turn comes. `finish` is a plain
/// function pointer, so that all requests share one closure type.
template <class Context>
FinishRequest defer(Call<Context>&& call,
                    std::type_identity_t<Result<Reply> (*)(const Call<Context>&)> finish) {
  return [call = std::move(call), finish] {
    call.context.caller.throttle.responding = &call.header;
    return finish(call);
  };
}

/// Starts a request whose handler does all its work when the request's turn comes. `Respond` is a
/// lambda without captures that takes the call and the request, and returns the response.
template <class Request, class Context, class Respond>
FinishRequest defer_call(Call<Context>&& call, Respond /*respond*/) {
  return defer(std::move(call), [](const Call<Context>& taken) -> Result<Reply> {
    Request request;
    MemoryCharge memory = TRY(decode_call(taken, request));
    Reply reply =
        reply_to(taken.context.caller, taken.header, Respond()(taken, request), std::move(memory));
    reply.memory.correct_to(reply.frame.front().held_bytes());
    return reply;
  });
}

/// Rejects a login request with ILLEGAL_SASL_STATE. Such requests reach a dispatcher only if no
/// login is expected (see login.h).
template <class Response, class Context>
Result<FinishRequest> start_outside_login(Call<Context> call) {
  return defer(std::move(call), [](const Call<Context>& taken) -> Result<Reply> {
    Response response;
    response.error_code = protocol::ErrorCode::illegal_sasl_state;
    return reply_to(taken.header, response);
  });
}

/// Responds to ApiVersions with the served APIs and the cluster's features. If the client's version
/// is newer than this build's, the response uses version 0, which every client can read, and gives
/// this API's version range.
Result<FinishRequest> start_api_versions(const protocol::RequestHeader& header, const Slice& body,
                                         Caller& caller, std::vector<protocol::ApiKey> served,
                                         Broker& broker);

template <class Context>
std::vector<protocol::ApiKey> keys_of(std::span<const ServedApi<Context>> served) {
  std::vector<protocol::ApiKey> keys;
  for (const ServedApi<Context>& api : served) keys.push_back(api.key);
  return keys;
}

/// Decodes the request header in `frame`, and starts the matching API in `served`.
/// Errors: unsupported (the API or version is not served), malformed, truncated; as
/// check_history().
template <class Context>
Result<FinishRequest> start_call(std::span<const ServedApi<Context>> served, Context context,
                                 const Slice& frame) {
  protocol::Reader reader(frame, context.caller.elements_max);
  reader.be_lenient();
  protocol::RequestHeader header = TRY(protocol::decode_request_header(reader));
  TRY(check_history(context.broker.quorum(), context.caller, header));
  for (const ServedApi<Context>& api : served) {
    if (api.key == header.api_key) return api.start({context, std::move(header), reader.rest()});
  }
  return Error(Errc::unsupported,
               "API " + std::string(to_string(header.api_key)) + " is not served");
}

}  // namespace faultline
