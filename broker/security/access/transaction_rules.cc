// The access rules for the producer and transaction APIs.
#include "broker/metadata/topic_name.h"
#include "broker/security/access/rules.h"

namespace faultline::rule {
namespace {

using namespace protocol;
using access::Access;

Outcome<> require_producer(const Access& access, std::string_view transactional_id) {
  return access.require(Operation::write, ResourceType::transactional_id, transactional_id);
}

}  // namespace

InitProducerIdResponse init_producer(const Screening<InitProducerIdRequest>& screening) {
  const Access& access = screening.access;
  if (const auto& id = screening.request.transactional_id)
    return serve_if(require_producer(access, *id), screening);
  if (access.allows_some(Operation::write, ResourceType::topic)) return screening.serve();
  return serve_if(access.require_on_cluster(Operation::idempotent_write), screening);
}

// The request adds all of its partitions or none. A group's partition of the offsets topic is added
// by AddOffsetsToTxn only.
AddPartitionsToTxnResponse add_partitions(const Screening<AddPartitionsToTxnRequest>& screening) {
  constexpr Version for_brokers_since = 4;
  if (screening.version >= for_brokers_since) return cluster<Operation::cluster_action>(screening);

  const Access& access = screening.access;
  const Outcome<> producer =
      require_producer(access, screening.request.v3_and_below_transactional_id);
  const auto check = [&](const std::string& topic) -> Outcome<> {
    TRY(producer);
    if (metadata::is_internal_topic(topic)) return ApiError(ErrorCode::topic_authorization_failed);
    return access.require(Operation::write, ResourceType::topic, topic);
  };

  bool all_allowed = producer.has_value();
  AddPartitionsToTxnResponse refusal;
  for (const auto& topic : screening.request.v3_and_below_topics) {
    access.pause();
    const Outcome<> allowed = check(topic.name);
    all_allowed = all_allowed && allowed;
    auto& result = refusal.results_by_topic_v3_and_below.emplace_back();
    result.name = topic.name;
    for (const std::int32_t index : topic.partitions)
      result.results_by_partition.push_back(
          {index, allowed ? ErrorCode::operation_not_attempted : allowed.error().code});
  }
  return all_allowed ? screening.serve() : std::move(refusal);
}

AddOffsetsToTxnResponse add_offsets(const Screening<AddOffsetsToTxnRequest>& screening) {
  const Outcome<> producer = require_producer(screening.access, screening.request.transactional_id);
  return producer ? read_group(screening) : refused(screening.request, producer.error());
}

EndTxnResponse end_transaction(const Screening<EndTxnRequest>& screening) {
  return serve_if(require_producer(screening.access, screening.request.transactional_id),
                  screening);
}

WriteTxnMarkersResponse write_markers(const Screening<WriteTxnMarkersRequest>& screening) {
  return screening.access.allows_on_cluster(Operation::cluster_action)
             ? screening.serve()
             : cluster<Operation::alter>(screening);
}

DescribeTransactionsResponse describe_transactions(
    const Screening<DescribeTransactionsRequest>& screening) {
  using Transaction = DescribeTransactionsResponse::Transaction;
  const Access& access = screening.access;
  const auto denied =
      take_denied(access, screening.request.transactional_ids, [&](const std::string& id) {
        return access.require(Operation::describe, ResourceType::transactional_id, id);
      });

  DescribeTransactionsResponse response = screening.serve();
  for (Transaction& described : response.transaction_states)
    hide(access, described.topics, ResourceType::topic, &Transaction::Topic::topic);
  for (const auto& [id, why] : denied) {
    Transaction& result = response.transaction_states.emplace_back();
    result.transactional_id = id;
    result.error_code = why.code;
  }
  return response;
}

ListTransactionsResponse list_transactions(const Screening<ListTransactionsRequest>& screening) {
  ListTransactionsResponse response = screening.serve();
  hide(screening.access, response.transaction_states, ResourceType::transactional_id,
       &ListTransactionsResponse::Transaction::transactional_id);
  return response;
}

}  // namespace faultline::rule
