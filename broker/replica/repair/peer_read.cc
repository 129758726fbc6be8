// A read for a repair names the epoch of the asking broker, which no consumer has. It uses its own
// connection, so that it passes the fetches that wait for records.
#include "broker/replica/repair/peer_read.h"

#include <limits>
#include <string>
#include <utility>

#include "broker/protocol/outcome.h"

namespace faultline {

Result<PeerResponse> read_from_peer(const Peers& peers, replication::BrokerId replica,
                                    const PeerRead& read, Time deadline) {
  protocol::FetchRequest request;
  request.replica_state = {replication::no_broker, read.self_epoch};
  request.max_bytes = read.bytes_max;
  request.isolation_level = read.committed ? 1 : 0;

  auto& topic = request.topics.emplace_back();
  topic.topic_id = read.partition.topic_id;
  auto& wanted = topic.partitions.emplace_back();
  wanted.partition = read.partition.partition;
  wanted.current_leader_epoch = read.leader_epoch;
  wanted.fetch_offset = read.offset;
  wanted.partition_max_bytes = read.bytes_max;

  protocol::FetchResponse response = TRY(peers.read(replica, request, deadline));
  if (response.responses.empty() || response.responses.front().partitions.empty())
    return Error(Errc::malformed, "no response");
  return std::move(response.responses.front().partitions.front());
}

// Requests an offset that no log has. Only a leader responds with OFFSET_OUT_OF_RANGE, because a
// follower may just be lagging.
Result<> confirm_leader(const Peers& peers, const TopicIdPartition& partition,
                        const replication::PartitionState& state, metadata::BrokerEpoch self_epoch,
                        Time deadline) {
  const PeerRead read{.partition = partition,
                      .self_epoch = self_epoch,
                      .leader_epoch = state.leader_epoch,
                      .offset = std::numeric_limits<std::int64_t>::max()};
  const PeerResponse response = TRY(read_from_peer(peers, state.leader, read, deadline));
  if (response.error_code == ErrorCode::offset_out_of_range) return {};
  return Error(Errc::not_found,
               "the leader responds with " + std::string(to_string(response.error_code)));
}

}  // namespace faultline
