// A row names its access rule because a forgotten check fails no ordinary test. The handlers of
// Kafka and Redpanda check ACLs themselves, and Redpanda has released four APIs without a check,
// and one with the wrong right.
#include "broker/server/dispatch.h"

#include <array>

#include "broker/catalog/bugs.h"
#include "broker/security/access/rules.h"
#include "broker/server/answers.h"
#include "broker/server/dispatch_table.h"
#include "broker/server/handlers/admin/admin_log.h"
#include "broker/server/handlers/admin/delegation_tokens.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/fetch_targets.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/groups/handlers.h"
#include "broker/server/handlers/quotas/handlers.h"
#include "broker/server/handlers/share/handlers.h"
#include "broker/server/handlers/transactions/handlers.h"
#include "broker/server/request_parts.h"
#include "broker/share/manager.h"

namespace faultline {
namespace {

using access::Rule;
using acl::Operation;
using protocol::ApiKey;
using BrokerCall = Call<HandlerContext>;
using BrokerApi = ServedApi<HandlerContext>;

// The longest wait for metadata. After this time, the client should ask another broker instead.
constexpr Duration metadata_timeout = 1s;

/// Runs `handler` subject to the access checks of `rule`, and logs administrative changes.
template <class Request, class Handler>
client::ResponseTo<Request> screened(Rule<Request> rule, const BrokerCall& call, Request& request,
                                     const Handler& handler) {
  Trace& trace = call.context.env.trace;
  trace.emit(request_begins);
  auto response =
      access::screen(rule, access_of(call.context), request, call.header.api_version,
                     [&] { return with_changes_logged(call.context, request, handler); });
  if (!trace.enabled(RequestAnswered::point.level)) return response;
  if constexpr (requires { trace_claims(trace, response); }) trace_claims(trace, response);
  emit_event(trace, RequestAnswered{to_string(Request::api_key),
                                    first_error(response) != ErrorCode::none});
  return response;
}

template <class Request, Rule<Request> rule>
Result<FinishRequest> defer_handled(BrokerCall call) {
  return defer_call<Request>(std::move(call), [](const BrokerCall& taken, Request& request) {
    return screened(rule, taken, request, [&] {
      if constexpr (requires { handle(taken.context, request, taken.header.api_version); }) {
        return handle(taken.context, request, taken.header.api_version);
      } else {
        return handle(taken.context, request);
      }
    });
  });
}

/// Starts a request that is a list of independent entries, of which it may have one for each topic
/// or ACL. `results` is the list in the response.
template <class Request, Rule<Request> rule, auto results>
Result<FinishRequest> defer_in_parts(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    Request request;
    const RequestSlot slot(request);
    std::optional<RequestParts> parts =
        RequestParts::divide(call.context, call.header, call.body, slot);
    const auto respond = [&] {
      return screened(rule, call, request, [&] { return handle(call.context, request); });
    };
    if (parts) {
      return parts->serve([&] {
        auto response = respond();
        parts->add(response, response.*results);
      });
    }

    MemoryCharge memory = TRY(decode_call(call, request));
    Reply reply = reply_to(call.context.caller, call.header, respond(), std::move(memory));
    reply.memory.correct_to(reply.frame.front().held_bytes());
    return reply;
  });
}

template <class Request>
Result<FinishRequest> defer_without_rule(BrokerCall call) {
  return defer_call<Request>(std::move(call), [](const BrokerCall& taken, Request& request) {
    return handle(taken.context, request);
  });
}

/// Starts a request that is forwarded to the active controller (broker/controller/service).
template <class Request, Rule<Request> rule>
Result<FinishRequest> defer_forwarded(BrokerCall call) {
  return defer_call<Request>(std::move(call), [](const BrokerCall& taken, Request& request) {
    return screened(rule, taken, request, [&] { return forward(taken.context, request); });
  });
}

/// Starts a request whose response size cannot be estimated in advance. The handler charges the
/// response's memory, like the records of a fetch.
template <class Request, Rule<Request> rule>
Result<FinishRequest> defer_view(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    Request request;
    MemoryCharge memory = TRY(decode_call(call, request));
    MemoryCharge described(call.context.caller.memory.records);
    Result<> charged;
    auto response = screened(rule, call, request, [&] {
      auto seen = view(call.context, request, described);
      if (!seen) charged = seen.error();
      return seen ? *std::move(seen) : client::ResponseTo<Request>();
    });
    TRY(charged);

    Reply reply =
        reply_to(call.context.caller, call.header, std::move(response), std::move(memory));
    described.correct_to(reply.frame.front().held_bytes());
    reply.records = std::move(described);
    return reply;
  });
}

