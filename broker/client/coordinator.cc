#include "broker/client/coordinator.h"

#include <fmt/format.h>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/protocol/messages/find_coordinator.h"

namespace faultline::client {

using protocol::ErrorCode;

ClientResult<std::int32_t> Coordinator::find(Time deadline) {
  if (broker_.has_value()) return *broker_;

  protocol::FindCoordinatorRequest request;
  request.key = key_;
  request.key_type = static_cast<std::int8_t>(kind_);
  request.coordinator_keys = {key_};

  // The client asks the brokers in turn, because an isolated broker keeps reporting the old
  // coordinator.
  ClientResult<protocol::FindCoordinatorResponse> response =
      cluster_.call_next(informant_, request, {.deadline = deadline});
  if (!response) {
    ClientError error = std::move(response).error();
    error.definite = true;
    return error;
  }

  const auto take = [this](const auto& found) -> ClientResult<std::int32_t> {
    if (found.error_code != ErrorCode::none) {
      cluster_.observe({protocol::ApiKey::find_coordinator, found.error_code});
      return ClientError(found.error_code, "FindCoordinator for " + key_);
    }
    if (std::cmp_less(found.node_id, 0) || found.port <= 0 || found.port > UINT16_MAX) {
      return Error(Errc::malformed, "FindCoordinator names no broker");
    }
    cluster_.add_broker(found.node_id, {found.host, static_cast<std::uint16_t>(found.port)});
    broker_ = found.node_id;
    return found.node_id;
  };
  return response->coordinators.empty() ? take(*response) : take(response->coordinators.front());
}

// A simulated run can use these probes to trigger faults.
void Coordinator::reach_probe_of(protocol::ApiKey api, std::int32_t broker) {
  using protocol::ApiKey;
  switch (api) {
    case ApiKey::join_group: return reachable(probes::member_joins, broker);
    case ApiKey::sync_group: return reachable(probes::member_syncs, broker);
    case ApiKey::heartbeat:
    case ApiKey::share_group_heartbeat:
    case ApiKey::consumer_group_heartbeat: return reachable(probes::member_heartbeats, broker);
    case ApiKey::leave_group: return reachable(probes::member_leaves, broker);
    case ApiKey::offset_commit: return reachable(probes::member_commits, broker);
    case ApiKey::offset_fetch: return reachable(probes::member_fetches_offsets, broker);
    case ApiKey::init_producer_id: return reachable(probes::producer_inits, broker);
    case ApiKey::add_partitions_to_txn:
    case ApiKey::add_offsets_to_txn: return reachable(probes::producer_adds, broker);
    case ApiKey::txn_offset_commit: return reachable(probes::producer_sends_offsets, broker);
    case ApiKey::end_txn: return reachable(probes::producer_ends, broker);
    default: return;
  }
}

/// Converts a response's error code to a ClientError, and forgets the coordinator if it may have
/// moved.
ClientError Coordinator::refused(protocol::ApiKey api, ErrorCode code) {
  // A coordinator also returns these errors after it has appended records that it could not commit.
  // The next coordinator may have those records.
  const bool moved = code == ErrorCode::not_coordinator ||
                     code == ErrorCode::coordinator_not_available ||
                     code == ErrorCode::request_timed_out;
  if (moved) broker_.reset();
  return ClientError(code, fmt::format("{} for {}", protocol::to_string(api), key_))
      .indefinite_if(moved || code == ErrorCode::unknown_server_error);
}

}  // namespace faultline::client
