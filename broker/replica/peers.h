// Peers: how the replicas of a broker reach other brokers. The members are functions, so that
// replication can be tested without connections.
#pragma once

#include <functional>

#include "base/result.h"
#include "base/time.h"
#include "broker/protocol/messages/alter_partition.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/replica/replication/partition_state.h"

namespace faultline {

/// All functions suspend. They fail if no response arrives, and it is then unknown whether the peer
/// received the request.
struct Peers {
  /// Sends a Fetch request of version 17 to `leader`. Only one call per leader may be in progress.
  std::function<Result<protocol::FetchResponse>(replication::BrokerId leader,
                                                const protocol::FetchRequest&, Time deadline)>
      fetch;
  /// Like `fetch`, but reads from any replica. It must not wait for a fetch that is in progress.
  std::function<Result<protocol::FetchResponse>(replication::BrokerId replica,
                                                const protocol::FetchRequest&, Time deadline)>
      read;
  /// Sends the request to the active controller, one call at a time. Sets `repeated` if the request
  /// was sent more than once, in which case the controller may still execute a duplicate.
  std::function<Result<protocol::AlterPartitionResponse>(const protocol::AlterPartitionRequest&,
                                                         Time deadline, bool& repeated)>
      alter_partition;
  /// Asks the leader to respond to the current fetch at once, without waiting for records. Does not
  /// suspend. May be absent.
  std::function<void(replication::BrokerId leader)> interrupt_fetch = {};
};

}  // namespace faultline
