// Translates AddRaftVoter between wire messages and quorum calls. The voter must answer at the
// address that the request names.
#include "broker/protocol/messages/add_raft_voter.h"

#include "broker/controller/service/voter_changes.h"
#include "quorum/wire/convert.h"

namespace faultline::control {

namespace {

using protocol::AddRaftVoterRequest;
using protocol::AddRaftVoterResponse;

Outcome<raft::Voter> parse(const AddRaftVoterRequest& request, const std::string& cluster_id) {
  if (request.cluster_id && *request.cluster_id != cluster_id) {
    return ApiError(ErrorCode::inconsistent_cluster_id, "this is cluster " + cluster_id);
  }
  if (request.voter_id < 0 || request.voter_directory_id.is_zero()) {
    return ApiError(ErrorCode::invalid_request, "a voter has an id and a directory");
  }
  if (request.listeners.empty())
    return ApiError(ErrorCode::invalid_request, "a voter listens somewhere");
  const auto& listener = request.listeners.front();
  return raft::Voter{
      {raft::NodeId(request.voter_id), quorum::wire::directory_of(request.voter_directory_id)},
      to_string(Endpoint{listener.host, listener.port})};
}

/// Returns whether the core may accept the voter. If not, its own rejection says more than a failed
/// check of the address would.
bool is_candidate(const raft::Core& core, const raft::ReplicaKey& key, bool is_move) {
  const auto* const leader = std::get_if<raft::Leader>(&core.role());
  if (leader == nullptr || is_move) return leader != nullptr && core.voters().contains(key);
  const auto peer = leader->peers.find(key);
  return peer != leader->peers.end() && !peer->second.votes_only &&
         core.voters().find(key.node) == nullptr;
}

Outcome<> check_address(quorum::Node& node, const raft::Voter& voter) {
  const Result<Endpoint> address = parse_endpoint(voter.endpoint);
  // The leader's own machine would reach this address, but no other machine would.
  if (address && (address->host == "0.0.0.0" || address->host == "::"))
    return ApiError(ErrorCode::invalid_request,
                    voter.endpoint + " names no machine; give the node's host name or IP address");
  const Result<> answered = address ? node.check_address(voter.key, *address) : address.error();
  if (answered) return {};
  // A client repeats a request that has timed out. A slow lookup may have ended by then.
  const bool may_pass = answered.error() == Errc::timed_out || answered.error() == Errc::cancelled;
  return ApiError(may_pass ? ErrorCode::request_timed_out : ErrorCode::invalid_request,
                  answered.error().detail + "; give the address of its controller.listeners");
}

}  // namespace

AddRaftVoterResponse ControllerService::handle(const AddRaftVoterRequest& request) {
  const auto add = [&]() -> Outcome<> {
    const raft::Voter voter = TRY(parse(request, cluster_id_));
    bool is_checked = false;
    return change_voters(deadline_in(request.timeout_ms), [&]() -> Outcome<raft::ProposalOutcome> {
      if (!is_checked && is_candidate(node_.core(), voter.key, request.is_move)) {
        TRY(check_address(node_, voter));
        is_checked = true;
      }
      return request.is_move ? node_.move_voter(voter) : node_.add_voter(voter);
    });
  };
  AddRaftVoterResponse response;
  set_outcome(response, add());
  return response;
}

}  // namespace faultline::control
