// Reads. A server answers them from its own tree, without the log.
#pragma once

#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/acl.h"
#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// exists, getData, getACL, getChildren, getAllChildrenNumber, getEphemerals or multiRead. It sets no watch.
Reply read(const DataTree& tree, const Request& request, SessionId session, const Identities& identities);

/// About the memory that the reply to such a request takes. The data in a multiRead are not counted.
std::size_t reply_bytes(const DataTree& tree, const Request& request, SessionId session);

}  // namespace faultline::zookeeper