template <class Request, Rule<Request> rule>
Result<FinishRequest> defer_for_group(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    Request request;
    MemoryCharge memory = TRY(decode_call(call, request));
    GroupCall group_call{call.context, call.header,
                         MemoryCharge(call.context.caller.memory.records)};
    auto response = screened(rule, call, request, [&] { return handle(group_call, request); });
    Reply reply =
        reply_to(call.context.caller, call.header, std::move(response), std::move(memory));
    reply.records = std::move(group_call.memory);
    return reply;
  });
}

Result<FinishRequest> defer_fetch(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    protocol::FetchRequest request;
    MemoryCharge memory = TRY(decode_call(call, request));
    FetchResult response = TRY(fetch_within_quota(call.context, call.header, request));
    const bool is_follower = !fetcher_of(request, call.header.api_version).is_consumer();
    if (!is_follower)
      trace_fetched(call.context.env.trace, response.response, call.context.broker.image());
    if (!is_follower && call.context.broker.meters() != nullptr)
      count_consumer_fetch(call.context.broker, response.response);
    Reply reply =
        reply_to(call.context.caller, call.header, std::move(response.response), std::move(memory));
    reply.records = std::move(response.memory);
    reply.is_to_follower = is_follower;
    return reply;
  });
}

Result<FinishRequest> defer_share_fetch(BrokerCall deferred) {
  return defer(std::move(deferred), [](const BrokerCall& call) -> Result<Reply> {
    protocol::ShareFetchRequest request;
    MemoryCharge memory = TRY(decode_call(call, request));
    MemoryCharge records(call.context.caller.memory.records);
    protocol::ShareFetchResponse response = handle(call.context, request, records);
    Reply reply =
        reply_to(call.context.caller, call.header, std::move(response), std::move(memory));
    reply.records = std::move(records);
    return reply;
  });
}

Result<FinishRequest> append_produced(BrokerCall call) {
  protocol::ProduceRequest request;
  MemoryCharge memory = TRY(decode_call(call, request));
  const std::int16_t acks = request.acks;
  FinishProduce finish = TRY(
      start_produce(call.context, std::move(request), call.header.api_version, std::move(memory)));
  Caller& caller = call.context.caller;
  charge_produced(caller, call.header, call.body.size());
  return FinishRequest([&caller, &trace = call.context.env.trace, header = std::move(call.header),
                        acks, finish = std::move(finish)]() -> Result<Reply> {
    protocol::ProduceResponse response = TRY(finish());
    trace_produced(trace, response, acks);
    // This call also charges the request's time, so it is needed even with acks=0.
    response.throttle_time_ms = throttle_time_ms(caller, header);
    return acks != 0 ? reply_to(header, response) : Reply{};
  });
}

// With `fast_failover`, appends at once. Otherwise appends only after the response to the
// connection's previous request, as Kafka does. Kafka's way is slow after a failover: a request
// that waits for a follower blocks later appends, although they would end that follower's long
// poll.
Result<FinishRequest> start_produce_request(BrokerCall call) {
  if (call.context.broker.config().own.fast_failover) return append_produced(std::move(call));
  return defer(std::move(call), [](const BrokerCall& deferred) -> Result<Reply> {
    const FinishRequest finish = TRY(append_produced(deferred));
    return finish();
  });
}

Result<FinishRequest> start_versions(BrokerCall call);

template <class Request, Rule<Request> rule>
constexpr BrokerApi handled{Request::api_key, defer_handled<Request, rule>, Guard::rule};
template <class Request, Rule<Request> rule, auto results>
constexpr BrokerApi in_parts{Request::api_key, defer_in_parts<Request, rule, results>, Guard::rule};
template <class Request, Rule<Request> rule>
constexpr BrokerApi forwarded{Request::api_key, defer_forwarded<Request, rule>, Guard::rule};
template <class Request, Rule<Request> rule>
constexpr BrokerApi viewed{Request::api_key, defer_view<Request, rule>, Guard::rule};
template <class Request, Rule<Request> rule>
constexpr BrokerApi for_group{Request::api_key, defer_for_group<Request, rule>, Guard::rule};
template <class Request>
constexpr BrokerApi for_leaders{Request::api_key, defer_for_group<Request, rule::nothing<Request>>,
                                Guard::nodes_only};
template <class Request>
constexpr BrokerApi turned_off{Request::api_key, defer_without_rule<Request>, Guard::handler};

