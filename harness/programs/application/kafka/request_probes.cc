#include "harness/programs/application/kafka/request_probes.h"

#include <algorithm>

namespace faultline::harness {
namespace {

using protocol::ApiKey;

constexpr RequestProbes aimed_at(ApiKey api, bool moves_data, std::string_view before,
                                 std::string_view after) {
  const Purpose data_purpose = api == ApiKey::fetch ? Purpose::fetch : Purpose::write;
  return {{moves_data ? data_purpose : Purpose::other, before, after}, api};
}

constexpr RequestProbes all_request_probes[] = {
    aimed_at(ApiKey::produce, true, "before Produce", "after Produce"),
    aimed_at(ApiKey::offset_commit, true, "before OffsetCommit", "after OffsetCommit"),
    aimed_at(ApiKey::end_txn, true, "before EndTxn", "after EndTxn"),
    aimed_at(ApiKey::fetch, true, "before Fetch", "after Fetch"),
    aimed_at(ApiKey::txn_offset_commit, true, "before TxnOffsetCommit", "after TxnOffsetCommit"),
    aimed_at(ApiKey::add_offsets_to_txn, false, "before AddOffsetsToTxn", "after AddOffsetsToTxn"),
    aimed_at(ApiKey::add_partitions_to_txn, false, "before AddPartitionsToTxn",
             "after AddPartitionsToTxn"),
    aimed_at(ApiKey::init_producer_id, false, "before InitProducerId", "after InitProducerId"),
    aimed_at(ApiKey::offset_fetch, false, "before OffsetFetch", "after OffsetFetch"),
    aimed_at(ApiKey::list_offsets, false, "before ListOffsets", "after ListOffsets"),
    aimed_at(ApiKey::offset_for_leader_epoch, false, "before OffsetForLeaderEpoch",
             "after OffsetForLeaderEpoch"),
    aimed_at(ApiKey::join_group, false, "before JoinGroup", "after JoinGroup"),
    aimed_at(ApiKey::sync_group, false, "before SyncGroup", "after SyncGroup"),
    aimed_at(ApiKey::heartbeat, false, "before Heartbeat", "after Heartbeat"),
    aimed_at(ApiKey::consumer_group_heartbeat, false, "before ConsumerGroupHeartbeat",
             "after ConsumerGroupHeartbeat"),
    aimed_at(ApiKey::leave_group, false, "before LeaveGroup", "after LeaveGroup"),
    aimed_at(ApiKey::find_coordinator, false, "before FindCoordinator", "after FindCoordinator"),
    aimed_at(ApiKey::metadata, false, "before Metadata", "after Metadata"),
};

}  // namespace

std::span<const RequestProbes> request_probes() { return all_request_probes; }

const RequestProbes* probes_of(ApiKey api) {
  const auto* found = std::ranges::find(all_request_probes, api, &RequestProbes::api);
  return found == std::end(all_request_probes) ? nullptr : found;
}

const RequestProbes* probes_named(std::string_view name) {
  const auto* found = std::ranges::find_if(all_request_probes, [&](const RequestProbes& both) {
    return both.before.name == name || both.after.name == name;
  });
  return found == std::end(all_request_probes) ? nullptr : found;
}

}  // namespace faultline::harness
