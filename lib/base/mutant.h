// Mutants: small mistakes, planted to measure what the tests and the hunt can find (DeMillo, Lipton and Sayward, "Hints on Test
// Data Selection", 1978). All of them are in one build, behind one switch (Untch, Offutt and Harrold, ISSTA 1993).
//
// Each is asked for in one place, with Exhibits::on(). Unlike an exhibit it has no history and no scenario of its own. The first
// word of its name is that of its unit tests. Only sources include this header, so that a new mutant compiles little again.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/exhibit.h"

// clang-format off
#define FAULTLINE_MUTANTS(X) \
  X(raft_leader_counts_unsynced, "a leader counts its own entries before they are on its disk") \
  X(raft_removed_leader_stays, "a leader that is no voter any more goes on leading") \
  X(raft_candidate_asks_early, "a candidate asks for votes before its own is on its disk") \
  X(raft_half_elects, "half of the voters elect a leader") \
  X(raft_vote_ignores_log, "a voter does not compare the logs") \
  X(raft_vote_for_longer_log, "a longer log gets the vote, whatever its last term") \
  X(raft_prevote_ignores_leader, "a voter that hears a leader grants a pre-vote") \
  X(raft_votes_twice, "a voter grants a second vote in a term") \
  X(raft_prevote_counts, "a late pre-vote counts as a vote") \
  X(raft_previous_term_ignored, "a follower compares only the index of the previous entry") \
  X(raft_commits_unmatched, "a follower commits entries that it has not compared") \
  X(raft_keeps_cut_voters, "a change of voters stays in force when its entry is truncated") \
  X(raft_acknowledges_unsynced, "a follower acknowledges entries before they are on its disk") \
  X(raft_answers_in_unsynced_term, "a follower answers before the new term is on its disk") \
  X(raft_two_voter_changes, "the voters change while the last change is not committed") \
  X(raft_adds_lagging_voter, "an observer becomes a voter before it has caught up") \
  X(raft_removes_needed_voter, "a voter is removed although no majority of the others answers") \
  X(raft_reads_before_commit, "a new leader serves reads before it has committed an entry") \
  X(raft_reads_unconfirmed, "a leader serves reads without asking a majority") \
  X(raft_counts_received, "a leader counts what followers have received, not what they have synced") \
  X(raft_snapshot_drops_log, "a snapshot replaces a log that goes on behind it") \
  X(raft_snapshot_keeps_voters, "the voters of an installed snapshot are ignored") \
  X(replication_serves_old_incarnation, "a late fetch of an earlier incarnation counts") \
  X(replication_ignores_told_minimum, "a leader ignores the minimum in the controller's answer") \
  X(replication_keeps_old_position, "a follower's position outlives its incarnation") \
  X(replication_commits_below_minimum, "the watermark moves while the ISR is below its minimum") \
  X(replication_commits_unsynced, "the watermark does not wait for the leader's own sync") \
  X(replication_shrinks_alone, "a leader stops waiting for a follower before the controller agrees") \
  X(replication_ignores_joining, "the watermark does not wait for a follower that was proposed for the ISR") \
  X(replication_ignores_silent, "a new leader does not wait for followers that have not fetched yet") \
  X(replication_joins_with_deleted, "a follower joins the ISR with records that were deleted") \
  X(replication_deletes_without_elr, "DeleteRecords does not wait for eligible replicas") \
  X(replication_joins_below_watermark, "a follower joins the ISR without all committed records") \
  X(replication_joins_before_epoch, "a follower joins the ISR before it has reached the leader's epoch") \
  X(replication_acknowledges_one_early, "a batch is acknowledged when all but its last record are committed") \
  X(replication_forgets_doubt, "a refusal settles a proposal of which another copy is under way") \
  X(replication_takes_old_metadata, "older metadata replace the ISR of the controller's answer") \
  X(replication_fetches_without_epoch, "a follower does not say in which epoch its log ends") \
  X(replication_never_starts_over, "a follower behind its leader's log start asks again for ever") \
  X(replication_follower_commits_all, "a follower takes its log end for the watermark") \
  X(replication_accepts_old_producer, "a batch of an earlier producer epoch is accepted") \
  X(replication_accepts_sequence_gap, "a batch is accepted although the one before it is missing") \
  X(replication_appends_duplicate, "a retried batch is appended again") \
  X(replication_new_leader_commits_all, "a new leader takes its log end for the watermark") \
  X(log_syncs_active_only, "a flush leaves out segments that were closed meanwhile") \
  X(log_takes_back_shared, "a full disk takes back records that followers have fetched") \
  X(log_name_not_synced, "the directory of a new segment is not synced") \
  X(log_cut_keeps_checkpoint, "a truncation does not lower the recovery point") \
  X(log_cut_forgets_producers, "a truncation does not read back the state of producers") \
  X(log_cut_keeps_saved_producers, "the saved state of producers outlives a truncation") \
  X(log_cut_keeps_epochs, "the epochs of truncated records stay") \
  X(log_checkpoint_beyond_sync, "the recovery point covers records that are not synced") \
  X(log_saves_unsynced_producers, "the saved state of producers covers batches that are not synced") \
  X(log_start_not_saved, "a new log start is not saved") \
  X(log_retention_above_watermark, "retention deletes records that are not committed") \
  X(log_batch_before_epoch, "a batch is written before its epoch is saved") \
  X(log_keeps_unused_epoch, "a follower keeps an epoch in which it has led and written nothing") \
  X(controller_ignores_partition_epoch, "an AlterPartition of an earlier partition epoch is accepted") \
  X(controller_forgets_elr, "each change of a partition drops the earlier members of its ELR") \
  X(controller_keeps_elr, "replicas stay eligible while the ISR commits without them") \
  X(controller_elects_any_replica, "the first active replica is elected, in sync or not") \
  X(controller_prefers_lagging, "the preferred replica is elected although it is not in sync") \
  X(controller_reuses_leader_epoch, "a leader after a time without one gets no new epoch") \
  X(controller_unfences_early, "a broker is unfenced before it has the metadata of its registration") \
  X(controller_fences_in_place, "a fenced broker keeps its partitions") \
  X(controller_elects_unheard, "the longest log is elected before all replicas have reported theirs") \
  X(controller_sessions_never_end, "the session of a silent broker does not expire") \
  X(controller_trusts_new_disk, "a broker on another disk keeps its place in the ELR") \
  X(controller_trusts_damaged, "a replica that is reported as damaged stays eligible") \
  X(controller_trusts_page_cache, "a replica that does not sync stays eligible after a crash") \
  X(txn_init_keeps_epoch, "a new instance of a producer gets the epoch of the old one") \
  X(txn_init_commits, "a new instance of a producer commits what the old one left open") \
  X(txn_accepts_zombie, "requests of an earlier producer epoch are served") \
  X(txn_forgets_partitions, "added partitions replace those of the transaction") \
  X(txn_confirms_other_end, "a commit is confirmed although the transaction was aborted") \
  X(txn_timeout_commits, "a transaction that times out is committed") \
  X(group_zombie_commits_in_transaction, "offsets in a transaction are taken from any member") \
  X(group_commits_before_marker, "offsets of a transaction count before it has ended") \
  X(group_keeps_aborted_offsets, "the offsets of an aborted transaction count") \
  X(group_assignment_not_written, "a member's new partitions and epoch stay in memory") \
  X(group_forgets_static_id, "the new id of a static member is not written during a rebalance")
// clang-format on

namespace faultline {

#define FAULTLINE_ENUMERATOR(name, mistake) name,
enum class Mutant : std::uint8_t { FAULTLINE_MUTANTS(FAULTLINE_ENUMERATOR) };
#undef FAULTLINE_ENUMERATOR

struct MutantCard {
  Mutant mutant;
  std::string_view name;
  std::string_view mistake;
};

/// In the order of the enum.
#define FAULTLINE_CARD(name, mistake) {Mutant::name, #name, mistake},
inline constexpr MutantCard mutant_cards[] = {FAULTLINE_MUTANTS(FAULTLINE_CARD)};
#undef FAULTLINE_CARD

}  // namespace faultline
