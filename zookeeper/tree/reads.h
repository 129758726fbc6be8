// Reads. A server serves them from its own tree, without the log.
//
// A read has two steps. The first reads the requested znodes, without pausing. The second lists or
// counts their descendants, which may number in the millions. It can pause, but still returns the
// tree as it was during the first step.
#pragma once

#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/paths_view.h"

namespace faultline::zookeeper {

/// Performs the first step of exists, getData, getACL, getChildren, getAllChildrenNumber,
/// getEphemerals or multiRead. It sets no watch.
Reply begin_read(const DataTree& tree, const Request& request, SessionId session,
                 AccessCheck& access);

/// Whether finish_read() has anything to do for such a request, and so may pause.
bool visits_descendants(OpCode code);

/// Completes the reply of begin_read(). Requires: the tree has not changed since.
void finish_read(const DataTree& tree, const Request& request, Reply& reply,
                 const ReadPause& pause);

/// Estimates the memory that the reply to a read takes. The data in a multiRead are not counted.
/// Pauses only if the request visits descendants.
std::size_t reply_bytes(const DataTree& tree, const Request& request, SessionId session,
                        const ReadPause& pause);

}  // namespace faultline::zookeeper
