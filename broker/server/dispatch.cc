#include "broker/server/dispatch.h"

#include <array>

#include "broker/server/dispatch_table.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/groups/handlers.h"
#include "broker/server/handlers/transactions/handlers.h"

namespace faultline {
namespace {

using protocol::ApiKey;
using BrokerCall = Call<HandlerContext>;

constexpr Duration metadata_timeout = 1s;  // then the client does better to ask another broker

template <class Request>
Result<FinishRequest> defer_handled(BrokerCall call) {
  return defer_call<Request>(std::move(call), [](const BrokerCall& taken, const Request& request) {
    if constexpr (requires { handle(taken.context, request, taken.header.api_version); }) {
      return handle(taken.context, request, taken.header.api_version);
    } else {
      return handle(taken.context, request);
    }
  });
}

/// For the APIs that the active controller answers (broker/controller/service).
template <class Request>
Result<FinishRequest> defer_forwarded(BrokerCall call) {
  return defer_call<Request>(std::move(call),
                             [](const BrokerCall& taken, const Request& request) { return forward(taken.context, request); });
}

/// For responses whose size only the handler can tell. They are charged like the records of a fetch.
template <class Request>
Result<FinishRequest> defer_view(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    Request request;
    MemoryCharge memory = TRY(decode_call(call, request));
    MemoryCharge described(call.context.caller.memory.records);
    const auto response = TRY(view(call.context, request, described));
    Reply reply = reply_to(call.header, response, std::move(memory));
    described.correct_to(reply.frame.front().held_bytes());
    reply.records = std::move(described);
    return reply;
  });
}

template <class Request>
Result<FinishRequest> defer_for_group(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    Request request;
    MemoryCharge memory = TRY(decode_call(call, request));
    GroupCall group_call{call.context, call.header, MemoryCharge(call.context.caller.memory.records)};
    Reply reply = reply_to(call.header, handle(group_call, request), std::move(memory));
    reply.records = std::move(group_call.memory);
    return reply;
  });
}

Result<FinishRequest> defer_fetch(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    protocol::FetchRequest request;
    MemoryCharge memory = TRY(decode_call(call, request));
    FetchResult response = TRY(handle_fetch(call.context, request, call.header.api_version));
    Reply reply = reply_to(call.header, response.response, std::move(memory));
    reply.records = std::move(response.memory);
    return reply;
  });
}

Result<FinishRequest> start_produce_request(BrokerCall call) {
  protocol::ProduceRequest request;
  MemoryCharge memory = TRY(decode_call(call, request));
  const bool answered = request.acks != 0;
  FinishProduce finish = start_produce(call.context, request, call.header.api_version, std::move(memory));
  return FinishRequest([header = std::move(call.header), answered, finish = std::move(finish)]() -> Result<Reply> {
    const protocol::ProduceResponse response = TRY(finish());
    return answered ? reply_to(header, response) : Reply{};
  });
}

Result<FinishRequest> start_versions(BrokerCall call);

