// Changes the quorum's voters. The Raft core allows only one change at a time. If the reason for a
// rejection may be temporary, the change is proposed again until the request times out.
#pragma once

#include "broker/controller/service/decisions.h"

namespace faultline::control {

/// Converts the core's rejection into an error that Kafka's clients know.
inline ApiError api_error_of(raft::Rejection rejection) {
  switch (rejection) {
    case raft::Rejection::none:
    case raft::Rejection::not_leader:
    case raft::Rejection::transferring:
      return {ErrorCode::not_controller, "this node does not lead the quorum"};
    case raft::Rejection::change_in_progress:
      return {ErrorCode::request_timed_out, "another change of voters is under way"};
    case raft::Rejection::term_not_committed:
      return {ErrorCode::request_timed_out, "the leader is not established yet"};
    case raft::Rejection::not_caught_up:
      return {ErrorCode::request_timed_out, "the node does not follow the leader closely"};
    case raft::Rejection::votes_only:
      return {ErrorCode::invalid_request,
              "the node is no controller: process.roles in its properties has to name that role"};
    case raft::Rejection::already_voter:
      return {ErrorCode::duplicate_voter,
              "the node is a voter already; `faultline quorum move` changes its address"};
    case raft::Rejection::not_a_voter:
      return {ErrorCode::voter_not_found, "there is no such voter"};
    case raft::Rejection::last_voter: return {ErrorCode::invalid_request, "it is the only voter"};
    case raft::Rejection::none_would_lead:
      return {ErrorCode::invalid_request,
              "the voters that would stay are no controllers, and would never lead"};
    case raft::Rejection::majority_silent:
      return {
          ErrorCode::request_timed_out,
          "too few of the voters that would stay are heard of: remove those that are gone first"};
  }
  return {ErrorCode::unknown_server_error, std::string(raft::to_string(rejection))};
}

template <class Propose>
Outcome<> ControllerService::change_voters(Time deadline, Propose&& propose) {
  constexpr Duration pause = 20ms;  // A new voter that is alive responds within this time.
  for (;;) {
    const raft::ProposalOutcome outcome = TRY(Outcome<raft::ProposalOutcome>(propose()));
    if (outcome.rejection == raft::Rejection::none) return wait_committed(outcome.last, deadline);
    ApiError rejection = api_error_of(outcome.rejection);
    const bool may_pass = rejection.code == ErrorCode::request_timed_out;
    // A permanent error is based on this node's voter set, which may be stale if it no longer
    // leads.
    if (!may_pass) TRY(confirm_leadership(deadline));
    const Time next = after(env_.clock.now(), pause);
    if (!may_pass || next > deadline || !sleep_until(next)) return rejection;
  }
}

}  // namespace faultline::control
