// Finds hanging transactions without guessing from their age. A coordinator tracks a partition from
// before the transaction's first record until after its marker. The search lists the open
// transactions, queries the coordinators, and lists them again. A transaction hangs if it is in
// both lists but no coordinator knows it.
#include <algorithm>
#include <ranges>
#include <utility>

#include "base/sort.h"
#include "broker/client/admin/admin_error.h"
#include "broker/client/admin/admin_transactions.h"
#include "broker/client/admin/visibility.h"
#include "broker/client/coordinator.h"
#include "broker/protocol/messages/describe_producers.h"
#include "broker/protocol/messages/describe_transactions.h"
#include "broker/protocol/messages/write_txn_markers.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;
using OpenTransactions = std::vector<OpenTransaction>;

ClientResult<> collect_open(const protocol::DescribeProducersResponse& response,
                            OpenTransactions& open) {
  for (const auto& topic : response.topics) {
    for (const auto& said : topic.partitions) {
      const TopicPartition partition{topic.name, said.partition_index};
      if (said.error_code != ErrorCode::none)
        return ClientError(said.error_code, to_string(partition));
      for (const auto& producer : said.active_producers) {
        if (producer.current_txn_start_offset < 0) continue;
        open.push_back({partition, producer.current_txn_start_offset, producer.producer_id,
                        static_cast<std::int16_t>(producer.producer_epoch),
                        producer.coordinator_epoch, producer.last_timestamp});
      }
    }
  }
  return {};
}

/// Makes one attempt to list the open transactions. Sends one request for the metadata of all
/// topics, and one request to each leader.
ClientResult<OpenTransactions> ask_for_open(Cluster& cluster,
                                            const std::set<TopicPartition>& partitions,
                                            Time deadline) {
  const Metadata metadata = TRY(cluster.describe(std::nullopt, deadline));
  std::map<std::int32_t, protocol::DescribeProducersRequest> requests;
  for (const TopicPartition& partition : partitions) {
    const PartitionMetadata* known = metadata.partition(partition);
    if (known == nullptr) continue;  // The topic has been deleted.
    if (known->leader < 0)
      return ClientError(ErrorCode::leader_not_available, to_string(partition));
    auto& topics = requests[known->leader].topics;
    if (topics.empty() || topics.back().name != partition.topic)
      topics.push_back({partition.topic, {}});
    topics.back().partition_indexes.push_back(partition.partition);
  }

  OpenTransactions open;
  for (const auto& [broker, request] : requests) {
    const auto response = TRY(cluster.call(broker, request, {.deadline = deadline}));
    TRY(collect_open(response, open));
  }
  return open;
}

/// Returns the position of the transaction's first record, which identifies the transaction.
std::pair<TopicPartition, std::int64_t> first_record_of(const OpenTransaction& open) {
  return {open.partition, open.start_offset};
}

/// Pairs of a producer id and a partition of its transaction.
using ProducerPartitions = std::set<std::pair<std::int64_t, TopicPartition>>;

/// Asks a coordinator once about all `ids`. Returns: the ids that it has not described.
std::set<std::string> add_tracked(Cluster& cluster, std::int32_t coordinator,
                                  const std::vector<std::string>& ids, Time deadline,
                                  ProducerPartitions& tracked) {
  constexpr int ids_in_request_max = 500;
  std::set<std::string> missing(ids.begin(), ids.end());
  for (const auto batch : ids | std::views::chunk(ids_in_request_max)) {
    const protocol::DescribeTransactionsRequest request{
        .transactional_ids = {batch.begin(), batch.end()}};
    const auto response = cluster.call(coordinator, request, {.deadline = deadline});
    if (!response) break;
    for (const auto& said : response->transaction_states) {
      if (said.error_code != ErrorCode::none) continue;
      missing.erase(said.transactional_id);
      for (const auto& topic : said.topics) {
        for (const std::int32_t index : topic.partitions)
          tracked.emplace(said.producer_id, TopicPartition{topic.topic, index});
      }
    }
  }
  return missing;
}

protocol::WriteTxnMarkersRequest::Marker abort_marker_for(const OpenTransaction& transaction) {
  return {.producer_id = transaction.producer_id,
          .producer_epoch = transaction.producer_epoch,
          .transaction_result = false,
          .topics = {{transaction.partition.topic, {transaction.partition.partition}}},
          .coordinator_epoch = std::max(transaction.coordinator_epoch, 0)};
}

