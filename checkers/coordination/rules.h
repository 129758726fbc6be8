// The rules of a service with ZooKeeper's semantics. Causes are listed before their consequences.
#pragma once

#include <array>

#include "checkers/rules.h"

namespace faultline::coordination {

namespace anomaly {

inline constexpr std::string_view stale_command_applied = "stale-command-applied";
inline constexpr std::string_view tree_differs_from_log = "tree-differs-from-log";
inline constexpr std::string_view trees_differ = "trees-differ";
inline constexpr std::string_view ephemeral_outlives_session = "ephemeral-outlives-session";
inline constexpr std::string_view session_expired_early = "session-expired-early";
inline constexpr std::string_view session_replaced = "session-replaced";
inline constexpr std::string_view session_went_back = "session-went-back";
inline constexpr std::string_view wrong_read = "wrong-read";
inline constexpr std::string_view wrong_sequence = "wrong-sequence";
inline constexpr std::string_view event_without_right = "event-without-right";
inline constexpr std::string_view event_invented = "event-invented";
inline constexpr std::string_view event_lost = "event-lost";
inline constexpr std::string_view two_lock_holders = "two-lock-holders";
inline constexpr std::string_view former_holder_accepted = "former-holder-accepted";

}  // namespace anomaly

constexpr checkers::Rule rule(std::string_view name, std::string_view promise,
                              std::string_view source) {
  return {name, checkers::Severity::safety, "coordination checker", promise, source};
}

inline constexpr std::array rules{
    checkers::Rule{
        anomaly::stale_command_applied, checkers::Severity::safety, "replicas",
        "The requests of a session take effect once, in order, and only from its newest connection",
        "Hunt et al., ZooKeeper, USENIX ATC 2010, section 2.3"},
    checkers::Rule{anomaly::tree_differs_from_log, checkers::Severity::safety, "replicas",
                   "The stat of each znode and the indexes of the tree equal a model that is "
                   "rebuilt from the transactions",
                   "ZooKeeper Programmer's Guide, ZooKeeper Stat Structure"},
    checkers::Rule{anomaly::trees_differ, checkers::Severity::safety, "replicas",
                   "Two servers that have applied the same zxid hold the same znodes and sessions",
                   "Hunt et al., ZooKeeper, USENIX ATC 2010, section 4"},
    rule(anomaly::ephemeral_outlives_session, "An ephemeral znode lives no longer than its session",
         "ZooKeeper Programmer's Guide, Ephemeral Nodes"),
    rule(anomaly::session_expired_early,
         "A session does not expire while its requests reach the quorum within its timeout",
         "ZooKeeper Programmer's Guide, ZooKeeper Sessions"),
    rule(anomaly::session_replaced,
         "A client that reconnects gets its own session, or is told that it has expired",
         "ZooKeeper Programmer's Guide, ZooKeeper Sessions"),
    rule(anomaly::session_went_back,
         "A session never sees an older state than it has seen, on whichever server",
         "ZooKeeper Programmer's Guide, Consistency Guarantees"),
    rule(anomaly::wrong_read, "A response shows the tree as it was at the response's zxid",
         "Hunt et al., ZooKeeper, USENIX ATC 2010, section 4.4"),
    rule(anomaly::wrong_sequence,
         "A sequential znode has the number of children that its parent has had before it",
         "ZooKeeper Programmer's Guide, Sequence Nodes"),
    rule(anomaly::event_without_right, "A client gets no event of a znode that it may not read",
         "ZOOKEEPER-4799"),
    rule(anomaly::event_invented,
         "Each event has a watch that was set before, and a change that fires it",
         "ZooKeeper Programmer's Guide, What ZooKeeper Guarantees about Watches"),
    rule(anomaly::event_lost,
         "A client gets the event of a watch in order, and before it can see the change",
         "ZooKeeper Programmer's Guide, What ZooKeeper Guarantees about Watches"),
    rule(anomaly::two_lock_holders,
         "A client gets a lock only after the znode of its former holder is gone",
         "ZooKeeper Recipes and Solutions, Locks"),
    rule(anomaly::former_holder_accepted,
         "A resource accepts nothing from a former holder of its lock after the next one has used "
         "it",
         "Kleppmann, How to do distributed locking, 2016"),
};

}  // namespace faultline::coordination