/// The APIs that a broker serves. ApiVersions answers with exactly this list.
constexpr std::array broker_rows{
    ServedApi<HandlerContext>{ApiKey::produce, start_produce_request},
    ServedApi<HandlerContext>{ApiKey::fetch, defer_fetch},
    ServedApi<HandlerContext>{ApiKey::list_offsets, defer_handled<protocol::ListOffsetsRequest>},
    ServedApi<HandlerContext>{ApiKey::metadata, defer_handled<protocol::MetadataRequest>},
    ServedApi<HandlerContext>{ApiKey::offset_commit, defer_for_group<protocol::OffsetCommitRequest>},
    ServedApi<HandlerContext>{ApiKey::offset_fetch, defer_for_group<protocol::OffsetFetchRequest>},
    ServedApi<HandlerContext>{ApiKey::find_coordinator, defer_handled<protocol::FindCoordinatorRequest>},
    ServedApi<HandlerContext>{ApiKey::join_group, defer_for_group<protocol::JoinGroupRequest>},
    ServedApi<HandlerContext>{ApiKey::heartbeat, defer_for_group<protocol::HeartbeatRequest>},
    ServedApi<HandlerContext>{ApiKey::leave_group, defer_for_group<protocol::LeaveGroupRequest>},
    ServedApi<HandlerContext>{ApiKey::sync_group, defer_for_group<protocol::SyncGroupRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_groups, defer_for_group<protocol::DescribeGroupsRequest>},
    ServedApi<HandlerContext>{ApiKey::list_groups, defer_for_group<protocol::ListGroupsRequest>},
    ServedApi<HandlerContext>{ApiKey::sasl_handshake, start_outside_login<protocol::SaslHandshakeResponse>},
    ServedApi<HandlerContext>{ApiKey::api_versions, start_versions},
    ServedApi<HandlerContext>{ApiKey::create_topics, defer_handled<protocol::CreateTopicsRequest>},
    ServedApi<HandlerContext>{ApiKey::delete_topics, defer_handled<protocol::DeleteTopicsRequest>},
    ServedApi<HandlerContext>{ApiKey::delete_records, defer_handled<protocol::DeleteRecordsRequest>},
    ServedApi<HandlerContext>{ApiKey::init_producer_id, defer_handled<protocol::InitProducerIdRequest>},
    ServedApi<HandlerContext>{ApiKey::offset_for_leader_epoch, defer_handled<protocol::OffsetForLeaderEpochRequest>},
    ServedApi<HandlerContext>{ApiKey::add_partitions_to_txn, defer_handled<protocol::AddPartitionsToTxnRequest>},
    ServedApi<HandlerContext>{ApiKey::add_offsets_to_txn, defer_handled<protocol::AddOffsetsToTxnRequest>},
    ServedApi<HandlerContext>{ApiKey::end_txn, defer_handled<protocol::EndTxnRequest>},
    ServedApi<HandlerContext>{ApiKey::write_txn_markers, defer_handled<protocol::WriteTxnMarkersRequest>},
    ServedApi<HandlerContext>{ApiKey::txn_offset_commit, defer_for_group<protocol::TxnOffsetCommitRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_configs, defer_handled<protocol::DescribeConfigsRequest>},
    ServedApi<HandlerContext>{ApiKey::alter_configs, defer_handled<protocol::AlterConfigsRequest>},
    ServedApi<HandlerContext>{ApiKey::alter_replica_log_dirs, defer_handled<protocol::AlterReplicaLogDirsRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_log_dirs, defer_handled<protocol::DescribeLogDirsRequest>},
    ServedApi<HandlerContext>{ApiKey::sasl_authenticate, start_outside_login<protocol::SaslAuthenticateResponse>},
    ServedApi<HandlerContext>{ApiKey::create_partitions, defer_forwarded<protocol::CreatePartitionsRequest>},
    ServedApi<HandlerContext>{ApiKey::delete_groups, defer_for_group<protocol::DeleteGroupsRequest>},
    ServedApi<HandlerContext>{ApiKey::elect_leaders, defer_forwarded<protocol::ElectLeadersRequest>},
    ServedApi<HandlerContext>{ApiKey::incremental_alter_configs, defer_handled<protocol::IncrementalAlterConfigsRequest>},
    ServedApi<HandlerContext>{ApiKey::alter_partition_reassignments,
                              defer_forwarded<protocol::AlterPartitionReassignmentsRequest>},
    ServedApi<HandlerContext>{ApiKey::list_partition_reassignments, defer_forwarded<protocol::ListPartitionReassignmentsRequest>},
    ServedApi<HandlerContext>{ApiKey::offset_delete, defer_for_group<protocol::OffsetDeleteRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_user_scram_credentials,
                              defer_handled<protocol::DescribeUserScramCredentialsRequest>},
    ServedApi<HandlerContext>{ApiKey::alter_user_scram_credentials, defer_forwarded<protocol::AlterUserScramCredentialsRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_quorum, defer_forwarded<protocol::DescribeQuorumRequest>},
    ServedApi<HandlerContext>{ApiKey::update_features, defer_handled<protocol::UpdateFeaturesRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_cluster, defer_handled<protocol::DescribeClusterRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_producers, defer_view<protocol::DescribeProducersRequest>},
    ServedApi<HandlerContext>{ApiKey::unregister_broker, defer_forwarded<protocol::UnregisterBrokerRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_transactions, defer_view<protocol::DescribeTransactionsRequest>},
    ServedApi<HandlerContext>{ApiKey::list_transactions, defer_view<protocol::ListTransactionsRequest>},
    ServedApi<HandlerContext>{ApiKey::consumer_group_heartbeat, defer_for_group<protocol::ConsumerGroupHeartbeatRequest>},
    ServedApi<HandlerContext>{ApiKey::consumer_group_describe, defer_for_group<protocol::ConsumerGroupDescribeRequest>},
    ServedApi<HandlerContext>{ApiKey::list_config_resources, defer_handled<protocol::ListConfigResourcesRequest>},
    ServedApi<HandlerContext>{ApiKey::describe_topic_partitions, defer_handled<protocol::DescribeTopicPartitionsRequest>},
    ServedApi<HandlerContext>{ApiKey::add_raft_voter, defer_forwarded<protocol::AddRaftVoterRequest>},
    ServedApi<HandlerContext>{ApiKey::remove_raft_voter, defer_forwarded<protocol::RemoveRaftVoterRequest>},
};
constexpr std::span<const ServedApi<HandlerContext>> broker_apis{broker_rows};

