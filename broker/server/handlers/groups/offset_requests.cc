// Handles the requests that commit, fetch and delete offsets.
#include <utility>

#include "broker/coordinator/group_coordinator.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/server/handlers/groups/handlers.h"

namespace faultline {
namespace {

using coordinator::EmptyGroupId;
using coordinator::ManyGroups;
using coordinator::Shard;
using coordinator::Step;
using group::GroupMachine;
using protocol::OffsetFetchRequest;
using protocol::OffsetFetchResponse;

template <class Response, class Request>
Response commit_error_response(const Request& request, ErrorCode error) {
  Response response;
  for (const auto& [name, partitions, topic_id] : request.topics) {
    response.topics.push_back({name, {}, topic_id});
    for (const auto& partition : partitions)
      response.topics.back().partitions.push_back({partition.partition_index, error});
  }
  return response;
}

Outcome<protocol::TxnOffsetCommitResponse> commit_in_transaction(
    GroupCall& call, const protocol::TxnOffsetCommitRequest& request) {
  const std::shared_ptr<Shard> shard =
      TRY(call.groups().shard_of(request.group_id, EmptyGroupId::invalid));
  if (request.producer_id < 0 || request.producer_epoch < 0)
    return ApiError(ErrorCode::invalid_producer_id_mapping);
  const bool adds = call.header.api_version >= 5;
  const TransactionGuard guard = TRY(call.context.broker.transactions().add_or_verify(
      {request.transactional_id, request.producer_id, request.producer_epoch, adds},
      shard->partition()));

  // Nothing suspends between the check of the guard and the append.
  TRY(shard->check_serving());
  TRY(shard->partition().check_guard(guard));
  return shard->decide<GroupMachine>([&](GroupMachine& machine, Step& step) {
    return machine.commit(step, request, call.header.api_version);
  });
}

std::vector<OffsetFetchResponse::Group> fetch_offsets(
    GroupCall& call, const std::vector<OffsetFetchRequest::Group>& wanted, bool require_stable) {
  std::vector<OffsetFetchResponse::Group> fetched(wanted.size());
  ManyGroups groups{
      .ids = {},
      .response_bytes = [&](const GroupMachine& machine,
                            std::size_t i) { return machine.fetch_bytes(wanted[i]); },
      .decide = [&](GroupMachine& machine, Step& step,
                    std::size_t i) { fetched[i] = machine.fetch(step, wanted[i], require_stable); },
      .must_be_fresh = require_stable && call.context.broker.config().own.confirms_offsets};
  for (const OffsetFetchRequest::Group& one : wanted) groups.ids.push_back(one.group_id);

  std::vector<OffsetFetchResponse::Group> responses;
  for (auto [i, error] : call.groups().decide_each(groups, call.memory)) {
    // Consumers before Kafka 3.9 retry after NOT_COORDINATOR, but not after
    // COORDINATOR_NOT_AVAILABLE.
    if (error == ErrorCode::coordinator_not_available) error = ErrorCode::not_coordinator;
    responses.push_back(error == ErrorCode::none
                            ? std::move(fetched[i])
                            : OffsetFetchResponse::Group{wanted[i].group_id, {}, error});
  }
  return responses;
}

}  // namespace

protocol::OffsetCommitResponse handle(GroupCall& call,
                                      const protocol::OffsetCommitRequest& request) {
  protocol::OffsetCommitResponse response;
  const Outcome<> decided = call.groups().decide(
      request.group_id, EmptyGroupId::valid, [&](GroupMachine& machine, Step& step) {
        response = machine.commit(step, request, call.header.api_version);
      });
  if (!decided)
    return commit_error_response<protocol::OffsetCommitResponse>(request, decided.error().code);
  return response;
}

protocol::TxnOffsetCommitResponse handle(GroupCall& call,
                                         const protocol::TxnOffsetCommitRequest& request) {
  auto response = commit_in_transaction(call, request);
  if (response) return std::move(*response);
  // Older clients get the errors that they know.
  ErrorCode error = response.error().code;
  if (error == ErrorCode::transaction_abortable && call.header.api_version < 4)
    error = ErrorCode::invalid_txn_state;
  if (error == ErrorCode::coordinator_load_in_progress && call.header.api_version < 2)
    error = ErrorCode::coordinator_not_available;
  return commit_error_response<protocol::TxnOffsetCommitResponse>(request, error);
}

OffsetFetchResponse handle(GroupCall& call, const OffsetFetchRequest& request) {
  OffsetFetchResponse response;
  if (call.header.api_version >= 8) {
    response.groups = fetch_offsets(call, request.groups, request.require_stable);
    return response;
  }

  auto responses = fetch_offsets(call, {{request.group_id, std::nullopt, -1, request.topics}},
                                 request.require_stable);
  response.topics = std::move(responses.front().topics);
  response.error_code = responses.front().error_code;
  if (response.error_code == ErrorCode::none || call.header.api_version >= 2 || !request.topics)
    return response;

  // Version 1 has no top-level error code, so each partition carries the error.
  for (const auto& [name, indexes, no_id] : *request.topics) {
    response.topics.push_back({name, {}});
    for (const std::int32_t index : indexes)
      response.topics.back().partitions.push_back({index, /*committed_offset=*/-1,
                                                   /*committed_leader_epoch=*/-1, /*metadata=*/"",
                                                   response.error_code});
  }
  return response;
}

protocol::OffsetDeleteResponse handle(GroupCall& call,
                                      const protocol::OffsetDeleteRequest& request) {
  protocol::OffsetDeleteResponse response;
  const Outcome<> decided = call.groups().decide(
      request.group_id, EmptyGroupId::invalid,
      [&](GroupMachine& machine, Step& step) { response = machine.delete_offsets(step, request); });
  if (!decided) return group::error_response<protocol::OffsetDeleteResponse>(decided.error().code);
  return response;
}

}  // namespace faultline
