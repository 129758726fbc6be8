// Checks the watch events that a session must receive. The checker acts like the server: it fires
// the session's watches with the committed changes, up to the zxid of each message that the client
// received. It compares the result with the client's events.
//
// ZooKeeper promises less for changes made while a client is disconnected. A one-shot watch fires
// when it is restored, unless its znode was created and deleted again in the meantime. A persistent
// watch does not report such changes.
#pragma once

#include <optional>

#include "checkers/coordination/timeline.h"

namespace faultline::coordination {

/// Returns a finding for the session's first event that is lost, late or invented, or that the
/// session may not see.
std::optional<checkers::Finding> check_watches(const SessionHistory& session,
                                               const Timeline& timeline);

}  // namespace faultline::coordination
