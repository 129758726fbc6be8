// The coverage probes of the ZooKeeper service (base/probe.h).
#pragma once

#include <array>

#include "base/probe.h"

namespace faultline::probes {

inline constexpr Probe session_expiring{"session_expiring",
                                        "the leader proposes the end of a silent session"};
inline constexpr Probe session_resumed{
    "session_resumed", "a server has taken over a session from an earlier connection"};
inline constexpr Probe write_repeated{"write_repeated",
                                      "the log holds a write for the second time"};
inline constexpr Probe write_too_early{
    "write_too_early", "the log holds a write before an earlier one of its session"};
inline constexpr Probe write_fenced{
    "write_fenced", "the log holds a write of a connection whose session has moved or ended"};
inline constexpr Probe lease_lapsed{
    "lease_lapsed", "a server closes a connection because the leader confirms nothing"};
inline constexpr Probe watch_caught_up{"watch_caught_up",
                                       "a watch that is restored after a reconnect fires at once"};
inline constexpr Probe changed_during_snapshot{"changed_during_snapshot",
                                               "a znode changes before a snapshot has reached it"};
inline constexpr Probe multi_undone{
    "multi_undone", "a multi fails after some of its operations have changed the tree"};
inline constexpr Probe voter_replaced{
    "voter_replaced", "the leader removes a voter whose server has come back with an empty disk"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_zookeeper_service{
    &session_expiring, &session_resumed, &write_repeated,  &write_too_early,
    &write_fenced,     &lease_lapsed,    &watch_caught_up, &changed_during_snapshot,
    &multi_undone,     &voter_replaced};

}  // namespace faultline::probes
