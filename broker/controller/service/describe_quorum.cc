// Handles DescribeQuorum, which reports where each node's log ends, as far as the quorum's leader
// knows. Kafka counts offsets from 0 and reports the offset after the last entry. The quorum's
// indexes start at 1, and the reported number is the last index plus one.
#include "broker/protocol/messages/describe_quorum.h"

#include <string_view>
#include <variant>

#include "broker/controller/service/decisions.h"
#include "broker/metadata/topic_name.h"
#include "quorum/wire/convert.h"

namespace faultline::control {

namespace {

using protocol::DescribeQuorumRequest;
using protocol::DescribeQuorumResponse;
using Partition = DescribeQuorumResponse::Topic::Partition;

std::int64_t end_offset(raft::Index last) { return raft::next_after(last).value(); }

/// Returns a replica state with only the ids filled in.
DescribeQuorumResponse::ReplicaState named(const raft::ReplicaKey& key) {
  DescribeQuorumResponse::ReplicaState state;
  state.replica_id = key.node.value();
  state.replica_directory_id = quorum::wire::uuid_of(key.directory);
  return state;
}

Partition describe(const raft::Core& core, const raft::Leader& leader, Clock& clock) {
  const std::int64_t now_ms = to_unix_ms(clock.wall_now());
  const raft::Index end = core.log().last().index;
  const auto describe_peer = [&](const raft::ReplicaKey& key, const raft::Progress& peer) {
    DescribeQuorumResponse::ReplicaState state = named(key);
    state.log_end_offset = end_offset(peer.match);
    const auto silence =
        std::chrono::duration_cast<std::chrono::milliseconds>(clock.now() - peer.heard);
    state.last_fetch_timestamp = now_ms - silence.count();
    if (peer.match == end) state.last_caught_up_timestamp = state.last_fetch_timestamp;
    return state;
  };

  Partition described;
  described.leader_id = core.self().node.value();
  described.leader_epoch = core.term().value();
  described.high_watermark = end_offset(core.commit_index());

  for (const raft::Voter& voter : core.voters()) {
    const auto peer = leader.peers.find(voter.key);
    if (voter.key == core.self()) {
      DescribeQuorumResponse::ReplicaState self = named(voter.key);
      self.log_end_offset = end_offset(end);
      self.last_fetch_timestamp = now_ms;
      self.last_caught_up_timestamp = now_ms;
      described.current_voters.push_back(self);
    } else if (peer != leader.peers.end()) {
      described.current_voters.push_back(describe_peer(peer->first, peer->second));
    } else {
      described.current_voters.push_back(named(voter.key));
    }
  }

  for (const auto& [key, peer] : leader.peers) {
    if (!core.voters().contains(key)) described.observers.push_back(describe_peer(key, peer));
  }
  return described;
}

DescribeQuorumResponse refused(const ApiError& why) {
  DescribeQuorumResponse response;
  set_outcome(response, Outcome<>(why));
  return response;
}

}  // namespace

DescribeQuorumResponse ControllerService::handle(const DescribeQuorumRequest& request) {
  const raft::Core& core = node_.core();
  const auto* leader = std::get_if<raft::Leader>(&core.role());
  const ApiError not_leader(ErrorCode::not_controller, "this node does not lead the quorum");
  if (leader == nullptr) return refused(not_leader);

  const std::uint64_t earlier_round = leader->read_round;
  const Outcome<> confirmed = confirm_leadership(deadline_in(default_timeout_ms));
  if (!confirmed) return refused(confirmed.error());
  const Result<std::vector<raft::NodeProblem>> problems = node_.problems_after(earlier_round);
  if (!problems) return refused(not_leader);
  leader = &std::get<raft::Leader>(core.role());

  DescribeQuorumResponse response;
  for (const std::vector<raft::NodeProblem>& found : {*problems, node_.findings()}) {
    for (const raft::NodeProblem& problem : found) {
      const bool is_advice = problem.kind == raft::NodeProblem::Kind::different_voters ||
                             problem.kind == raft::NodeProblem::Kind::unprotected;
      (is_advice ? response.differences : response.problems)
          .push_back({static_cast<std::int8_t>(problem.kind), problem.node.value(), problem.what});
    }
  }
  for (const raft::NodeId node : node_.running_nodes())
    response.running_nodes.push_back(node.value());

  // Describe the quorum only once, however often the request asks for it, because the response
  // names every broker.
  bool described = false;
  for (const auto& topic : request.topics) {
    auto& responses = response.topics.emplace_back();
    responses.topic_name = topic.topic_name;
    for (const auto& partition : topic.partitions) {
      const bool known =
          topic.topic_name == metadata::metadata_log_name && partition.partition_index == 0;
      if (known && std::exchange(described, true)) continue;
      Partition result = known ? describe(core, *leader, env_.clock) : Partition();
      result.partition_index = partition.partition_index;
      if (!known) result.error_code = ErrorCode::unknown_topic_or_partition;
      responses.partitions.push_back(std::move(result));
    }
  }

  for (const raft::Voter& voter : core.voters()) {
    const Result<Endpoint> logged = parse_endpoint(voter.endpoint);
    const std::optional<Endpoint> at = logged ? *logged : node_.endpoint_of(voter.key.node);
    if (at)
      response.nodes.push_back({voter.key.node.value(), {{"CONTROLLER", at->host, at->port}}});
  }

  response.other_history = node_.nodes_of_other_histories();
  for (const auto& [key, peer] : leader->peers) {
    const bool is_controller = node_.config().bootstrap.contains(key.node);
    if (is_controller && !core.voters().contains(key))
      response.non_voting_controllers.push_back(key.node.value());
  }
  return response;
}

}  // namespace faultline::control
