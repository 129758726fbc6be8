// Rejects Kafka requests from nodes whose quorum history has diverged from this node's
// (quorum/raft/history.h). Diverged histories use the same epochs, so such a heartbeat or fetch can
// look valid. Each node therefore sends its history in its request headers.
#pragma once

#include "base/result.h"
#include "broker/protocol/frame.h"
#include "broker/server/handlers/caller.h"
#include "quorum/node/node.h"

namespace faultline {

/// Call it for each request, because either node may have diverged since the last one. Takes the
/// history out of `header`.
/// Errors: unreachable (the caller is a node of another history, or this node is left out and the
/// request is not ApiVersions); as quorum::decode_peer_message().
Result<> check_history(quorum::Node& node, Caller& caller, protocol::RequestHeader& header);

/// Returns the error for closing connections while this node is *left out*, that is, while the
/// majority has a different history.
Error left_out_error();

}  // namespace faultline