/// Kafka's response has one entry for each producer, and not one for each marker.
void add_written(const protocol::WriteTxnMarkersResponse& response, ProducerPartitions& written) {
  for (const auto& marker : response.markers) {
    for (const auto& topic : marker.topics) {
      for (const auto& said : topic.partitions) {
        if (said.error_code == ErrorCode::none)
          written.emplace(marker.producer_id, TopicPartition{topic.name, said.partition_index});
      }
    }
  }
}

}  // namespace

ClientResult<OpenTransactions> TransactionAdmin::open_in(const std::set<TopicPartition>& partitions,
                                                         Time deadline) {
  const auto attempt = [&] { return ask_for_open(cluster_, partitions, deadline); };
  OpenTransactions open = TRY(cluster_.retrying(deadline, attempt));
  sort_range(open, {}, first_record_of);
  return open;
}

ClientResult<OpenTransactions> TransactionAdmin::hanging_in(
    const std::set<TopicPartition>& partitions, Time deadline) {
  OpenTransactions suspects = TRY(open_in(partitions, deadline));
  if (suspects.empty()) return suspects;

  // Rule out the transactions that a coordinator still tracks.
  std::vector<std::int64_t> producer_ids;
  for (const OpenTransaction& open : suspects) producer_ids.push_back(open.producer_id);
  std::map<std::int32_t, std::vector<std::string>> by_coordinator;
  for (const auto& [id, summary] : TRY(list(deadline, producer_ids))) {
    if (summary.is_open()) by_coordinator[summary.coordinator].push_back(id);
  }
  ProducerPartitions tracked;
  for (const auto& [coordinator, ids] : by_coordinator) {
    // describe() retries, and follows a coordinator that has moved.
    for (const std::string& id : add_tracked(cluster_, coordinator, ids, deadline, tracked)) {
      const TransactionDescription known = TRY(describe(id, deadline));
      for (const TopicPartition& partition : known.partitions)
        tracked.emplace(known.summary.producer_id, partition);
    }
  }
  std::erase_if(suspects, [&](const OpenTransaction& open) {
    return tracked.contains({open.producer_id, open.partition});
  });

  // Rule out the transactions that have ended in the meantime.
  const OpenTransactions still_open = TRY(open_in(partitions, deadline));
  std::erase_if(suspects, [&](const OpenTransaction& open) {
    return !std::ranges::binary_search(still_open, first_record_of(open), {}, first_record_of);
  });

  // A coordinator does not list a transactional id that the user may not describe.
  if (!suspects.empty()) TRY(check_transactions_visible(cluster_, deadline));
  return suspects;
}

ClientResult<> TransactionAdmin::abort_hanging(const OpenTransaction& transaction, Time deadline) {
  const TopicPartition& partition = transaction.partition;
  const protocol::WriteTxnMarkersRequest request{.markers = {abort_marker_for(transaction)}};

  return cluster_.retrying(deadline, [&]() -> ClientResult<> {
    cluster_.mark_stale(partition.topic);
    const Leader leader = TRY(cluster_.leader(partition, deadline));
    const auto response = TRY(cluster_.call(leader.broker, request, {.deadline = deadline}));
    const ErrorCode code = response.markers.empty()
                               ? ErrorCode::unknown_server_error
                               : FirstPartitionError()(response.markers.front());
    return code == ErrorCode::none ? ClientResult<>() : admin_error(code, to_string(partition));
  });
}

std::vector<bool> TransactionAdmin::try_abort_hanging(const OpenTransactions& transactions,
                                                      Time deadline) {
  constexpr int markers_in_request_max = 500;
  std::vector<bool> is_aborted(transactions.size(), false);
  if (transactions.empty()) return is_aborted;
  const ClientResult<Metadata> metadata = cluster_.describe(std::nullopt, deadline);
  if (!metadata) return is_aborted;

  std::map<std::int32_t, std::vector<protocol::WriteTxnMarkersRequest::Marker>> by_leader;
  for (const OpenTransaction& open : transactions) {
    const PartitionMetadata* known = metadata->partition(open.partition);
    if (known != nullptr && known->leader >= 0)
      by_leader[known->leader].push_back(abort_marker_for(open));
  }

  ProducerPartitions written;
  for (const auto& [leader, markers] : by_leader) {
    for (const auto batch : markers | std::views::chunk(markers_in_request_max)) {
      const protocol::WriteTxnMarkersRequest request{.markers = {batch.begin(), batch.end()}};
      const auto response = cluster_.call(leader, request, {.deadline = deadline});
      if (!response) break;
      add_written(*response, written);
    }
  }

  for (std::size_t i = 0; i < transactions.size(); ++i)
    is_aborted[i] = written.contains({transactions[i].producer_id, transactions[i].partition});
  return is_aborted;
}

}  // namespace faultline::client
