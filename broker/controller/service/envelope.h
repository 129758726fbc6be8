// A broker's side of the Envelope API (KIP-590): it wraps a client's request with the client's
// principal and address, and unwraps the controller's response.
#pragma once

#include "broker/client/calls.h"
#include "broker/client/error.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages/envelope.h"
#include "broker/security/access/refused.h"
#include "broker/security/acl/table.h"

namespace faultline::control {

/// `frame` is a whole request frame.
protocol::EnvelopeRequest wrap(const std::vector<Slice>& frame, const acl::Requester& client);

/// Delivers the request by calling `send(envelope)`. An error of the envelope becomes the
/// response's error.
/// Errors: those of `send`; malformed (the request may have been carried out).
template <class Request, class Send>
client::ClientResult<client::ResponseTo<Request>> call_in_envelope(const Request& request,
                                                                   protocol::Version version,
                                                                   const acl::Requester& client,
                                                                   const Send& send) {
  const client::ClientResult<protocol::EnvelopeResponse> envelope =
      send(wrap(protocol::request_frame(0, std::nullopt, version, request), client));
  if (!envelope) return envelope.error();
  if (!envelope->response_data)
    return refused(request, ApiError(envelope->error_code, "the controller has not served it"));
  auto response = protocol::decode<client::ResponseTo<Request>>(
      Slice::copy_of(as_text(*envelope->response_data)), version);
  if (!response) return client::ClientError(response.error()).indefinite_if(true);
  return *std::move(response);
}

}  // namespace faultline::control
