// The memory pools for requests and responses. Clients and the cluster's nodes have separate sets
// of pools.
//
// The pools are ordered. A connection may hold memory from one pool while it waits for a later
// pool, but never for an earlier pool. So connections cannot deadlock.
#pragma once

#include "broker/config/budgets.h"
#include "runtime/memory_pool.h"

namespace faultline {

struct PeerPools {
  explicit PeerPools(const PoolSizes& sizes)
      : requests(sizes.requests),
        appends(sizes.appends),
        responses(sizes.responses),
        records(sizes.records) {}

  MemoryPool requests;  // The pool for the frame bytes received so far.
  /// The pool for decoded produce requests and their responses. These requests start before earlier
  /// requests have finished.
  MemoryPool appends;
  MemoryPool responses;  // The pool for all other decoded requests and their responses.
  MemoryPool records;    // The pool for the records in fetch responses.
};

/// The memory that one connection holds.
struct PeerMemory {
  explicit PeerMemory(PeerPools& pools)
      : requests(pools.requests),
        appends(pools.appends),
        responses(pools.responses),
        records(pools.records) {}

  void move_to(PeerPools& pools) {
    requests.move_to(pools.requests);
    appends.move_to(pools.appends);
    responses.move_to(pools.responses);
    records.move_to(pools.records);
  }
  bool contended() const {
    return requests.contended() || appends.contended() || responses.contended() ||
           records.contended();
  }

  MemoryAccount requests;
  MemoryAccount appends;
  MemoryAccount responses;
  MemoryAccount records;
};

}  // namespace faultline
