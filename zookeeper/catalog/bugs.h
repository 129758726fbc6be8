// The known bugs of the ZooKeeper service (base/bug.h). Each has a name, a mistake, and the rule
// that the mistake breaks. A bug is named after an Apache ZooKeeper ticket, a ClickHouse Keeper
// issue or pull request, or a zetcd commit.
#pragma once

#include <array>

#include "base/bug.h"

namespace faultline::bugs {

inline constexpr Bug zookeeper_1208{"zookeeper-1208",
                                    "a create is carried out after its session has ended",
                                    "the tree ignores the writes of a session that has ended"};
inline constexpr Bug zookeeper_1412{"zookeeper-1412",
                                    "the response to a read has the zxid of the response before it",
                                    "a response has the zxid of the state that it shows"};
inline constexpr Bug zookeeper_1624{
    "zookeeper-1624", "a multi that fails leaves the parent's counter of children raised",
    "a multi that fails changes nothing"};
inline constexpr Bug zookeeper_1675{"zookeeper-1675",
                                    "a leader responds to sync without asking a majority",
                                    "sync goes through the log"};
inline constexpr Bug zookeeper_3127{"zookeeper-3127",
                                    "a snapshot holds a part of a multi that came after it began",
                                    "a snapshot holds the tree as it was when the snapshot began"};
inline constexpr Bug zookeeper_3144{"zookeeper-3144",
                                    "a snapshot holds the sessions of a later moment than its zxid",
                                    "sessions and znodes of a snapshot are of the same moment"};
inline constexpr Bug zookeeper_3145{
    "zookeeper-3145", "the end of a session leaves the pzxid of its ephemerals' parents as it was",
    "each deletion sets the pzxid of the parent"};
inline constexpr Bug zookeeper_4799{"zookeeper-4799",
                                    "watch events are sent without a look at the ACL",
                                    "a client gets events only of znodes that it may read"};
inline constexpr Bug clickhouse_28190{"clickhouse-28190",
                                      "setData fires the child watches of the parent",
                                      "only create and delete fire them"};
inline constexpr Bug clickhouse_28197{"clickhouse-28197",
                                      "a read sets its watch when it arrives, before it is served",
                                      "a read sets its watch at the moment when it is served"};
inline constexpr Bug clickhouse_90016{
    "clickhouse-90016", "a server resumes a session although it is behind the client",
    "a server first applies everything that the client may have seen"};
inline constexpr Bug clickhouse_116690{"clickhouse-116690",
                                       "a client whose session has expired silently gets a new one",
                                       "the client is told that its session has expired"};
inline constexpr Bug clickhouse_121361{"clickhouse-121361",
                                       "reads on a follower do not count as signs of life",
                                       "every request keeps its session alive"};
inline constexpr Bug zetcd_b9d30b0{"zetcd-b9d30b0",
                                   "only sequential creates raise the parent's counter of children",
                                   "every create raises it"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_zookeeper{
    &zookeeper_1208,   &zookeeper_1412,    &zookeeper_1624,    &zookeeper_1675,   &zookeeper_3127,
    &zookeeper_3144,   &zookeeper_3145,    &zookeeper_4799,    &clickhouse_28190, &clickhouse_28197,
    &clickhouse_90016, &clickhouse_116690, &clickhouse_121361, &zetcd_b9d30b0};

// Only an operator's procedures show the following bugs, so they are not in the list above.

inline constexpr Bug ready_before_voting{
    "ready-before-voting", "a server with a new disk is ready and healthy before it votes",
    "`health` succeeds only if the next server may be stopped"};
inline constexpr Bug leaders_file_decides{
    "leaders-file-decides", "the leader makes the servers in its own zoo.cfg the voters",
    "the voters change only when the files of several of them agree"};

}  // namespace faultline::bugs
