// Envelope: the controller checks a forwarded request against its own ACLs, because the broker's
// ACLs may be stale. The fiber does not suspend between the check and the decision, so the ACL that
// allowed a request cannot be removed in between.
//
// A forwarded request is authorized twice: the broker's check keeps clients without rights away
// from the controller, and holds while the controller has no authorizer yet. A cluster with neither
// an authorizer nor ACLs sends no envelopes.
#include "broker/controller/service/envelope.h"

#include <array>

#include "broker/controller/service/controller_service.h"
#include "broker/security/access/rules.h"

namespace faultline::control {
namespace {

using acl::Operation;

struct ForwardedApi {
  protocol::ApiKey key;
  /// Returns the response without a header. The errors are the same as for decode.
  Result<Slice> (*serve)(ControllerService& service, const access::Access& client,
                         codec::Reader& body, codec::Version version);
};

template <class Request, access::Rule<Request> rule>
Result<Slice> serve_forwarded(ControllerService& service, const access::Access& client,
                              codec::Reader& body, codec::Version version) {
  Request request = TRY(protocol::decode<Request>(body, version));
  const auto response =
      access::screen(rule, client, request, version, [&] { return service.handle(request); });
  codec::Encoder encoder;
  protocol::encode(encoder, response, version);
  return concatenate(std::move(encoder).finish());
}

template <class Request, access::Rule<Request> rule>
constexpr ForwardedApi forwarded{Request::api_key, serve_forwarded<Request, rule>};

/// The requests that an envelope may contain. Their access rules are the same as in
/// broker/server/dispatch.cc.
constexpr std::array forwarded_apis{
    forwarded<protocol::CreateTopicsRequest, rule::create_topics>,
    forwarded<protocol::DeleteTopicsRequest, rule::delete_topics>,
    forwarded<protocol::CreateAclsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::DeleteAclsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::AlterConfigsRequest, rule::alter_configs>,
    forwarded<protocol::CreatePartitionsRequest, rule::alter_topics>,
    forwarded<protocol::ElectLeadersRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::IncrementalAlterConfigsRequest, rule::alter_configs>,
    forwarded<protocol::AlterPartitionReassignmentsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::ListPartitionReassignmentsRequest, rule::cluster<Operation::describe>>,
    forwarded<protocol::AlterClientQuotasRequest, rule::cluster<Operation::alter_configs>>,
    forwarded<protocol::AlterUserScramCredentialsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::DescribeQuorumRequest, rule::cluster<Operation::describe>>,
    forwarded<protocol::UpdateFeaturesRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::UnregisterBrokerRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::AddRaftVoterRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::RemoveRaftVoterRequest, rule::cluster<Operation::alter>>,
};

Result<Slice> serve_contents(ControllerService& service,
                             const protocol::EnvelopeRequest& envelope) {
  if (!envelope.request_principal) return Error(Errc::malformed, "an envelope without a principal");
  codec::Reader reader(Slice::copy_of(as_text(envelope.request_data)));
  const protocol::RequestHeader header = TRY(protocol::decode_request_header(reader));
  const access::Access client = service.access_of(
      {as_text(*envelope.request_principal), as_text(envelope.client_host_address)});
  for (const ForwardedApi& api : forwarded_apis) {
    if (api.key == header.api_key) return api.serve(service, client, reader, header.api_version);
  }
  return Error(Errc::unsupported, "brokers do not forward this request");
}

Blob blob_of(Bytes bytes) { return {bytes.begin(), bytes.end()}; }

}  // namespace

protocol::EnvelopeRequest wrap(const std::vector<Slice>& frame, const acl::Requester& client) {
  return {blob_of(concatenate(frame).from(protocol::frame_length_bytes)),
          blob_of(as_bytes(client.principal)), blob_of(as_bytes(client.host))};
}

protocol::EnvelopeResponse ControllerService::handle(const protocol::EnvelopeRequest& request) {
  if (!wait_for_turn() || !active()) return {std::nullopt, ErrorCode::not_controller};
  const Result<Slice> response = serve_contents(*this, request);
  if (!response) return {std::nullopt, ErrorCode::invalid_request};
  return {blob_of(*response), ErrorCode::none};
}

}  // namespace faultline::control
