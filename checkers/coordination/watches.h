// The events that a session is owed. The checker plays the server's part: it fires the session's watches with the committed
// changes, up to the zxid of each thing that came to the client, and compares.
//
// While a client has no connection ZooKeeper promises less. A watch that fires once catches up when it is restored, unless its
// znode was created and deleted again meanwhile. A persistent watch misses what happened.
#pragma once

#include <optional>

#include "checkers/coordination/timeline.h"

namespace faultline::coordination {

/// The first event of the session that is lost, late, invented, or not for it to see.
std::optional<checkers::Finding> check_watches(const SessionHistory& session, const Timeline& timeline);

}  // namespace faultline::coordination
