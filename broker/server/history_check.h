// Checks histories (quorum/raft/history.h) outside the quorum's own messages. Two histories use the
// same epochs, so a heartbeat or a fetch from another history can look valid. A node therefore
// sends its history in its request headers.
#pragma once

#include "base/result.h"
#include "broker/protocol/frame.h"
#include "broker/server/handlers/caller.h"
#include "quorum/node/node.h"

namespace faultline {

/// Call it for each request, because either node may have diverged since the last one. Takes the
/// history out of `header`.
/// Errors: unreachable (the caller is a node of another history, or this node is left out and the
/// request is not ApiVersions); as quorum::decode_message().
Result<> check_history(quorum::Node& node, Caller& caller, protocol::RequestHeader& header);

/// The error with which a node that is left out closes a connection.
Error left_out_error();

}  // namespace faultline
