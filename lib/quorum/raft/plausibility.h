// Checks whether a correct node could have sent a message, given what the receiver knows.
//
// Raft trusts its nodes, and the core stops when a message contradicts what is committed. A driver
// runs this check first, so that one faulty node does not stop all the others. The check does not
// defend against carefully forged messages.
#pragma once

#include "base/result.h"
#include "quorum/raft/core.h"

namespace faultline::raft {

/// Errors: invalid_argument. The detail identifies the sender and explains why the message is
/// impossible.
Result<> check_plausible(const Core& receiver, const Message& message);

}  // namespace faultline::raft
