#include "broker/server/controller_server.h"

#include <array>
#include <memory>

#include "broker/protocol/messages.h"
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

template <class Request>
constexpr bool allows_unauthenticated =
    control::is_any_of<Request, protocol::DescribeClusterRequest, protocol::DescribeQuorumRequest>;

/// Does not decode the request. If the response has no error code of its own, the connection ends without one.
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
    return Error(Errc::unsupported, "only members of the cluster may send this request to a controller");
  }
}

/// For requests that the active controller decides. If this node's controller is not active, it refuses them. All requests of a
/// connection run at once, each in a fiber, and are answered in order: a slow decision must not delay the heartbeats behind it.
template <class Request>
Result<FinishRequest> start_decision(ControllerCall call) {
  if (!call.context.caller.is_node) {
    if constexpr (allows_unauthenticated<Request>) {
      return defer_call<Request>(std::move(call), [](const ControllerCall& taken, const Request& request) {
        return taken.context.broker.controller_service()->handle(request);
      });
    } else {
      return reject_unauthenticated<client::ResponseTo<Request>>(call);
    }
  }
  struct Decision {
    Request request;
    client::ResponseTo<Request> response;
    Event made;
  };
  const auto decision = std::make_shared<Decision>();  // shared with the connection, which may be gone before the decision
  protocol::Reader reader(call.body);
  reader.be_lenient();  // in a cluster without a key, clients count as nodes
  decision->request = TRY(protocol::decode<Request>(reader, call.header.api_version));
  call.context.decisions.spawn("decision", [decision, &service = *call.context.broker.controller_service()] {
    if (!control::may_be_repeated<Request>) maybe_yield_before(control::usual_decision_time);  // a client's, passed on
    decision->response = service.handle(decision->request);
    decision->made.set();
  });
  return FinishRequest([header = std::move(call.header), decision]() -> Result<Reply> {
    TRY(decision->made.wait());
    return reply_to(header, decision->response);
  });
}

Result<FinishRequest> start_versions(ControllerCall call);

constexpr std::array controller_rows{
    ServedApi<ControllerContext>{ApiKey::api_versions, start_versions},
    ServedApi<ControllerContext>{ApiKey::sasl_handshake, start_outside_login<protocol::SaslHandshakeResponse>},
    ServedApi<ControllerContext>{ApiKey::sasl_authenticate, start_outside_login<protocol::SaslAuthenticateResponse>},
    ServedApi<ControllerContext>{ApiKey::create_topics, start_decision<protocol::CreateTopicsRequest>},
    ServedApi<ControllerContext>{ApiKey::delete_topics, start_decision<protocol::DeleteTopicsRequest>},
    ServedApi<ControllerContext>{ApiKey::alter_configs, start_decision<protocol::AlterConfigsRequest>},
    ServedApi<ControllerContext>{ApiKey::create_partitions, start_decision<protocol::CreatePartitionsRequest>},
    ServedApi<ControllerContext>{ApiKey::elect_leaders, start_decision<protocol::ElectLeadersRequest>},
    ServedApi<ControllerContext>{ApiKey::incremental_alter_configs, start_decision<protocol::IncrementalAlterConfigsRequest>},
    ServedApi<ControllerContext>{ApiKey::alter_partition_reassignments,
                                 start_decision<protocol::AlterPartitionReassignmentsRequest>},
    ServedApi<ControllerContext>{ApiKey::list_partition_reassignments,
                                 start_decision<protocol::ListPartitionReassignmentsRequest>},
    ServedApi<ControllerContext>{ApiKey::alter_user_scram_credentials,
                                 start_decision<protocol::AlterUserScramCredentialsRequest>},
    ServedApi<ControllerContext>{ApiKey::describe_quorum, start_decision<protocol::DescribeQuorumRequest>},
    ServedApi<ControllerContext>{ApiKey::alter_partition, start_decision<protocol::AlterPartitionRequest>},
    ServedApi<ControllerContext>{ApiKey::update_features, start_decision<protocol::UpdateFeaturesRequest>},
    ServedApi<ControllerContext>{ApiKey::describe_cluster, start_decision<protocol::DescribeClusterRequest>},
    ServedApi<ControllerContext>{ApiKey::broker_registration, start_decision<protocol::BrokerRegistrationRequest>},
    ServedApi<ControllerContext>{ApiKey::broker_heartbeat, start_decision<protocol::BrokerHeartbeatRequest>},
    ServedApi<ControllerContext>{ApiKey::unregister_broker, start_decision<protocol::UnregisterBrokerRequest>},
    ServedApi<ControllerContext>{ApiKey::allocate_producer_ids, start_decision<protocol::AllocateProducerIdsRequest>},
    ServedApi<ControllerContext>{ApiKey::add_raft_voter, start_decision<protocol::AddRaftVoterRequest>},
    ServedApi<ControllerContext>{ApiKey::remove_raft_voter, start_decision<protocol::RemoveRaftVoterRequest>},
};
constexpr std::span<const ServedApi<ControllerContext>> controller_apis{controller_rows};

Result<FinishRequest> start_versions(ControllerCall call) {
  return start_api_versions(call.header, call.body, call.context.caller, keys_of(controller_apis), call.context.broker.image());
}

}  // namespace

Result<FinishRequest> ControllerDispatcher::start(const Slice& frame, Caller& caller) {
  return start_call(controller_apis, ControllerContext{broker_, decisions_, caller}, frame);
}

bool ControllerDispatcher::take_over(Stream& stream, const Slice& first_frame, const NextFrame& next) {
  if (!quorum::is_message_frame(first_frame)) return false;
  broker_.quorum().serve(stream, first_frame, next);
  return true;
}

ControllerServer::ControllerServer(Env& env, Broker& broker, Admission& admission)
    : broker_(broker),
      decisions_(env.tasks),
      dispatcher_(broker, decisions_),
      connections_(env, broker.config(), dispatcher_, admission) {}

Result<> ControllerServer::listen() {
  const Endpoint endpoint = TRY(broker_.config().controller_listen_endpoint());
  TRY(connections_.listen(controller_listener_name(broker_.config()), endpoint));
  return {};
}

}  // namespace faultline
