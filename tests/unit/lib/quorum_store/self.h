// The identity of the node whose log and state these tests store.
#pragma once

#include "quorum/raft/types.h"

namespace faultline::quorum {

using raft::Index;
using raft::Position;
using raft::Term;

inline const raft::ReplicaKey self{raft::NodeId(1), {.high = 1, .low = 2}};

}  // namespace faultline::quorum
