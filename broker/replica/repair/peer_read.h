// Reads batches from another replica for a repair. That replica does not treat the requests as
// follower fetches (see Fetcher::repairs()).
#pragma once

#include <cstdint>

#include "base/topic_partition.h"
#include "broker/metadata/records.h"
#include "broker/replica/peers.h"
#include "broker/replica/replication/fetch_check.h"

namespace faultline {

struct PeerRead {
  TopicIdPartition partition;
  metadata::BrokerEpoch self_epoch = metadata::no_broker_epoch;
  /// The other replica must lead or follow in this epoch. `no_epoch` disables the check.
  std::int32_t leader_epoch = replication::no_epoch;
  std::int64_t offset = 0;
  std::int32_t bytes_max = 0;
  /// Whether to use read_committed. Otherwise the other replica serves all records that it has.
  bool committed = false;
};

using PeerResponse = protocol::FetchResponse::Topic::Partition;

/// Returns the replica's response, which may contain an error code. Suspends. Fails only if no
/// response for the partition arrives.
Result<PeerResponse> read_from_peer(const Peers& peers, replication::BrokerId replica,
                                    const PeerRead& read, Time deadline);

/// Asks the leader to confirm that it leads the partition in the epoch of `state`. Suspends.
/// Errors: any outcome other than a confirmation.
Result<> confirm_leader(const Peers& peers, const TopicIdPartition& partition,
                        const replication::PartitionState& state, metadata::BrokerEpoch self_epoch,
                        Time deadline);

}  // namespace faultline
