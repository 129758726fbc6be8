// refused() builds the response to a request that is refused as a whole. Every error code field
// gets the same error.
#pragma once

#include "broker/client/calls.h"
#include "broker/protocol/messages.h"
#include "broker/protocol/outcome.h"

namespace faultline {

protocol::AlterClientQuotasResponse refused(const protocol::AlterClientQuotasRequest& request,
                                            const ApiError& why);
protocol::AlterConfigsResponse refused(const protocol::AlterConfigsRequest& request,
                                       const ApiError& why);
protocol::AlterReplicaLogDirsResponse refused(const protocol::AlterReplicaLogDirsRequest& request,
                                              const ApiError& why);
protocol::AlterUserScramCredentialsResponse refused(
    const protocol::AlterUserScramCredentialsRequest& request, const ApiError& why);
protocol::CreateAclsResponse refused(const protocol::CreateAclsRequest& request,
                                     const ApiError& why);
protocol::CreatePartitionsResponse refused(const protocol::CreatePartitionsRequest& request,
                                           const ApiError& why);
protocol::CreateTopicsResponse refused(const protocol::CreateTopicsRequest& request,
                                       const ApiError& why);
protocol::DeleteAclsResponse refused(const protocol::DeleteAclsRequest& request,
                                     const ApiError& why);
protocol::DeleteTopicsResponse refused(const protocol::DeleteTopicsRequest& request,
                                       const ApiError& why);
protocol::ElectLeadersResponse refused(const protocol::ElectLeadersRequest& request,
                                       const ApiError& why);
protocol::IncrementalAlterConfigsResponse refused(
    const protocol::IncrementalAlterConfigsRequest& request, const ApiError& why);
protocol::InitProducerIdResponse refused(const protocol::InitProducerIdRequest& request,
                                         const ApiError& why);
protocol::WriteTxnMarkersResponse refused(const protocol::WriteTxnMarkersRequest& request,
                                          const ApiError& why);

/// This overload handles responses that have one error for the whole request.
template <class Request>
client::ResponseTo<Request> refused(const Request&, const ApiError& why) {
  client::ResponseTo<Request> response;
  response.error_code = why.code;
  if constexpr (requires { response.error_message; }) response.error_message = why.message;
  return response;
}

}  // namespace faultline
