// Handles the requests that make up a transaction: AddPartitionsToTxn, AddOffsetsToTxn, EndTxn and
// WriteTxnMarkers. The coordinator makes the decisions. This file handles the differences between
// versions, and between nodes and unauthenticated peers.
#include "broker/coordinator/common/key_partition.h"
#include "broker/coordinator/marker_writer.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/long_work.h"
#include "broker/server/handlers/transactions/handlers.h"

namespace faultline {
namespace {

constexpr protocol::Version producer_fenced_since = 2;
constexpr protocol::Version broker_additions_since = 4;
constexpr protocol::Version end_txn_bumps_epoch_since = 5;

auto add_for_client(HandlerContext context, const coordinator::Addition& addition,
                    protocol::Version version) {
  auto topics = std::move(context.broker.transactions().add({&addition, 1}).front().topic_results);
  for (auto& topic : topics) {
    for (auto& result : topic.results_by_partition) {
      result.partition_error_code =
          known_to_producer(result.partition_error_code, version >= producer_fenced_since);
    }
  }
  return topics;
}

// Limits how many bytes a client's request may write. Each addition rewrites its whole transaction,
// so a short request with many additions could otherwise write gigabytes.
auto add_each_for_client(HandlerContext context,
                         const std::vector<coordinator::Addition>& additions,
                         protocol::Version version) {
  constexpr std::size_t rewritten_bytes_max = 256 << 10;
  std::vector<coordinator::AdditionResult> results;
  std::size_t rewritten_bytes = 0;
  LongWork work(context.env.clock, context.caller);
  for (const coordinator::Addition& addition : additions) {
    Outcome<> allowed = work.check_wanted();
    // Clients retry after this error.
    if (rewritten_bytes > rewritten_bytes_max)
      allowed = ApiError(ErrorCode::concurrent_transactions);
    if (allowed) {
      results.push_back({addition.transactional_id, add_for_client(context, addition, version)});
      rewritten_bytes += context.broker.transactions().record_bytes(addition.transactional_id);
    } else {
      results.push_back(coordinator::same_for_all(addition, allowed));
    }
    maybe_yield();
  }
  return results;
}

// Returns the offsets topic, and tries to create it if it is missing. Normally the first
// FindCoordinator request for a group creates it, but AddOffsetsToTxn may arrive earlier.
const metadata::TopicImage* offsets_topic_of(HandlerContext context) {
  const metadata::ClusterImage& image = context.broker.image();
  if (image.topic(metadata::offsets_topic) == nullptr)
    handle(context, protocol::FindCoordinatorRequest(), /*version=*/0);
  return image.topic(metadata::offsets_topic);
}

}  // namespace

protocol::AddPartitionsToTxnResponse handle(HandlerContext context,
                                            const protocol::AddPartitionsToTxnRequest& request,
                                            protocol::Version version) {
  protocol::AddPartitionsToTxnResponse response;
  if (version < broker_additions_since) {
    const coordinator::Addition addition{
        request.v3_and_below_transactional_id, request.v3_and_below_producer_id,
        request.v3_and_below_producer_epoch, false, request.v3_and_below_topics};
    response.results_by_topic_v3_and_below = add_for_client(context, addition, version);
  } else if (context.caller.is_node) {
    response.results_by_transaction = context.broker.transactions().add(request.transactions);
  } else {
    // This version is meant for brokers, but some clients always send the highest version on offer.
    // It gives them no extra rights.
    response.results_by_transaction = add_each_for_client(context, request.transactions, version);
  }
  return response;
}

protocol::AddOffsetsToTxnResponse handle(HandlerContext context,
                                         const protocol::AddOffsetsToTxnRequest& request,
                                         protocol::Version version) {
  const metadata::TopicImage* offsets = offsets_topic_of(context);
  if (offsets == nullptr) return {.error_code = ErrorCode::coordinator_load_in_progress};
  const std::int32_t index =
      coordinator::partition_of_key(request.group_id, offsets->partitions.size());
  const coordinator::Addition addition{request.transactional_id,
                                       request.producer_id,
                                       request.producer_epoch,
                                       false,
                                       {{offsets->name, {index}}}};
  return {.error_code = add_for_client(context, addition, version)
                            .front()
                            .results_by_partition.front()
                            .partition_error_code};
}

protocol::EndTxnResponse handle(HandlerContext context, const protocol::EndTxnRequest& request,
                                protocol::Version version) {
  const transaction::Ending ending{{request.producer_id, request.producer_epoch},
                                   request.committed,
                                   version >= end_txn_bumps_epoch_since};
  const Outcome<transaction::Producer> next =
      context.broker.transactions().end(request.transactional_id, ending);
  if (!next)
    return {.error_code = known_to_producer(next.error().code, version >= producer_fenced_since)};
  return {.producer_id = next->id, .producer_epoch = next->epoch};
}

protocol::WriteTxnMarkersResponse handle(HandlerContext context,
                                         const protocol::WriteTxnMarkersRequest& request) {
  using coordinator::MarkersFrom;
  const MarkersFrom from =
      context.caller.is_node ? MarkersFrom::coordinator : MarkersFrom::operator_tool;
  return write_markers(context.broker.transactions().host(), request, from);
}

}  // namespace faultline
