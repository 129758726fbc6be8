// The coverage probes of the broker and of its client (base/probe.h).
#pragma once

#include <array>

#include "base/probe.h"
#include "quorum/catalog/probes.h"

namespace faultline::probes {

inline constexpr Probe isr_grows{
    .name = "isr_grows",
    .meaning = "a leader proposes to take a follower, its subject, into the ISR",
    .has_subject = true};
inline constexpr Probe isr_shrinks{
    .name = "isr_shrinks",
    .meaning = "a leader proposes to take a follower, its subject, out of the ISR",
    .has_subject = true};
inline constexpr Probe follower_read_failed{"follower_read_failed",
                                            "a leader cannot read what a follower asks for"};
inline constexpr Probe isr_answer_overtaken{
    "isr_answer_overtaken", "metadata decide a proposal before its response arrives"};
inline constexpr Probe isr_member_ineligible{
    "isr_member_ineligible", "the controller has refused a member of a proposed ISR"};
inline constexpr Probe isr_proposal_repeated{"isr_proposal_repeated",
                                             "a leader sends a proposal again"};
inline constexpr Probe fetch_answer_late{
    "fetch_answer_late", "a follower gets the response to a fetch of an earlier role"};
inline constexpr Probe epoch_unknown_to_follower{
    "epoch_unknown_to_follower", "the leader responds with an epoch that the follower's log lacks"};
inline constexpr Probe duplicate_recognised{"duplicate_recognised",
                                            "a leader recognises a retried batch"};
inline constexpr Probe batch_checked_in_job{"batch_checked_in_job",
                                            "a leader hands the check of a batch to a job"};
inline constexpr Probe check_overtakes{
    "check_overtakes", "a request's batches are checked before an earlier request has appended"};
inline constexpr Probe batch_deferred{"batch_deferred",
                                      "a batch has to wait for an earlier one of its producer"};
inline constexpr Probe follower_cannot_write{
    "follower_cannot_write", "a leader hears that a follower, the subject, cannot write"};
inline constexpr Probe leader_begins{"leader_begins", "a replica begins to lead"};
inline constexpr Probe follower_begins{
    .name = "follower_begins",
    .meaning = "a replica begins to follow a leader, its subject",
    .has_subject = true};
inline constexpr Probe sync_failed{"sync_failed", "the sync of a segment has failed"};
inline constexpr Probe log_truncated{"log_truncated",
                                     "a follower begins to cut records off its log"};
inline constexpr Probe log_starts_over{"log_starts_over",
                                       "a follower begins to replace its whole log"};
inline constexpr Probe summary_saved{"summary_saved", "a log has written a segment's summary"};
inline constexpr Probe summary_used{"summary_used",
                                    "a start skips the batches that a summary covers"};
inline constexpr Probe summary_ignored{"summary_ignored",
                                       "a start finds a summary that is damaged or does not fit"};
inline constexpr Probe index_loaded{"index_loaded", "a segment's index is loaded from its summary"};
inline constexpr Probe index_rebuilt{
    "index_rebuilt", "a segment's index is built from its batches, because its summary is lost"};
inline constexpr Probe producers_read_back{
    "producers_read_back", "a truncation has to read the state of producers from the segments"};
inline constexpr Probe damaged_log_repaired{
    "damaged_log_repaired",
    "a segment was written anew with batches of another replica, and its log is not yet open"};
inline constexpr Probe damaged_log_cut{"damaged_log_cut",
                                       "a damaged log is about to be cut at its first bad batch"};
inline constexpr Probe log_start_raised{
    "log_start_raised",
    "a log has saved a new start, and has not yet removed the segments below it"};
inline constexpr Probe write_taken_back{"write_taken_back",
                                        "a log takes back batches for which the disk has no room"};
inline constexpr Probe segment_begins{"segment_begins", "a batch is the first of its segment"};
inline constexpr Probe member_joins{
    .name = "member_joins",
    .meaning = "a client sends JoinGroup to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_syncs{
    .name = "member_syncs",
    .meaning = "a client sends SyncGroup to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_heartbeats{
    .name = "member_heartbeats",
    .meaning = "a client sends a heartbeat to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_leaves{
    .name = "member_leaves",
    .meaning = "a client sends LeaveGroup to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_acknowledges{
    .name = "member_acknowledges",
    .meaning = "a member of a share group sends acknowledgements to a leader, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_commits{
    .name = "member_commits",
    .meaning = "a client sends OffsetCommit to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe member_fetches_offsets{
    .name = "member_fetches_offsets",
    .meaning = "a client sends OffsetFetch to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe producer_inits{
    .name = "producer_inits",
    .meaning = "a client sends InitProducerId to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe producer_adds{
    .name = "producer_adds",
    .meaning = "a client sends AddPartitionsToTxn or AddOffsetsToTxn to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe producer_sends_offsets{
    .name = "producer_sends_offsets",
    .meaning = "a client sends TxnOffsetCommit to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe producer_ends{
    .name = "producer_ends",
    .meaning = "a client sends EndTxn to a coordinator, its subject",
    .on_client = true,
    .has_subject = true};
inline constexpr Probe transaction_ended{
    .name = "transaction_ended",
    .meaning = "a client hears that its transaction is decided, while the markers are on their way",
    .on_client = true};
inline constexpr Probe share_state_loaded{"share_state_loaded",
                                          "a leader has loaded a share group's delivery state"};
inline constexpr Probe share_state_written{"share_state_written",
                                           "a leader learns that delivery state is stored"};
inline constexpr Probe share_write_retried{
    "share_write_retried", "a read or a write of delivery state has failed, and is repeated"};
inline constexpr Probe share_state_fenced{
    "share_state_fenced", "a coordinator refuses a leader's delivery state as outdated"};
inline constexpr Probe share_lock_expired{"share_lock_expired",
                                          "the lock of an acquired record expires"};
inline constexpr Probe share_attempts_exhausted{"share_attempts_exhausted",
                                                "the last delivery attempt of a record ends"};
inline constexpr Probe dead_letter_written{
    "dead_letter_written", "a dead letter is written, and its record is not yet archived"};
inline constexpr Probe coordinator_loads{
    "coordinator_loads", "a broker begins to load a partition of an internal topic"};
inline constexpr Probe controller_behind_leader{
    "controller_behind_leader", "a controller is asked about an epoch that it does not know yet"};
inline constexpr Probe old_incarnation_proposed{
    "old_incarnation_proposed", "a proposed ISR names an incarnation that has been succeeded"};
inline constexpr Probe elected_from_elr{
    .name = "elected_from_elr",
    .meaning = "the controller elects a replica, its subject, from the ELR",
    .has_subject = true};
inline constexpr Probe elected_uncleanly{
    "elected_uncleanly", "the controller elects a replica that may lack committed records"};
inline constexpr Probe broker_fenced{.name = "broker_fenced",
                                     .meaning = "the controller fences a broker, its subject",
                                     .has_subject = true};
inline constexpr Probe broker_unfenced{.name = "broker_unfenced",
                                       .meaning = "the controller lets a broker in, its subject",
                                       .has_subject = true};
inline constexpr Probe broker_shuts_down{
    .name = "broker_shuts_down",
    .meaning = "the controller takes the partitions from a broker that stops, its subject",
    .has_subject = true};
inline constexpr Probe broker_registers{
    .name = "broker_registers",
    .meaning = "the controller registers a new incarnation of a broker, its subject",
    .has_subject = true};
inline constexpr Probe eligible_disk_lost{"eligible_disk_lost",
                                          "a member of an ISR or ELR comes back on another disk"};
inline constexpr Probe open_transaction_fenced{
    "open_transaction_fenced",
    "a new instance of a producer finds a transaction of the old one open"};
inline constexpr Probe end_repeated{"end_repeated",
                                    "a coordinator is asked to end a transaction that has ended"};
inline constexpr Probe transaction_timed_out{
    "transaction_timed_out", "a coordinator aborts a transaction that has taken too long"};
inline constexpr Probe decision_resumed{
    "decision_resumed", "a new coordinator finds a decision whose markers may be missing"};
inline constexpr Probe share_partition_added{
    "share_partition_added", "a share group finds a new partition of a topic that it knows"};
inline constexpr Probe share_offsets_reset{"share_offsets_reset",
                                           "a coordinator sets the start offsets of a share group"};
inline constexpr Probe share_member_expired{
    "share_member_expired", "a coordinator removes a silent member of a share group"};
inline constexpr Probe share_leader_fenced{
    "share_leader_fenced", "a coordinator refuses delivery state to a leader that was replaced"};
inline constexpr Probe static_return_amid_sync{
    "static_return_amid_sync",
    "a static member restarts while its group waits for the leader's assignment"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_broker{&isr_grows,
                                      &isr_shrinks,
                                      &follower_read_failed,
                                      &isr_answer_overtaken,
                                      &isr_member_ineligible,
                                      &isr_proposal_repeated,
                                      &fetch_answer_late,
                                      &epoch_unknown_to_follower,
                                      &duplicate_recognised,
                                      &batch_checked_in_job,
                                      &check_overtakes,
                                      &batch_deferred,
                                      &follower_cannot_write,
                                      &leader_begins,
                                      &follower_begins,
                                      &sync_failed,
                                      &log_truncated,
                                      &log_starts_over,
                                      &producers_read_back,
                                      &summary_saved,
                                      &summary_used,
                                      &summary_ignored,
                                      &index_loaded,
                                      &index_rebuilt,
                                      &damaged_log_repaired,
                                      &damaged_log_cut,
                                      &log_start_raised,
                                      &write_taken_back,
                                      &segment_begins,
                                      &member_joins,
                                      &member_syncs,
                                      &member_heartbeats,
                                      &member_leaves,
                                      &member_acknowledges,
                                      &member_commits,
                                      &member_fetches_offsets,
                                      &producer_inits,
                                      &producer_adds,
                                      &producer_sends_offsets,
                                      &producer_ends,
                                      &transaction_ended,
                                      &coordinator_loads,
                                      &controller_behind_leader,
                                      &old_incarnation_proposed,
                                      &elected_from_elr,
                                      &elected_uncleanly,
                                      &broker_fenced,
                                      &broker_unfenced,
                                      &broker_shuts_down,
                                      &broker_registers,
                                      &eligible_disk_lost,
                                      &open_transaction_fenced,
                                      &end_repeated,
                                      &transaction_timed_out,
                                      &decision_resumed,
                                      &share_state_loaded,
                                      &share_state_written,
                                      &share_write_retried,
                                      &share_state_fenced,
                                      &share_lock_expired,
                                      &share_attempts_exhausted,
                                      &dead_letter_written,
                                      &share_partition_added,
                                      &share_offsets_reset,
                                      &share_member_expired,
                                      &share_leader_fenced,
                                      &static_return_amid_sync};

}  // namespace faultline::probes
