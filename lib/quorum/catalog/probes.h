// The coverage probes of the quorum (base/probe.h).
#pragma once

#include <array>

#include "base/probe.h"

namespace faultline::probes {

inline constexpr Probe older_term_on_majority{
    "older_term_on_majority",
    "a majority has an entry of an older term, and none of the present one"};
inline constexpr Probe removed_leader_resigns{
    "removed_leader_resigns", "the leader of the quorum has committed its own removal"};
inline constexpr Probe candidate_stands{"candidate_stands",
                                        "a voter raises the term to stand for election"};
inline constexpr Probe vote_given{.name = "vote_given",
                                  .meaning = "a voter decides for a candidate, its subject",
                                  .has_subject = true};
inline constexpr Probe votes_split{"votes_split",
                                   "a voter refuses a candidate because it has voted for another"};
inline constexpr Probe vote_outlasts_election{
    "vote_outlasts_election", "an election times out while the last vote is still being written"};
inline constexpr Probe controller_elected{"controller_elected", "a voter has won an election"};
inline constexpr Probe entries_truncated{
    "entries_truncated", "a node of the quorum gives up entries that contradict its leader"};
inline constexpr Probe voter_change_truncated{"voter_change_truncated",
                                              "a change of voters is among the truncated entries"};
inline constexpr Probe append_overtaken{"append_overtaken",
                                        "an append arrives that ends before the log does"};
inline constexpr Probe voters_change{"voters_change",
                                     "the leader of the quorum appends a change of voters"};
inline constexpr Probe quorum_lost{"quorum_lost",
                                   "the leader of the quorum resigns because no majority responds"};
inline constexpr Probe snapshot_installed{
    "snapshot_installed", "a node of the quorum installs the snapshot of its leader"};
inline constexpr Probe snapshot_chunk_lost{
    "snapshot_chunk_lost", "the leader of the quorum sends a chunk of a snapshot again"};
inline constexpr Probe other_history_met{
    "other_history_met", "a node of the quorum meets a node that has another history"};
inline constexpr Probe left_out{
    "left_out", "a node stops taking part, because the majority has another history"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_quorum{&older_term_on_majority,
                                      &removed_leader_resigns,
                                      &candidate_stands,
                                      &vote_given,
                                      &votes_split,
                                      &vote_outlasts_election,
                                      &controller_elected,
                                      &entries_truncated,
                                      &voter_change_truncated,
                                      &append_overtaken,
                                      &voters_change,
                                      &quorum_lost,
                                      &snapshot_installed,
                                      &snapshot_chunk_lost,
                                      &other_history_met,
                                      &left_out};

// Only an operator's actions reach the following probes.

inline constexpr Probe process_refused{
    "process_refused", "a node refuses a process that has the identity of another one"};
inline constexpr Probe voter_moved{"voter_moved", "the leader gives a voter another address"};
inline constexpr Probe unreachable_leader_resigns{
    "unreachable_leader_resigns", "the leader hands over because no voter reaches its address"};

inline constexpr std::array of_quorum_operations{&process_refused, &voter_moved,
                                                 &unreachable_leader_resigns};

}  // namespace faultline::probes
