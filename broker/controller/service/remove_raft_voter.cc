// Translates RemoveRaftVoter between wire messages and quorum calls.
#include "broker/protocol/messages/remove_raft_voter.h"

#include "broker/controller/service/voter_changes.h"
#include "quorum/wire/convert.h"

namespace faultline::control {

protocol::RemoveRaftVoterResponse ControllerService::handle(
    const protocol::RemoveRaftVoterRequest& request) {
  const auto remove = [&]() -> Outcome<> {
    if (request.cluster_id && *request.cluster_id != cluster_id_) {
      return ApiError(ErrorCode::inconsistent_cluster_id, "this is cluster " + cluster_id_);
    }
    const raft::ReplicaKey voter{raft::NodeId(request.voter_id),
                                 quorum::wire::directory_of(request.voter_directory_id)};
    return change_voters(deadline_in(default_timeout_ms),
                         [&] { return node_.remove_voter(voter); });
  };
  protocol::RemoveRaftVoterResponse response;
  set_outcome(response, remove());
  return response;
}

}  // namespace faultline::control
