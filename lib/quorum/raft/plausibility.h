// Plausibility: whether a correct node can have sent a message, given what the receiver knows.
//
// Raft trusts its nodes, and the core stops when a message contradicts what is committed. A driver
// runs this check first, so that one faulty node does not stop all the others. The check does not
// defend against carefully forged messages.
#pragma once

#include "base/result.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

/// Errors: invalid_argument; the detail names the sender and what is impossible.
Result<> check_plausible(const Core& receiver, const Message& message);

}  // namespace faultline::raft
