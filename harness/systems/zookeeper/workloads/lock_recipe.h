// ZooKeeper's recipe for a lock, which also elects a leader.
#pragma once

#include <optional>
#include <string>

#include "harness/systems/zookeeper/workloads/worker.h"

namespace faultline::harness::zk {

struct Hold {
  std::string path;
  zookeeper::Zxid token = 0;     // The czxid of the znode.
  zookeeper::Zxid acquired = 0;  // See GuardedWrite.
};

/// Suspends until the client holds the lock `parent`. Errors: closed, cancelled, and timed_out if
/// the lock is not free at `deadline`. The client is then still in the queue.
Result<Hold> acquire(Worker& worker, const std::string& parent, Time deadline = no_deadline);
/// Returns the session's znode in the queue of the lock. Suspends. Errors: closed, cancelled.
Result<std::optional<std::string>> place_in_queue(Worker& worker, const std::string& parent);

}  // namespace faultline::harness::zk
