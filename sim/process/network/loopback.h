// Real TCP sockets on the loopback interface. They do not block, and send small writes at once.
#pragma once

#include "base/endpoint.h"
#include "base/result.h"
#include "sim/process/descriptor.h"

namespace faultline::sim::process {

/// A host that is no IPv4 address means 127.0.0.1. Errors: address_in_use, with the reason.
Result<Descriptor> listen_on_loopback(const Endpoint& endpoint);

/// Only begins to connect. The socket becomes writable once SO_ERROR has the outcome. Returns: no
/// socket if the attempt has failed at once.
Descriptor connect_on_loopback(const Endpoint& endpoint);

}  // namespace faultline::sim::process
