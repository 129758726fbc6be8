// Changes the quorum's voters. The Raft core allows only one change at a time. If the reason for a
// rejection may be temporary, the change is proposed again until the request times out.
#pragma once

#include <fmt/format.h>

#include <string>

#include "broker/controller/service/decisions.h"

namespace faultline::control {

/// Returns a text such as "no response from node 2, node 3", or "" if all voters have responded.
inline std::string silence_in(const raft::ProposalOutcome& outcome) {
  std::string text;
  for (const raft::NodeId node : outcome.silent)
    text += fmt::format("{} node {}", text.empty() ? "no response from" : ",", node.value());
  return text;
}

/// Converts the core's rejection into an error that Kafka's clients know. They repeat a request
/// that has timed out, and would hide the reason until their own timeout.
inline ApiError api_error_of(const raft::ProposalOutcome& outcome) {
  switch (outcome.rejection) {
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
              "the node is a voter already; `faultline quorum move` changes its address, and a "
              "node with a new directory needs `faultline quorum remove` first"};
    case raft::Rejection::not_a_voter:
      return {ErrorCode::voter_not_found, "there is no such voter"};
    case raft::Rejection::last_voter: return {ErrorCode::invalid_request, "it is the only voter"};
    case raft::Rejection::none_would_lead:
      return {ErrorCode::invalid_request,
              outcome.silent.empty()
                  ? "the voters that would stay are no controllers, and would never lead"
                  : silence_in(outcome) +
                        ", and the other voters that would stay are no "
                        "controllers, so the quorum would have no leader"};
    case raft::Rejection::awaiting_responses:
      return {ErrorCode::request_timed_out, "the leader waits for the voters to respond"};
    case raft::Rejection::majority_silent:
      return {ErrorCode::invalid_request,
              silence_in(outcome) +
                  ", so the quorum would have no majority after this change; "
                  "first start the voters that are down, or remove them"};
    case raft::Rejection::new_voter_silent:
      return {ErrorCode::invalid_request,
              silence_in(outcome) + "; a node must run and reach the leader to become a voter"};
  }
  return {ErrorCode::unknown_server_error, std::string(raft::to_string(outcome.rejection))};
}

template <class Propose>
Outcome<> ControllerService::change_voters(Time deadline, Propose&& propose) {
  // A voter that is alive usually responds within 20 ms. That counts only for an election timeout.
  const Duration pause = std::min<Duration>(20ms, node_.core().config().election_timeout / 2);
  for (;;) {
    const raft::ProposalOutcome outcome = TRY(Outcome<raft::ProposalOutcome>(propose()));
    if (outcome.rejection == raft::Rejection::none) return wait_committed(outcome.last, deadline);
    ApiError rejection = api_error_of(outcome);
    const bool may_pass = rejection.code == ErrorCode::request_timed_out;
    // A permanent error is based on this node's voter set, which may be stale if it no longer
    // leads. Silence is a fact either way, and may be the reason why no majority would confirm.
    if (!may_pass && outcome.silent.empty()) TRY(confirm_leadership(deadline));
    const Time next = after(env_.clock.now(), pause);
    if (!may_pass || next > deadline || !sleep_until(next)) return rejection;
  }
}

}  // namespace faultline::control
