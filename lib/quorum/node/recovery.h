// Recovery of a quorum whose majority is lost for good: a stopped survivor becomes the only voter,
// as with etcd's --force-new-cluster. That begins a new history. A node whose committed entries are
// all in the survivor's log can join it, and any other node is left out (quorum/raft/history.h).
#pragma once

#include <memory>

#include "base/result.h"
#include "quorum/raft/core.h"
#include "quorum/store/store.h"
#include "runtime/env.h"

namespace faultline::quorum {

class Recovery {
 public:
  /// Reads the node's directory `quorum`, and changes nothing. Suspends. Requires: the caller holds
  /// the lock of the data directory, and `env` outlives the result.
  /// Errors: invalid_argument (the log is empty); corrupt or incomplete (it is damaged); as
  /// Store::open.
  static Result<Recovery> open(Env& env, const raft::ReplicaKey& self);

  /// The log and the voters that the survivor has.
  const raft::Core& core() const { return *core_; }
  /// Makes the survivor the only voter. A crash leaves either the old or the new voter set.
  /// Suspends. Call it once. Errors: as the disk.
  Result<> force();

 private:
  Recovery(Env& env, std::unique_ptr<raft::Core> core) : env_(&env), core_(std::move(core)) {}

  Env* env_;
  std::unique_ptr<Store> store_;
  std::unique_ptr<raft::Core> core_;
};

}  // namespace faultline::quorum
