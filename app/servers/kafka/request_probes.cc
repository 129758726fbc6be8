#include "app/servers/kafka/request_probes.h"

#include <algorithm>

namespace faultline::harness {
namespace {

using protocol::ApiKey;

constexpr RequestProbes probes_for(ApiKey api, bool moves_data, std::string_view before,
                                   std::string_view after) {
  const bool fetches = api == ApiKey::fetch || api == ApiKey::share_fetch;
  const Purpose data_purpose = fetches ? Purpose::fetch : Purpose::write;
  return {{moves_data ? data_purpose : Purpose::other, before, after}, api};
}

constexpr RequestProbes all_request_probes[] = {
    probes_for(ApiKey::produce, true, "before Produce", "after Produce"),
    probes_for(ApiKey::offset_commit, true, "before OffsetCommit", "after OffsetCommit"),
    probes_for(ApiKey::end_txn, true, "before EndTxn", "after EndTxn"),
    probes_for(ApiKey::share_acknowledge, true, "before ShareAcknowledge",
               "after ShareAcknowledge"),
    probes_for(ApiKey::share_fetch, true, "before ShareFetch", "after ShareFetch"),
    probes_for(ApiKey::fetch, true, "before Fetch", "after Fetch"),
    probes_for(ApiKey::txn_offset_commit, true, "before TxnOffsetCommit", "after TxnOffsetCommit"),
    probes_for(ApiKey::add_offsets_to_txn, false, "before AddOffsetsToTxn",
               "after AddOffsetsToTxn"),
    probes_for(ApiKey::add_partitions_to_txn, false, "before AddPartitionsToTxn",
               "after AddPartitionsToTxn"),
    probes_for(ApiKey::init_producer_id, false, "before InitProducerId", "after InitProducerId"),
    probes_for(ApiKey::offset_fetch, false, "before OffsetFetch", "after OffsetFetch"),
    probes_for(ApiKey::list_offsets, false, "before ListOffsets", "after ListOffsets"),
    probes_for(ApiKey::offset_for_leader_epoch, false, "before OffsetForLeaderEpoch",
               "after OffsetForLeaderEpoch"),
    probes_for(ApiKey::join_group, false, "before JoinGroup", "after JoinGroup"),
    probes_for(ApiKey::sync_group, false, "before SyncGroup", "after SyncGroup"),
    probes_for(ApiKey::heartbeat, false, "before Heartbeat", "after Heartbeat"),
    probes_for(ApiKey::consumer_group_heartbeat, false, "before ConsumerGroupHeartbeat",
               "after ConsumerGroupHeartbeat"),
    probes_for(ApiKey::share_group_heartbeat, false, "before ShareGroupHeartbeat",
               "after ShareGroupHeartbeat"),
    probes_for(ApiKey::leave_group, false, "before LeaveGroup", "after LeaveGroup"),
    probes_for(ApiKey::find_coordinator, false, "before FindCoordinator", "after FindCoordinator"),
    probes_for(ApiKey::metadata, false, "before Metadata", "after Metadata"),
    probes_for(ApiKey::delete_records, false, "before DeleteRecords", "after DeleteRecords"),
};

}  // namespace

RequestKinds kafka_request_kinds() {
  static const std::vector<const RequestKind*> kinds = [] {
    std::vector<const RequestKind*> all;
    for (const RequestProbes& request : all_request_probes) all.push_back(&request);
    return all;
  }();
  return kinds;
}

const RequestProbes* probes_of(ApiKey api) {
  const auto* found = std::ranges::find(all_request_probes, api, &RequestProbes::api);
  return found == std::end(all_request_probes) ? nullptr : found;
}

const RequestProbes* probes_named(std::string_view name) {
  const auto* found = std::ranges::find_if(
      all_request_probes, [&](const RequestProbes& both) { return both.has_probe(name); });
  return found == std::end(all_request_probes) ? nullptr : found;
}

}  // namespace faultline::harness
