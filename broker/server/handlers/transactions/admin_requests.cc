// Handles DescribeProducers, DescribeTransactions and ListTransactions. An operator uses them to
// find a transaction that is open in a partition but unknown to its coordinator (KIP-664). An item
// that a request lists twice is described once.
#include <algorithm>
#include <set>

#include "base/regex.h"
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/transactions/handlers.h"

namespace faultline {
namespace {

using DescribedProducer = protocol::DescribeProducersResponse::Topic::Partition::Producer;
using DescribedTransaction = protocol::DescribeTransactionsResponse::Transaction;

DescribedProducer describe_producer(std::int64_t id, const replication::ProducerEntry& entry) {
  const replication::RememberedBatch* last =
      entry.batches().empty() ? nullptr : &entry.batches().back();
  return {.producer_id = id,
          .producer_epoch = entry.epoch,
          .last_sequence = last == nullptr ? -1 : last->last_sequence,
          .last_timestamp = last != nullptr && last->last_offset == entry.last_offset
                                ? last->timestamp_ms
                                : entry.unnumbered_ms,
          .coordinator_epoch = entry.last_marker.coordinator_epoch,
          .current_txn_start_offset = entry.transaction_start.value_or(-1)};
}

Outcome<std::shared_ptr<Partition>> replica_named(Broker& broker, const std::string& topic,
                                                  std::int32_t index) {
  if (!metadata::check_topic_name(topic)) return ApiError(ErrorCode::invalid_topic_exception);
  return broker.replicas().partition(topic, index);
}

Outcome<DescribedTransaction> describe_transaction(const coordinator::Shards& shards,
                                                   const std::string& id) {
  if (id.empty()) return ApiError(ErrorCode::invalid_request);
  const std::shared_ptr<coordinator::Shard> shard = TRY(shards.of_key(id));
  const auto look = [&](transaction::TransactionMachine& machine,
                        coordinator::Step&) -> std::optional<DescribedTransaction> {
    const transaction::TransactionMachine::Entry* entry = machine.find(id);
    if (entry == nullptr) return std::nullopt;
    const transaction::Transaction& found = entry->transaction;
    return DescribedTransaction{
        .transactional_id = id,
        .transaction_state = std::string(name_of(found.state)),
        .transaction_timeout_ms = found.timeout_ms,
        .transaction_start_time_ms = found.started_ms,
        .producer_id = found.producer.id,
        .producer_epoch = found.producer.epoch,
        .topics = transaction::by_topic<DescribedTransaction::Topic>(found.partitions)};
  };

  std::optional<DescribedTransaction> described =
      TRY(shard->decide<transaction::TransactionMachine>(look));
  if (!described) return ApiError(ErrorCode::transactional_id_not_found);
  return *std::move(described);
}

// Returns the size of the shard's state. This is an upper bound for a response about the shard plus
// its frame.
std::size_t bytes_held_by(const coordinator::Shard& shard) {
  return static_cast<std::size_t>(shard.machine<transaction::TransactionMachine>().bytes());
}

struct TransactionFilter {
  std::set<std::string_view> states;
  std::set<std::int64_t> producers;
  std::int64_t started_before_ms = INT64_MAX;
  std::optional<Regex> pattern{};

  /// A pattern match cannot yield to other clients. In the worst case, it runs every instruction of
  /// the pattern for each byte of the id.
  bool is_too_costly_for(const std::string& id) const {
    constexpr std::int64_t steps_max = 4'000'000;
    return pattern && std::ssize(id) * pattern->program_size() > steps_max;
  }