/// The APIs that a broker serves, and the permissions that they need. ApiVersions returns exactly
/// this list. An API that is forwarded to the controller also has a row in
/// broker/controller/service/envelope.cc.
constexpr std::array broker_rows{
    // Produce needs Write permission on each topic and on the transactional id.
    BrokerApi{ApiKey::produce, start_produce_request, Guard::handler},
    // Fetch needs Read permission on each topic. Only nodes may fetch as followers.
    BrokerApi{ApiKey::fetch, defer_fetch, Guard::handler},
    handled<protocol::ListOffsetsRequest, rule::describe_topics>,
    handled<protocol::MetadataRequest, rule::describe_topics>,
    for_group<protocol::OffsetCommitRequest, rule::commit_offsets>,
    for_group<protocol::OffsetFetchRequest, rule::fetch_offsets>,
    handled<protocol::FindCoordinatorRequest, rule::describe_keys>,
    for_group<protocol::JoinGroupRequest, rule::read_group>,
    for_group<protocol::HeartbeatRequest, rule::read_group>,
    for_group<protocol::LeaveGroupRequest, rule::read_group>,
    for_group<protocol::SyncGroupRequest, rule::read_group>,
    for_group<protocol::DescribeGroupsRequest, rule::describe_groups>,
    for_group<protocol::ListGroupsRequest, rule::list_groups>,
    BrokerApi{ApiKey::sasl_handshake, start_outside_login<protocol::SaslHandshakeResponse>,
              Guard::none},
    BrokerApi{ApiKey::api_versions, start_versions, Guard::none},
    in_parts<protocol::CreateTopicsRequest, rule::create_topics,
             &protocol::CreateTopicsResponse::topics>,
    handled<protocol::DeleteTopicsRequest, rule::delete_topics>,
    handled<protocol::DeleteRecordsRequest, rule::delete_records>,
    handled<protocol::InitProducerIdRequest, rule::init_producer>,
    handled<protocol::OffsetForLeaderEpochRequest, rule::describe_topics>,
    handled<protocol::AddPartitionsToTxnRequest, rule::add_partitions>,
    handled<protocol::AddOffsetsToTxnRequest, rule::add_offsets>,
    handled<protocol::EndTxnRequest, rule::end_transaction>,
    handled<protocol::WriteTxnMarkersRequest, rule::write_markers>,
    for_group<protocol::TxnOffsetCommitRequest, rule::commit_offsets>,
    handled<protocol::DescribeAclsRequest, rule::cluster<Operation::describe>>,
    in_parts<protocol::CreateAclsRequest, rule::cluster<Operation::alter>,
             &protocol::CreateAclsResponse::results>,
    handled<protocol::DeleteAclsRequest, rule::cluster<Operation::alter>>,
    in_parts<protocol::DescribeConfigsRequest, rule::describe_configs,
             &protocol::DescribeConfigsResponse::results>,
    in_parts<protocol::AlterConfigsRequest, rule::alter_configs,
             &protocol::AlterConfigsResponse::responses>,
    handled<protocol::AlterReplicaLogDirsRequest, rule::cluster<Operation::alter>>,
    handled<protocol::DescribeLogDirsRequest, rule::cluster<Operation::describe>>,
    BrokerApi{ApiKey::sasl_authenticate, start_outside_login<protocol::SaslAuthenticateResponse>,
              Guard::none},
    in_parts<protocol::CreatePartitionsRequest, rule::alter_topics,
             &protocol::CreatePartitionsResponse::results>,
    turned_off<protocol::CreateDelegationTokenRequest>,
    turned_off<protocol::RenewDelegationTokenRequest>,
    turned_off<protocol::ExpireDelegationTokenRequest>,
    turned_off<protocol::DescribeDelegationTokenRequest>,
    for_group<protocol::DeleteGroupsRequest, rule::delete_groups>,
    forwarded<protocol::ElectLeadersRequest, rule::cluster<Operation::alter>>,
    in_parts<protocol::IncrementalAlterConfigsRequest, rule::alter_configs,
             &protocol::IncrementalAlterConfigsResponse::responses>,
    forwarded<protocol::AlterPartitionReassignmentsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::ListPartitionReassignmentsRequest, rule::cluster<Operation::describe>>,
    for_group<protocol::OffsetDeleteRequest, rule::delete_offsets>,
    handled<protocol::DescribeClientQuotasRequest, rule::cluster<Operation::describe_configs>>,
    forwarded<protocol::AlterClientQuotasRequest, rule::cluster<Operation::alter_configs>>,
    handled<protocol::DescribeUserScramCredentialsRequest, rule::cluster<Operation::describe>>,
    forwarded<protocol::AlterUserScramCredentialsRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::DescribeQuorumRequest, rule::cluster<Operation::describe>>,
    handled<protocol::UpdateFeaturesRequest, rule::cluster<Operation::alter>>,
    handled<protocol::DescribeClusterRequest, rule::describe_cluster>,
    viewed<protocol::DescribeProducersRequest, rule::read_topics>,
    forwarded<protocol::UnregisterBrokerRequest, rule::cluster<Operation::alter>>,
    viewed<protocol::DescribeTransactionsRequest, rule::describe_transactions>,
    viewed<protocol::ListTransactionsRequest, rule::list_transactions>,
    for_group<protocol::ConsumerGroupHeartbeatRequest, rule::subscribe>,
    for_group<protocol::ConsumerGroupDescribeRequest, rule::describe_groups>,
    handled<protocol::ListConfigResourcesRequest, rule::cluster<Operation::describe_configs>>,
    handled<protocol::DescribeTopicPartitionsRequest, rule::describe_topics>,
    for_group<protocol::ShareGroupHeartbeatRequest, rule::subscribe>,
    for_group<protocol::ShareGroupDescribeRequest, rule::describe_groups>,
    // These two need Read permission on the group and on each topic.
    BrokerApi{ApiKey::share_fetch, defer_share_fetch, Guard::handler},
    BrokerApi{ApiKey::share_acknowledge, defer_without_rule<protocol::ShareAcknowledgeRequest>,
              Guard::handler},
    forwarded<protocol::AddRaftVoterRequest, rule::cluster<Operation::alter>>,
    forwarded<protocol::RemoveRaftVoterRequest, rule::cluster<Operation::alter>>,
    for_leaders<protocol::ReadShareGroupStateRequest>,
    for_leaders<protocol::WriteShareGroupStateRequest>,
    for_group<protocol::DescribeShareGroupOffsetsRequest, rule::fetch_offsets>,
    for_group<protocol::AlterShareGroupOffsetsRequest, rule::commit_offsets>,
    for_group<protocol::DeleteShareGroupOffsetsRequest, rule::delete_offsets>,
};
constexpr std::span<const ServedApi<HandlerContext>> broker_apis{broker_rows};

