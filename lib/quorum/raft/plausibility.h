// Plausibility: whether a correct node can have sent a message, given what the receiver knows.
//
// Raft trusts its nodes, and the core stops when a message contradicts what is committed. A driver asks here first, so that one
// faulty node does not end all the others. This is no defence against a node that lies with care.
#pragma once

#include "base/result.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

/// Errors: invalid_argument; the detail names the sender and what is impossible.
Result<> check_plausible(const Core& receiver, const Message& message);

}  // namespace faultline::raft
