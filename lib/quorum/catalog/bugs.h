// The known bugs of the quorum (base/bug.h). Each entry gives a name, a mistake, and the rule that
// the mistake breaks.
#pragma once

#include <array>

#include "base/bug.h"

namespace faultline::bugs {

inline constexpr Bug histories_not_compared{
    "histories-not-compared", "entries with equal term and index are taken for the same",
    "a node drops the messages of a node that has another history"};
inline constexpr Bug kafka_15489{"kafka-15489", "a leader that hears from no majority stays leader",
                                 "it resigns (check quorum)"};
inline constexpr Bug raft_figure_8{"raft-figure-8",
                                   "an entry of an older term is committed by counting replicas",
                                   "only entries of the current term are committed by counting"};
// With this bug, a controller that is cut off also still reports the voters, because the operator's
// command asks for them before it changes them.
inline constexpr Bug raft_single_server_change{
    "raft-single-server-change",
    "voters may change before an entry of the leader's term is committed",
    "voters change only after an entry of the leader's term is committed"};
inline constexpr Bug raft_vote_not_persisted{
    "raft-vote-not-persisted", "a vote response is sent before the vote is on the disk",
    "a vote response is sent after the vote is on the disk"};
inline constexpr Bug redpanda_17731{"redpanda-17731",
                                    "a delayed append cuts off entries that match it",
                                    "an append skips the entries that are there already"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_quorum{&histories_not_compared,  &kafka_15489,
                                      &raft_figure_8,           &raft_single_server_change,
                                      &raft_vote_not_persisted, &redpanda_17731};

// Only an operator's mistakes show the following bugs.

inline constexpr Bug copy_joins_quorum{
    "copy-joins-quorum", "a copy of a directory dials its original's peers, and they accept it",
    "a voter is the process that answers at the voter's address"};
inline constexpr Bug format_overwrites_log{
    "format-overwrites-log", "a directory without an identity is formatted, whatever it holds",
    "a server refuses a directory that has entries of a log"};
inline constexpr Bug retired_nodes_lock_out{
    "retired-nodes-lock-out", "the nodes in the settings lock a node out, even if they are retired",
    "only members can lock a node out"};
// With this bug, neither the command nor a later check tests the address, and the address in the
// log is always used.
inline constexpr Bug voter_address_unchecked{
    "voter-address-unchecked", "a voter is added with any address, which is never checked",
    "a voter must answer at its address"};

inline constexpr std::array of_quorum_operations{&copy_joins_quorum, &format_overwrites_log,
                                                 &retired_nodes_lock_out, &voter_address_unchecked};

}  // namespace faultline::bugs
