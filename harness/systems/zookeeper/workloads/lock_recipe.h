// ZooKeeper's recipe for a lock, which also elects a leader.
#pragma once

#include <string>

#include "harness/systems/zookeeper/workloads/worker.h"

namespace faultline::harness::zk {

struct Hold {
  std::string path;
  zookeeper::Zxid token = 0;     // The czxid of the znode.
  zookeeper::Zxid acquired = 0;  // See GuardedWrite.
};

/// Suspends until the client holds the lock `parent`. Errors: closed, cancelled.
Result<Hold> acquire(Worker& worker, const std::string& parent);

}  // namespace faultline::harness::zk
