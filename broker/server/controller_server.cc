#include "broker/server/controller_server.h"

#include <array>
#include <memory>

#include "broker/founding/inquiry.h"
#include "broker/protocol/messages.h"
#include "broker/security/access/rules.h"
#include "broker/server/dispatch_table.h"
#include "quorum/wire/frame.h"

namespace faultline {
namespace {

using protocol::ApiKey;

struct ControllerContext {
  Broker& broker;
  TaskGroup& decisions;
  Caller& caller;
};
using ControllerCall = Call<ControllerContext>;

/// Rejects the request without decoding it. If the response type has no top-level error code, the
/// connection closes without a response.
template <class Response>
Result<FinishRequest> reject_unauthenticated(const ControllerCall& call) {
  if constexpr (requires(Response response) { response.error_code; }) {
    return FinishRequest([header = call.header, &caller = call.context.caller]() -> Result<Reply> {
      caller.dismissed = true;
      Response response;
      response.error_code = ErrorCode::cluster_authorization_failed;
      return reply_to(header, response);
    });
  } else {
    return Error(Errc::unsupported,
                 "only members of the cluster may send this request to a controller");
  }
}

/// Starts a request that the active controller must decide. An inactive controller refuses the
/// request. A connection's requests run concurrently in separate fibers, because a slow decision
/// must not delay later heartbeats. The responses are sent in order.
template <class Request>
Result<FinishRequest> start_decision(ControllerCall call) {
  if (!call.context.caller.is_node)
    return reject_unauthenticated<client::ResponseTo<Request>>(call);

  struct Decision {
    Request request;
    client::ResponseTo<Request> response;
    Event made;
  };
  // The state is shared with the connection, which may close before the decision is made.
  const auto decision = std::make_shared<Decision>();
  protocol::Reader reader(call.body);
  reader.be_lenient();  // In a cluster without a key, clients count as nodes.
  decision->request = TRY(protocol::decode<Request>(reader, call.header.api_version));

  call.context.decisions.spawn("decision",
                               [decision, &service = *call.context.broker.controller_service()] {
                                 // A request that may not be repeated was forwarded from a client.
                                 if (!control::may_be_repeated<Request>)
                                   maybe_yield_before(control::usual_decision_time);
                                 decision->response = service.handle(decision->request);
                                 decision->made.set();
                               });

  return FinishRequest([header = std::move(call.header), decision]() -> Result<Reply> {
    TRY(decision->made.wait());
    return reply_to(header, decision->response);
  });
}

/// Starts a describe request, which clients may send too. Only the active controller is sure to
/// know the newest ACLs (KAFKA-13649).
template <class Request, access::Rule<Request> rule>
Result<FinishRequest> start_description(ControllerCall call) {
  if (call.context.caller.is_node) return start_decision<Request>(std::move(call));
  return defer_call<Request>(std::move(call), [](const ControllerCall& taken, Request& request) {
    control::ControllerService& service = *taken.context.broker.controller_service();
    static_cast<void>(service.wait_for_turn());  // The handler reports a cancellation.
    const access::Access access =
        service.access_of({taken.context.caller.principal, taken.context.caller.host});
    if (!access.is_unrestricted() && !service.active() &&
        rule != &faultline::rule::nothing<Request>)
      return refused(request,
                     ApiError(ErrorCode::not_controller, "this node is not the active controller"));
    return access::screen(rule, access, request, taken.header.api_version,
                          [&] { return service.handle(request); });
  });
}

Result<FinishRequest> start_versions(ControllerCall call);

template <class Request>
constexpr ServedApi<ControllerContext> for_nodes{Request::api_key, start_decision<Request>,
                                                 Guard::nodes_only};
template <class Request, access::Rule<Request> rule>
constexpr ServedApi<ControllerContext> for_clients{Request::api_key,
                                                   start_description<Request, rule>, Guard::rule};

constexpr std::array controller_rows{
    ServedApi<ControllerContext>{ApiKey::api_versions, start_versions, Guard::none},
    ServedApi<ControllerContext>{ApiKey::sasl_handshake,
                                 start_outside_login<protocol::SaslHandshakeResponse>, Guard::none},
    ServedApi<ControllerContext>{ApiKey::sasl_authenticate,
                                 start_outside_login<protocol::SaslAuthenticateResponse>,
                                 Guard::none},
    for_nodes<protocol::CreateTopicsRequest>,
    for_nodes<protocol::DeleteTopicsRequest>,
    for_nodes<protocol::CreateAclsRequest>,
    for_nodes<protocol::DeleteAclsRequest>,
    for_nodes<protocol::AlterConfigsRequest>,
    for_nodes<protocol::CreatePartitionsRequest>,
    for_nodes<protocol::ElectLeadersRequest>,
    for_nodes<protocol::IncrementalAlterConfigsRequest>,
    for_nodes<protocol::AlterPartitionReassignmentsRequest>,
    for_nodes<protocol::ListPartitionReassignmentsRequest>,
    for_nodes<protocol::AlterClientQuotasRequest>,
    for_nodes<protocol::AlterUserScramCredentialsRequest>,
    for_clients<protocol::DescribeQuorumRequest, rule::cluster<acl::Operation::describe>>,
    for_nodes<protocol::AlterPartitionRequest>,
    for_nodes<protocol::UpdateFeaturesRequest>,
    for_nodes<protocol::EnvelopeRequest>,
    for_clients<protocol::DescribeClusterRequest, rule::nothing>,
    for_nodes<protocol::BrokerRegistrationRequest>,
    for_nodes<protocol::BrokerHeartbeatRequest>,
    for_nodes<protocol::UnregisterBrokerRequest>,
    for_nodes<protocol::AllocateProducerIdsRequest>,
    for_nodes<protocol::AddRaftVoterRequest>,
    for_nodes<protocol::RemoveRaftVoterRequest>,
};
constexpr std::span<const ServedApi<ControllerContext>> controller_apis{controller_rows};

Result<FinishRequest> start_versions(ControllerCall call) {
  return start_api_versions(call.header, call.body, call.context.caller, keys_of(controller_apis),
                            call.context.broker);
}

}  // namespace

Result<FinishRequest> ControllerDispatcher::start(const Slice& frame, Caller& caller) {
  return start_call(controller_apis, ControllerContext{broker_, decisions_, caller}, frame);
}

bool ControllerDispatcher::take_over(Stream& stream, const Slice& first_frame,
                                     const NextFrame& next) {
  if (founding::is_inquiry(first_frame)) {
    static_cast<void>(
        founding::send_standing(stream, founding::standing_of(broker_.quorum()), clock_));
    return true;
  }
  if (!quorum::is_message_frame(first_frame)) return false;
  broker_.quorum().serve(stream, first_frame, next);
  return true;
}

ControllerServer::ControllerServer(Env& env, Broker& broker, Admission& admission)
    : broker_(broker),
      decisions_(env.tasks),
      dispatcher_(env.clock, broker, decisions_),
      gate_(env, broker),
      connections_(env, broker.config(), dispatcher_, gate_, admission) {}

Result<> ControllerServer::listen() {
  const Endpoint endpoint = TRY(broker_.config().controller_listen_endpoint());
  TRY(connections_.listen(controller_listener_name(broker_.config()), endpoint, broker_.tls()));
  return {};
}

}  // namespace faultline
