#include "broker/coordinator/add_partitions_to_txn_manager.h"

#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/client/connection.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/coordinator/transaction/transaction.h"
#include "broker/metadata/topic_name.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

constexpr Duration add_partitions_timeout = 2s;

const metadata::PartitionRecord* coordinating_partition(const metadata::ClusterImage& image,
                                                        std::string_view transactional_id) {
  const metadata::TopicImage* topic = image.topic(metadata::transactions_topic);
  if (topic == nullptr || topic->partitions.empty()) return nullptr;
  return image.partition(topic->id, partition_of_key(transactional_id, topic->partitions.size()));
}

ErrorCode to_producer_error(ErrorCode code) {
  switch (code) {
    case ErrorCode::none:
    case ErrorCode::transaction_abortable:
    case ErrorCode::invalid_producer_id_mapping:
    case ErrorCode::concurrent_transactions: return code;
    case ErrorCode::producer_fenced: return ErrorCode::invalid_producer_epoch;
    case ErrorCode::invalid_request: return ErrorCode::invalid_producer_id_mapping;
    default: return ErrorCode::coordinator_load_in_progress;
  }
}

/// Returns one error code per partition. If the result has the wrong number of partitions, all of
/// them get a retriable error.
std::vector<ErrorCode> codes_of(const AdditionResult& result, std::size_t expected) {
  std::vector<ErrorCode> codes;
  for (const auto& topic : result.topic_results) {
    for (const auto& partition : topic.results_by_partition)
      codes.push_back(to_producer_error(partition.partition_error_code));
  }
  if (codes.size() != expected) codes.assign(expected, ErrorCode::coordinator_load_in_progress);
  return codes;
}

}  // namespace

AddPartitionsToTxnManager::AddPartitionsToTxnManager(const TransactionHost& host, TaskGroup& tasks,
                                                     bool verifies, AskHere ask_here)
    : host_(host),
      verifies_(verifies),
      ask_here_(std::move(ask_here)),
      batcher_(tasks, add_partitions_lanes,
               std::bind_front(&AddPartitionsToTxnManager::send_batch, this)) {}

// The marker of the previous transaction often invalidates the first guard, because the coordinator
// waits for that marker before it responds. So this function tries twice.
std::vector<Outcome<TransactionGuard>> AddPartitionsToTxnManager::add_or_verify(
    const TransactionClaim& claim, std::span<Partition* const> partitions) {
  for (bool again = false;; again = true) {
    std::vector<Outcome<TransactionGuard>> guards = add_or_verify_once(claim, partitions);
    bool broken = false;
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      if (!guards[i]) continue;
      if (const Outcome<> holds = partitions[i]->check_guard(*guards[i]); !holds) {
        guards[i] = holds.error();
        broken = true;
      }
    }
    if (!broken || again) return guards;
  }
}

std::vector<Outcome<TransactionGuard>> AddPartitionsToTxnManager::add_or_verify_once(
    const TransactionClaim& claim, std::span<Partition* const> partitions) {
  if (claim.transactional_id.size() > transaction::transactional_id_bytes_max) {
    return std::vector<Outcome<TransactionGuard>>(partitions.size(),
                                                  ApiError(ErrorCode::invalid_producer_id_mapping));
  }

  const metadata::PartitionRecord* coordinating =
      coordinating_partition(host_.image, claim.transactional_id);
  bool trusts = !claim.adds && !verifies_;
  // Known bug: a write that arrives after its marker opens a transaction that the coordinator does
  // not know.
  if (bug(bugs::kafka_14402)) trusts = !claim.adds;

  std::vector<Outcome<TransactionGuard>> guards;
  std::vector<std::size_t> asked;
  std::vector<TopicPartition> names;
  for (const Partition* partition : partitions) {
    Outcome<TransactionGuard>& guard =
        guards.emplace_back(partition->take_guard(claim.producer_id, claim.producer_epoch));
    if (!guard || guard->open) continue;
    // Do not ask a coordinator whose epoch is older than that of the last marker. It would report
    // the finished transaction as open.
    if (coordinating == nullptr || coordinating->leader_epoch < guard->coordinator_epoch) {
      guard = ApiError(ErrorCode::coordinator_load_in_progress);
    } else if (!trusts) {
      asked.push_back(guards.size() - 1);
      names.push_back(partition->topic_partition());
    }
  }
  if (asked.empty()) return guards;

  Addition addition{std::string(claim.transactional_id), claim.producer_id, claim.producer_epoch,
                    !claim.adds,
                    transaction::by_topic<protocol::AddPartitionsToTxnRequest::Topic>(names)};
  const std::vector<ErrorCode> codes =
      codes_of(ask(coordinating->leader, std::move(addition)), asked.size());
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (codes[i] != ErrorCode::none) guards[asked[i]] = ApiError(codes[i]);
  }
  return guards;
}

// Returns an empty result if there was no response.
AdditionResult AddPartitionsToTxnManager::ask(std::int32_t broker, Addition addition) {
  if (broker == replication::no_broker) return {};
  if (broker == host_.replicas.broker_id()) return ask_here_(addition);

  const auto pending = std::make_shared<PendingRequest>();
  pending->addition = std::move(addition);
  batcher_.post(broker, pending);
  if (pending->done.wait(after(host_.env.clock.now(), add_partitions_timeout)))
    return std::move(pending->result);

  // Mark the request as done so that send_batch() skips it.
  pending->done.set();
  pending->addition = {};
  return {};
}

void AddPartitionsToTxnManager::send_batch(
    Route route, const std::vector<std::shared_ptr<PendingRequest>>& batch) {
  protocol::AddPartitionsToTxnRequest request;
  std::vector<PendingRequest*> open;
  for (const std::shared_ptr<PendingRequest>& pending : batch) {
    if (pending->done.is_set()) continue;
    open.push_back(pending.get());
    request.transactions.push_back(std::move(pending->addition));
  }
  if (open.empty()) return;

  const Time deadline = after(host_.env.clock.now(), add_partitions_timeout);
  std::vector<AdditionResult> results;
  if (const auto connection = host_.connect(route, deadline)) {
    if (auto response = (*connection)->call(request, {.deadline = deadline}))
      results = std::move(response->results_by_transaction);
  }

  for (std::size_t i = 0; i < open.size(); ++i) {
    if (results.size() == open.size()) open[i]->result = std::move(results[i]);
    open[i]->done.set();
  }
}

}  // namespace faultline::coordinator