  bool passes(const std::string& id, const transaction::Transaction& transaction) const {
    return (states.empty() || states.contains(name_of(transaction.state))) &&
           (producers.empty() || producers.contains(transaction.producer.id)) &&
           transaction.started_ms < started_before_ms && (!pattern || pattern->matches(id));
  }
};

Outcome<TransactionFilter> filter_of(const protocol::ListTransactionsRequest& request,
                                     std::int64_t now_ms) {
  TransactionFilter filter{
      {request.state_filters.begin(), request.state_filters.end()},
      {request.producer_id_filters.begin(), request.producer_id_filters.end()}};
  if (request.duration_filter >= 0) filter.started_before_ms = now_ms - request.duration_filter;
  if (!request.transactional_id_pattern || request.transactional_id_pattern->empty()) return filter;
  Result<Regex> pattern = Regex::compile(*request.transactional_id_pattern);
  if (!pattern) return ApiError(ErrorCode::invalid_regular_expression);
  filter.pattern = *std::move(pattern);
  return filter;
}

Outcome<> list_shard(coordinator::Shard& shard, const TransactionFilter& filter,
                     protocol::ListTransactionsResponse& response) {
  const transaction::TransactionMachine::Entries& entries =
      shard.machine<transaction::TransactionMachine>().entries();
  for (auto at = entries.begin(); at != entries.end();) {
    const std::string id = at->first;
    const transaction::Transaction& transaction = at->second.transaction;
    if (filter.is_too_costly_for(id)) return ApiError(ErrorCode::invalid_regular_expression);
    if (filter.passes(id, transaction))
      response.transaction_states.push_back(
          {id, transaction.producer.id, std::string(name_of(transaction.state))});
    maybe_yield();  // The entry may be removed during the yield.
    at = entries.upper_bound(id);
  }
  if (!shard.wait_committed()) return ApiError(ErrorCode::coordinator_load_in_progress);
  return {};
}

protocol::ListTransactionsResponse no_transaction_list(ErrorCode code) {
  return {.error_code = code, .unknown_state_filters = {}, .transaction_states = {}};
}

}  // namespace

Result<protocol::DescribeProducersResponse> view(HandlerContext context,
                                                 const protocol::DescribeProducersRequest& request,
                                                 MemoryCharge& memory) {
  protocol::DescribeProducersResponse response;
  std::map<TopicIdPartition, std::pair<std::shared_ptr<Partition>, std::vector<DescribedProducer>*>>
      found;
  std::size_t producers = 0;
  for (const auto& topic : request.topics) {
    response.topics.push_back({topic.name, {}});
    auto& responses = response.topics.back().partitions;
    // `found` points into this vector, so the vector must not reallocate.
    responses.reserve(topic.partition_indexes.size());
    for (const std::int32_t index : topic.partition_indexes) {
      maybe_yield();
      const Outcome<std::shared_ptr<Partition>> replica =
          replica_named(context.broker, topic.name, index);
      if (replica && found.contains((*replica)->id())) continue;
      responses.push_back(
          {index, replica ? ErrorCode::none : replica.error().code, std::nullopt, {}});
      if (!replica) continue;
      found[(*replica)->id()] = {*replica, &responses.back().active_producers};
      producers += (*replica)->log().producers().entries().size();
    }
  }

  TRY(memory.grow(producers * 3 * sizeof(DescribedProducer)));
  for (const auto& [key, position] : found) {
    maybe_yield();
    for (const auto& [id, entry] : position.first->log().producers().entries())
      position.second->push_back(describe_producer(id, entry));
  }
  return response;
}

Result<protocol::DescribeTransactionsResponse> view(
    HandlerContext context, const protocol::DescribeTransactionsRequest& request,
    MemoryCharge& memory) {
  const coordinator::Shards& shards = context.broker.transactions().shards();
  std::set<TopicIdPartition> touched;
  std::size_t bytes = 0;
  for (const std::string& id : request.transactional_ids) {
    maybe_yield();
    const auto shard = shards.of_key(id);
    if (shard && touched.insert((*shard)->partition().id()).second) bytes += bytes_held_by(**shard);
  }
  TRY(memory.grow(bytes));

  protocol::DescribeTransactionsResponse response;
  std::set<std::string_view> seen;
  for (const std::string& id : request.transactional_ids) {
    maybe_yield();
    if (!seen.insert(id).second) continue;
    const Outcome<DescribedTransaction> described = describe_transaction(shards, id);
    DescribedTransaction& result =
        response.transaction_states.emplace_back(described ? *described : DescribedTransaction());
    result.transactional_id = id;
    if (!described) result.error_code = described.error().code;
  }
  return response;
}

Result<protocol::ListTransactionsResponse> view(HandlerContext context,
                                                const protocol::ListTransactionsRequest& request,
                                                MemoryCharge& memory) {
  const auto shards = context.broker.transactions().shards().all();
  if (!shards) return no_transaction_list(shards.error().code);
  std::size_t bytes = request.transactional_id_pattern ? Regex::memory_bytes_max : 0;
  for (const auto& shard : *shards) bytes += bytes_held_by(*shard);
  TRY(memory.grow(bytes));

  const Outcome<TransactionFilter> filter =
      filter_of(request, to_unix_ms(context.env.clock.wall_now()));
  if (!filter) return no_transaction_list(filter.error().code);

  protocol::ListTransactionsResponse response;
  for (const std::string_view name : filter->states) {
    if (!transaction::is_state_name(name)) response.unknown_state_filters.emplace_back(name);
  }
  for (const auto& shard : *shards) {
    if (const Outcome<> listed = list_shard(*shard, *filter, response); !listed)
      return no_transaction_list(listed.error().code);
  }
  return response;
}

}  // namespace faultline