/// A follower that has got another partition sends this request behind its fetch, to end the long poll.
Result<FinishRequest> start_versions(BrokerCall call) {
  FinishRequest finish =
      TRY(start_api_versions(call.header, call.body, call.context.caller, keys_of(broker_apis), call.context.broker.image()));
  Caller& caller = call.context.caller;
  if (!caller.is_node) return finish;
  caller.polls.interrupt();
  return FinishRequest([&caller, finish = std::move(finish)] {
    caller.polls.resume();
    return finish();
  });
}

Result<> with_reason(const Result<>& waited, std::string_view reason) {
  if (!waited && waited.error() == Errc::timed_out) return Error(Errc::timed_out, std::string(reason));
  return waited;
}

}  // namespace

Result<const metadata::ClusterImage*> Dispatcher::current_metadata() {
  if (!caught_up_) {
    TRY(with_reason(broker_.wait_caught_up(after(env_.clock.now(), metadata_timeout)),
                    "the broker has not caught up with the metadata yet"));
  }
  caught_up_ = true;
  return &broker_.image();
}

// A broker that starts has old metadata or none, and would deny topics that exist. ApiVersions is answered all the same: some
// clients take a broker that closes the connection instead for a very old one.
//
// Clients keep the list of brokers that they get, and some do not ask again after an empty one. So the first list has this broker
// in it, as in Kafka, and no list is empty.
Result<FinishRequest> Dispatcher::start(const Slice& frame, Caller& caller) {
  const HandlerContext context{env_, broker_, forwarding_, caller};
  if (!caught_up_ && !asks_for(ApiKey::api_versions, frame)) TRY(current_metadata());
  if (asks_for(ApiKey::metadata, frame) || asks_for(ApiKey::describe_cluster, frame)) {
    const auto can_list = [&] {
      was_active_ = was_active_ || is_alive(broker_.image(), broker_.node_id(), caller.listener);
      return was_active_ && controller_for_clients(broker_, caller.listener) != metadata::no_broker;
    };
    TRY(with_reason(wait_for_metadata(context, can_list, after(env_.clock.now(), metadata_timeout)), "the broker is fenced"));
  }
  return start_call(broker_apis, context, frame);
}

}  // namespace faultline
