// Logs the administrative changes of clients, reconfig and setACL, with the client's identities.
// The server to which the client is connected writes the line when the change has been applied.
//
// A digest identity or ACL entry holds a hash of the password, so the log shows only its user.
#pragma once

#include <string>

#include "runtime/trace.h"
#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/acl.h"

namespace faultline::zookeeper {

/// Returns a description of bounded length for a reconfig or a setACL, and otherwise "".
std::string describe_admin_change(const Request& request);

/// Requires: `change` comes from describe_admin_change() for a request with this `code`.
void log_admin_change(Trace& trace, OpCode code, const std::string& change, SessionId session,
                      const Identities& identities);

}  // namespace faultline::zookeeper
