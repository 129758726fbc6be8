// Joins the listening sockets of a host name's addresses into one Listener.
#pragma once

#include <memory>
#include <vector>

#include "runtime/network.h"

namespace faultline {

/// Returns a listener that accepts from all of `listeners`. Its local() is that of the first.
/// Requires: `listeners` is not empty.
std::unique_ptr<Listener> join_listeners(std::vector<std::unique_ptr<Listener>> listeners);

}  // namespace faultline
