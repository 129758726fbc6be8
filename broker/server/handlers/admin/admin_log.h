// Logs each administrative change with the principal that has asked for it
// (docs/guides/servers/monitor.md#administrative-changes).
//
// The broker that serves the request writes the line, because the controller does not always know
// the client. A change whose request has timed out may still be made, so it is logged too.
// Otherwise a client could hide a change by disconnecting. No line has a password, or the value of
// a setting that may be secret.
#pragma once

#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/settings/changed_settings.h"

namespace faultline {

// There is one overload for each administrative API. They may suspend.
void log_changes(HandlerContext context, const protocol::AddRaftVoterRequest& request,
                 const protocol::AddRaftVoterResponse& response);
void log_changes(HandlerContext context, const protocol::AlterClientQuotasRequest& request,
                 const protocol::AlterClientQuotasResponse& response);
void log_changes(HandlerContext context,
                 const protocol::AlterPartitionReassignmentsRequest& request,
                 const protocol::AlterPartitionReassignmentsResponse& response);
void log_changes(HandlerContext context, const protocol::AlterShareGroupOffsetsRequest& request,
                 const protocol::AlterShareGroupOffsetsResponse& response);
void log_changes(HandlerContext context, const protocol::AlterUserScramCredentialsRequest& request,
                 const protocol::AlterUserScramCredentialsResponse& response);
void log_changes(HandlerContext context, const protocol::CreateAclsRequest& request,
                 const protocol::CreateAclsResponse& response);
void log_changes(HandlerContext context, const protocol::CreatePartitionsRequest& request,
                 const protocol::CreatePartitionsResponse& response);
void log_changes(HandlerContext context, const protocol::CreateTopicsRequest& request,
                 const protocol::CreateTopicsResponse& response);
void log_changes(HandlerContext context, const protocol::DeleteAclsRequest& request,
                 const protocol::DeleteAclsResponse& response);
void log_changes(HandlerContext context, const protocol::DeleteGroupsRequest& request,
                 const protocol::DeleteGroupsResponse& response);
void log_changes(HandlerContext context, const protocol::DeleteRecordsRequest& request,
                 const protocol::DeleteRecordsResponse& response);
void log_changes(HandlerContext context, const protocol::DeleteShareGroupOffsetsRequest& request,
                 const protocol::DeleteShareGroupOffsetsResponse& response);
void log_changes(HandlerContext context, const protocol::DeleteTopicsRequest& request,
                 const protocol::DeleteTopicsResponse& response);
void log_changes(HandlerContext context, const protocol::ElectLeadersRequest& request,
                 const protocol::ElectLeadersResponse& response);
void log_changes(HandlerContext context, const protocol::OffsetDeleteRequest& request,
                 const protocol::OffsetDeleteResponse& response);
void log_changes(HandlerContext context, const protocol::RemoveRaftVoterRequest& request,
                 const protocol::RemoveRaftVoterResponse& response);
void log_changes(HandlerContext context, const protocol::UnregisterBrokerRequest& request,
                 const protocol::UnregisterBrokerResponse& response);
void log_changes(HandlerContext context, const protocol::UpdateFeaturesRequest& request,
                 const protocol::UpdateFeaturesResponse& response);
void log_changes(HandlerContext context, const protocol::WriteTxnMarkersRequest& request,
                 const protocol::WriteTxnMarkersResponse& response);
void log_changes(HandlerContext context, const ChangedSettings& changed,
                 const protocol::AlterConfigsResponse& response);
void log_changes(HandlerContext context, const ChangedSettings& changed,
                 const protocol::IncrementalAlterConfigsResponse& response);

/// Returns the response of `handler()`, and logs what it has changed if `request` is an
/// administrative request. A simulated broker logs nothing (BrokerConfig::reports_changes).
template <class Request, class Handler>
client::ResponseTo<Request> with_changes_logged(HandlerContext context, const Request& request,
                                                const Handler& handler) {
  const auto run = [&](const auto& wanted) {
    client::ResponseTo<Request> response = handler();
    if constexpr (requires { log_changes(context, wanted, response); }) {
      if (context.broker.config().reports_changes) log_changes(context, wanted, response);
    }
    return response;
  };

  if constexpr (requires { request.validate_only; }) {
    if (request.validate_only) return handler();
  }
  if constexpr (requires { changed_settings(context.broker.image(), request); }) {
    return run(changed_settings(context.broker.image(), request));
  } else {
    return run(request);
  }
}

}  // namespace faultline
