// forward(): a broker forwards requests about the cluster's metadata to the active controller
// (KIP-590). Before it responds to the client, the broker waits until it has applied the change
// itself, so that the client's next request sees the change.
#pragma once

#include <algorithm>
#include <functional>
#include <type_traits>
#include <utility>

#include "broker/client/calls.h"
#include "broker/protocol/messages.h"
#include "broker/security/access/refused.h"
#include "broker/server/handlers/handler.h"
#include "runtime/held_permits.h"

namespace faultline {

/// Returns the deadline for forwarding a request. Uses the request's own timeout or, if it has
/// none, the usual timeout of Kafka's clients.
template <class Request>
Time deadline_of(HandlerContext context, const Request& request) {
  constexpr Duration usual_timeout = 30s;
  Duration timeout = usual_timeout;
  if constexpr (requires { request.timeout_ms; }) {
    if (request.timeout_ms > 0) timeout = std::chrono::milliseconds(request.timeout_ms);
  }
  return after(context.env.clock.now(), timeout);
}

/// Suspends until `holds()` is true. It is called whenever this broker has applied newer metadata.
/// Errors: timed_out, cancelled.
Result<> wait_for_metadata(HandlerContext context, const std::function<bool()>& holds,
                           Time deadline);

/// Suspends until this broker has applied the metadata up to `applied`, but returns well before
/// `deadline`.
void wait_for_own_part(HandlerContext context, std::int64_t applied, Time deadline);

/// Suspends until each broker has applied the metadata up to `applied`, or is fenced. A broker that
/// was fenced catches up before its next login (client_gate.h). Errors: timed_out, cancelled.
Result<> wait_for_all_brokers(HandlerContext context, std::int64_t applied, Time deadline);

/// Delays a request briefly while a failover is likely. Clients ask for the leader as soon as their
/// connection to a killed leader breaks, a few milliseconds before a new leader is elected. If the
/// response contained the old leader, they would back off for up to a second.
void wait_for_likely_failover(HandlerContext context);

/// Runs `work` in a fiber of its own and waits for it. If the client disconnects or the broker
/// stops, cancels it after a short time. Suspends.
void while_wanted(HandlerContext context, const std::function<void()>& work);

/// Selects whose permissions the controller checks. The broker uses its own permissions for
/// operations that it needs regardless of the client, such as creating an internal topic.
enum class Rights : std::uint8_t { of_caller, of_broker };

/// Returns whether the controller must be told who the caller is. If there are ACLs, this holds
/// even on a broker without an authorizer.
bool needs_envelope(const HandlerContext& context);

template <class Request>
Result<client::ResponseTo<Request>> ask_controller(HandlerContext context, const Request& request,
                                                   Time deadline, Rights rights) {
  const auto call = [&] {
    control::ControllerChannel& channel = context.broker.controller();
    if (rights == Rights::of_broker || !needs_envelope(context))
      return channel.call(request, deadline);
    return channel.call_for({context.caller.principal, context.caller.host}, request, deadline);
  };
  if constexpr (control::is_held_back<Request>) {
    return call();
  } else {
    TRY(context.forwarding.acquire(1, deadline));
    const HeldPermits permit(context.forwarding, 1);
    maybe_yield_before(control::usual_decision_time);
    return call();
  }
}

/// Returns the controller's response, or an error response. Suspends.
template <class Request>
client::ResponseTo<Request> forward(HandlerContext context, const Request& request,
                                    Rights rights = Rights::of_caller) {
  Result<client::ResponseTo<Request>> response =
      Error(Errc::timed_out, "the controller was not reached in time");
  while_wanted(context, [&] {
    const Time deadline = deadline_of(context, request);
    response = ask_controller(context, request, deadline, rights);
    if (!response) return;
    if constexpr (requires { response->metadata_applied; }) {
      const std::int64_t applied = std::exchange(response->metadata_applied, -1);
      if (applied < 0) return;
      wait_for_own_part(context, applied, deadline);
      // A replaced password must admit nobody once the response has arrived.
      if constexpr (std::is_same_v<Request, protocol::AlterUserScramCredentialsRequest>) {
        if (const Result<> known = wait_for_all_brokers(context, applied, deadline); !known)
          response = known.error();
      }
    }
  });
  if (response) return *std::move(response);
  // REQUEST_TIMED_OUT tells the client that the change may or may not have been made. That holds
  // for every failure here.
  return refused(request, ApiError(ErrorCode::request_timed_out, to_string(response.error())));
}

}  // namespace faultline
