// The calls of Admin that concern the metadata quorum, the registered brokers and the cluster's
// features.
#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/add_raft_voter.h"
#include "broker/protocol/messages/describe_quorum.h"
#include "broker/protocol/messages/remove_raft_voter.h"
#include "broker/protocol/messages/unregister_broker.h"

namespace faultline::client {
namespace {

using protocol::DescribeQuorumResponse;

// Requests address the quorum's log as a topic with one partition (KIP-595).
constexpr std::string_view metadata_topic = "__cluster_metadata";
// Each voter has a single listener. Requests carry the listener's name, but the name has no effect.
constexpr std::string_view controller_listener = "CONTROLLER";

std::vector<QuorumReplica> replicas(const std::vector<DescribeQuorumResponse::ReplicaState>& said) {
  std::vector<QuorumReplica> replicas;
  for (const auto& replica : said) {
    replicas.push_back({replica.replica_id, replica.replica_directory_id, replica.log_end_offset,
                        replica.last_fetch_timestamp, replica.last_caught_up_timestamp});
  }
  return replicas;
}

/// Returns the response's entry for the quorum's only partition.
ClientResult<DescribeQuorumResponse::Topic::Partition> quorum_partition(
    const DescribeQuorumResponse& said) {
  for (const auto& topic : said.topics) {
    for (const auto& partition : topic.partitions) {
      if (topic.topic_name != metadata_topic || partition.partition_index != 0) continue;
      TRY(admin_outcome(partition, "DescribeQuorum"));
      return partition;
    }
  }
  return ClientError(Error(Errc::malformed, "the response leaves out the quorum"));
}

}  // namespace

ClientResult<QuorumDescription> Admin::describe_quorum(Time deadline) {
  protocol::DescribeQuorumRequest request;
  request.topics.push_back({std::string(metadata_topic), {{0}}});
  return retrying(deadline, [&]() -> ClientResult<QuorumDescription> {
    const auto said = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    TRY(admin_outcome(said, "DescribeQuorum"));
    const auto partition = TRY(quorum_partition(said));

    QuorumDescription quorum{partition.leader_id,           partition.leader_epoch,
                             partition.high_watermark,      replicas(partition.current_voters),
                             replicas(partition.observers), {}};
    quorum.other_history = said.other_history;
    quorum.non_voting_controllers = said.non_voting_controllers;
    quorum.problems = said.problems;
    quorum.differences = said.differences;
    quorum.running_nodes = said.running_nodes;
    for (const auto& node : said.nodes) {
      if (!node.listeners.empty())
        quorum.endpoints[node.node_id] = {node.listeners.front().host, node.listeners.front().port};
    }
    return quorum;
  });
}

ClientResult<> Admin::add_voter(const QuorumVoter& voter, Time deadline) {
  protocol::AddRaftVoterRequest request;
  request.voter_id = voter.id;
  request.voter_directory_id = voter.directory;
  request.is_move = voter.is_move;
  request.listeners.push_back(
      {std::string(controller_listener), voter.endpoint.host, voter.endpoint.port});
  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    return admin_outcome(TRY(cluster_.call_controller(request, {.deadline = deadline})),
                         "voter " + std::to_string(voter.id));
  });
}

ClientResult<> Admin::remove_voter(std::int32_t id, const Uuid& directory, Time deadline) {
  protocol::RemoveRaftVoterRequest request;
  request.voter_id = id;
  request.voter_directory_id = directory;
  return retrying(deadline, [&]() -> ClientResult<> {
    return admin_outcome(TRY(cluster_.call_controller(request, {.deadline = deadline})),
                         "voter " + std::to_string(id));
  });
}

ClientResult<> Admin::unregister_broker(std::int32_t id, Time deadline) {
  protocol::UnregisterBrokerRequest request;
  request.broker_id = id;
  return retrying(deadline, [&]() -> ClientResult<> {
    return admin_outcome(TRY(cluster_.call_controller(request, {.deadline = deadline})),
                         "broker " + std::to_string(id));
  });
}

ClientResult<> Admin::update_features(const std::map<std::string, FeatureChange>& changes,
                                      Time deadline, bool validate_only) {
  protocol::UpdateFeaturesRequest request;
  request.validate_only = validate_only;
  for (const auto& [name, change] : changes) {
    request.feature_updates.push_back(
        {name, change.level, change.type != protocol::FeatureUpgradeType::upgrade, change.type});
  }

  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    const auto said = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    TRY(admin_outcome(said, "UpdateFeatures"));
    for (const auto& result : said.results) TRY(admin_outcome(result, result.feature));
    return {};
  });
}

}  // namespace faultline::client
