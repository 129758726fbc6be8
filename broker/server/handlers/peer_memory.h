// The memory of requests and answers. Clients have one set of pools, the nodes of the cluster another.
//
// A connection keeps what it has of one pool while it waits for a later one, and never the other way round. So connections do not
// wait for each other in a circle.
#pragma once

#include "broker/config/budgets.h"
#include "runtime/memory_pool.h"

namespace faultline {

struct PeerPools {
  explicit PeerPools(const PoolSizes& sizes)
      : requests(sizes.requests), appends(sizes.appends), answers(sizes.answers), records(sizes.records) {}

  MemoryPool requests;  // frames, as far as they were received
  MemoryPool appends;   // decoded produce requests, which are started before their turn, and their answers
  MemoryPool answers;   // all other decoded requests, and their answers
  MemoryPool records;   // the records in answers to fetches
};

/// What one connection holds.
struct PeerMemory {
  explicit PeerMemory(PeerPools& pools)
      : requests(pools.requests), appends(pools.appends), answers(pools.answers), records(pools.records) {}

  void move_to(PeerPools& pools) {
    requests.move_to(pools.requests);
    appends.move_to(pools.appends);
    answers.move_to(pools.answers);
    records.move_to(pools.records);
  }
  bool contended() const { return requests.contended() || appends.contended() || answers.contended() || records.contended(); }

  MemoryAccount requests;
  MemoryAccount appends;
  MemoryAccount answers;
  MemoryAccount records;
};

}  // namespace faultline