/// A follower that has been assigned a new partition sends ApiVersions after its fetch, to end the
/// long poll.
Result<FinishRequest> start_versions(BrokerCall call) {
  FinishRequest finish = TRY(start_api_versions(call.header, call.body, call.context.caller,
                                                keys_of(broker_apis), call.context.broker));
  Caller& caller = call.context.caller;
  if (!caller.is_node) return finish;
  caller.polls.interrupt();
  return FinishRequest([&caller, finish = std::move(finish)] {
    caller.polls.resume();
    return finish();
  });
}

Result<> with_reason(const Result<>& waited, std::string_view reason) {
  if (!waited && waited.error() == Errc::timed_out)
    return Error(Errc::timed_out, std::string(reason));
  return waited;
}

}  // namespace

Dispatcher::Dispatcher(Env& env, Broker& broker)
    : env_(env),
      broker_(broker),
      quotas_(env, broker.config_in_force(), broker.image()),
      fetch_sessions_(env, broker.config()) {
  if (broker.config().has_broker_role())
    broker.shares().charge_letters_with(std::bind_front(&BrokerQuotas::charge_letters, &quotas_));
}

Dispatcher::~Dispatcher() {
  if (broker_.config().has_broker_role()) broker_.shares().charge_letters_with({});
}

Result<const metadata::ClusterImage*> Dispatcher::current_metadata() {
  if (broker_.quorum().is_left_out()) return left_out_error();
  if (bug(bugs::kafka_13649)) caught_up_ = true;
  if (!caught_up_) {
    TRY(with_reason(broker_.wait_caught_up(after(env_.clock.now(), metadata_timeout)),
                    "the broker has not caught up with the metadata yet"));
  }
  caught_up_ = true;
  return &broker_.image();
}

// Requests wait for current metadata. A starting broker has stale metadata or none, and would
// report existing topics as unknown. It would also apply deleted ACLs and miss new ACLs
// (KAFKA-13649). ApiVersions is served anyway, because some clients assume that a broker is very
// old if it closes the connection instead.
//
// Clients cache the list of brokers, and some do not ask again after receiving an empty list. So
// the first list includes this broker, as in Kafka, and no list is empty.
Result<FinishRequest> Dispatcher::start(const Slice& frame, Caller& caller) {
  const HandlerContext context{env_, broker_, forwarding_, caller, fetch_sessions_};
  TRY(quotas_.admit(caller));
  if (!caught_up_ && !asks_for(ApiKey::api_versions, frame)) TRY(current_metadata());
  if (asks_for(ApiKey::metadata, frame) || asks_for(ApiKey::describe_cluster, frame)) {
    const auto can_list = [&] {
      was_active_ = was_active_ || is_alive(broker_.image(), broker_.node_id(), caller.listener);
      return was_active_ && controller_for_clients(broker_, caller.listener) != metadata::no_broker;
    };
    TRY(with_reason(wait_for_metadata(context, can_list, after(env_.clock.now(), metadata_timeout)),
                    "the broker is fenced"));
  }
  return start_call(broker_apis, context, frame);
}

}  // namespace faultline
