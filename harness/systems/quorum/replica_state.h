// The log of a quorum's node, as a report draws it.
#pragma once

#include "quorum/raft/core.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// Returns the last entries of the log. Raft describes a log's end by the last entry, and the
/// result by the index after it, as Kafka does.
reports::ReplicaState replica_state_of(const raft::Core& core);

}  // namespace faultline::harness
