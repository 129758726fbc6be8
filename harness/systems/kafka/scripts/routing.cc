#include "harness/systems/kafka/scripts/routing.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace faultline::harness {
namespace {

// These lists route requests by name. A request that is not listed goes to any broker.
constexpr std::string_view for_group_coordinator =
    " OffsetCommit OffsetFetch OffsetDelete TxnOffsetCommit JoinGroup SyncGroup Heartbeat "
    "LeaveGroup DescribeGroups ListGroups"
    " DeleteGroups ConsumerGroupHeartbeat ConsumerGroupDescribe ShareGroupHeartbeat"
    " ShareGroupDescribe DescribeShareGroupOffsets AlterShareGroupOffsets DeleteShareGroupOffsets ";
constexpr std::string_view for_transaction_coordinator =
    " InitProducerId AddPartitionsToTxn AddOffsetsToTxn EndTxn DescribeTransactions "
    "ListTransactions ";
constexpr std::string_view for_leader =
    " Produce Fetch ListOffsets DeleteRecords OffsetForLeaderEpoch DescribeProducers "
    "WriteTxnMarkers DescribeLogDirs ShareFetch ShareAcknowledge ";
constexpr std::string_view transient_errors =
    " COORDINATOR_LOAD_IN_PROGRESS COORDINATOR_NOT_AVAILABLE NOT_COORDINATOR "
    "CONCURRENT_TRANSACTIONS NOT_LEADER_OR_FOLLOWER"
    " OFFSET_NOT_AVAILABLE LEADER_NOT_AVAILABLE REBALANCE_IN_PROGRESS ";

bool is_listed(std::string_view list, std::string_view word) {
  return list.find(" " + std::string(word) + " ") != std::string_view::npos;
}

}  // namespace

Recipient recipient_of(protocol::ApiKey request) {
  const std::string_view name = protocol::to_string(request);
  if (is_listed(for_group_coordinator, name)) return Recipient::group_coordinator;
  if (is_listed(for_transaction_coordinator, name)) return Recipient::transaction_coordinator;
  return is_listed(for_leader, name) ? Recipient::leader : Recipient::any_broker;
}

bool has_transient_error(const script::Value& response) {
  return std::ranges::any_of(response.find("errors")->items, [](const script::Value& error) {
    return is_listed(transient_errors, error.text);
  });
}

}  // namespace faultline::harness
