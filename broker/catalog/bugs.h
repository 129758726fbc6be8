// The known bugs of the broker (base/bug.h). Each entry gives a name, a mistake, and the rule that
// the mistake breaks. Each bug has a scenario with the same name in scenarios/known-bugs/.
#pragma once

#include <array>

#include "base/bug.h"
#include "quorum/catalog/bugs.h"

namespace faultline::bugs {

inline constexpr Bug kip_101{"kip-101", "a follower truncates to its own high watermark",
                             "it asks the leader where its epoch ends"};
inline constexpr Bug fetch_across_histories{
    "fetch-across-histories", "only the quorum compares histories",
    "a broker also refuses the requests of a broker that has another history"};
inline constexpr Bug kip_207{"kip-207", "a new leader answers ListOffsets from its own watermark",
                             "it waits until the watermark has reached the start of its epoch"};
inline constexpr Bug kip_279{"kip-279",
                             "the response about an epoch's end does not say for which epoch",
                             "the response names the epoch, and the follower asks again"};
inline constexpr Bug kafka_7415{"kafka-7415", "a leader notes its epoch at its first append",
                                "a leader notes its epoch at its election, before it serves"};
inline constexpr Bug kafka_7786{"kafka-7786", "a response from an older leader epoch is applied",
                                "a response from an older leader epoch is ignored"};
// With this bug, a leader also goes on leading with a log that it cannot read.
inline constexpr Bug kafka_8400{"kafka-8400",
                                "the -1 fields of a failed read update a follower's state",
                                "a failed read updates nothing"};
inline constexpr Bug kip_903{"kip-903",
                             "an old AlterPartition admits a broker that was wiped since",
                             "AlterPartition names broker epochs, which must match"};
inline constexpr Bug kafka_13916{"kafka-13916", "a fenced replica joins the ISR",
                                 "a fenced replica is not eligible for the ISR"};
inline constexpr Bug kip_966{"kip-966",
                             "the last ISR member is trusted after it lost unsynced data",
                             "eligible leader replicas know who still has it"};
// With this bug, a controller also responds without asking a majority whether it still leads, and
// brokers keep asking the controller that they know, as Kafka's did at that time. Otherwise no
// broker would get the wrong response.
inline constexpr Bug kafka_14154{"kafka-14154",
                                 "a lagging controller reports a newer leader epoch as fenced",
                                 "it says that it is not the controller"};
inline constexpr Bug kafka_12751{"kafka-12751",
                                 "a duplicate AlterPartition leaves its request in flight for ever",
                                 "each response ends the request"};
inline constexpr Bug kafka_0_8{"kafka-0.8",
                               "the ISR may shrink to the leader and acks=all is content",
                               "a minimum ISR, and clean elections only"};
inline constexpr Bug kafka_7866{"kafka-7866", "the log end moves after the index was written",
                                "the log end moves with the append"};
inline constexpr Bug kafka_10778{"kafka-10778", "appends go on after an I/O error",
                                 "the log is fenced"};
inline constexpr Bug kafka_16541{"kafka-16541", "the epoch checkpoint is not synced",
                                 "the checkpoint is synced before anything relies on it"};
inline constexpr Bug kafka_10101{"kafka-10101", "what recovery read counts as flushed",
                                 "recovery syncs what it has read"};
inline constexpr Bug full_disk_duplicates{
    "full-disk-duplicates",
    "batches after a refused one are out of order, and a full follower stays in the ISR",
    "they are deferred, and the follower reports that it cannot write"};
inline constexpr Bug kafka_6683{"kafka-6683", "producer state changes before the append",
                                "producer state changes after the append has succeeded"};
inline constexpr Bug redpanda_3039{"redpanda-3039",
                                   "a retried batch is out of sequence for a new leader",
                                   "a leader remembers the last five batches of each producer"};
inline constexpr Bug fsync_trap{"fsync-trap", "a failed sync is tried again and believed",
                                "a log whose sync has failed is fenced"};
inline constexpr Bug sync_credited_with_later_writes{
    "sync-credited-with-later-writes", "a sync covers what was written while it ran",
    "a sync covers only the writes that were complete before it began"};
inline constexpr Bug duplicate_acknowledged_early{
    "duplicate-acknowledged-early", "a retried batch is acknowledged at once",
    "a retried batch is acknowledged when the high watermark has passed the original"};
inline constexpr Bug epoch_led_twice{"epoch-led-twice",
                                     "a restarted leader goes on in its old epoch",
                                     "a new incarnation of a broker never leads in an old epoch"};
inline constexpr Bug kafka_6119{
    "kafka-6119", "a transaction that has timed out is aborted in the same producer epoch",
    "the abort raises the epoch, which fences the producer"};
inline constexpr Bug kafka_14402{"kafka-14402", "a late write after the marker opens a transaction",
                                 "the leader verifies with the coordinator, and guards the append"};
inline constexpr Bug kafka_17754{
    "kafka-17754", "EndTxn names a transaction by producer id and epoch, which several share",
    "each transaction has its own epoch"};
inline constexpr Bug kafka_16352{"kafka-16352", "pending markers are removed by transactional id",
                                 "pending markers are removed only by the attempt that added them"};
inline constexpr Bug redpanda_6018{"redpanda-6018",
                                   "the partitions of a transaction are kept in memory only",
                                   "the partitions are committed to the log before the response"};
inline constexpr Bug prepare_not_resumed{"prepare-not-resumed",
                                         "a new coordinator leaves a prepared transaction as it is",
                                         "it sends the markers again"};
inline constexpr Bug read_past_last_stable{"read-past-last-stable",
                                           "read_committed reads up to the high watermark",
                                           "read_committed reads up to the last stable offset"};
inline constexpr Bug late_marker{"late-marker",
                                 "a delayed marker ends the producer's next transaction",
                                 "the leader recognises it as a repetition"};
inline constexpr Bug aborts_forgotten{"aborts-forgotten",
                                      "a restarted replica forgets which transactions were aborted",
                                      "recovery finds them again"};
inline constexpr Bug kafka_16147{
    "kafka-16147", "a partition that is being revoked counts as free",
    "a partition keeps its owner until the owner reports that it has given it up"};
inline constexpr Bug kafka_9801{
    "kafka-9801", "a static member that returns before SyncGroup is replaced silently",
    "the group rebalances"};
inline constexpr Bug kafka_21409{
    "kafka-21409", "a change to a new pattern that matches no topic starts no rebalance",
    "each change of a subscription raises the group epoch"};
inline constexpr Bug returning_topics_ignored{
    "returning-topics-ignored",
    "a static member that returns with other topics keeps its partitions", "the group rebalances"};
inline constexpr Bug assignor_change_ignored{
    "assignor-change-ignored", "only the heartbeat that joins can name a member's assignor",
    "each heartbeat can"};
inline constexpr Bug assignor_change_waits{
    "assignor-change-waits", "a new assignor takes effect only at the next rebalance",
    "a change of a member's assignor raises the group epoch"};
inline constexpr Bug kafka_20742{
    "kafka-20742", "a partition that is added to a share group's topic starts at its end",
    "it starts at offset 0"};
inline constexpr Bug kafka_5600{"kafka-5600", "a coordinator stops loading after its first read",
                                "it reads to the log end"};
inline constexpr Bug commit_of_old_generation{
    "commit-of-old-generation", "offsets are committed whatever the member's generation",
    "only members of the current generation commit offsets"};
inline constexpr Bug unstable_offset_served{
    "unstable-offset-served",
    "require_stable gets a response while a transaction has offsets pending",
    "the coordinator responds with UNSTABLE_OFFSET_COMMIT"};
inline constexpr Bug coordinator_answers_early{
    "coordinator-answers-early", "a coordinator responds when its records are appended",
    "a coordinator responds when the high watermark has passed its records"};
inline constexpr Bug kafka_19476{
    "kafka-19476", "the lock of an accepted record expires while its state is being written",
    "an acknowledgement ends the lock at once"};
inline constexpr Bug kafka_19954{
    "kafka-19954",
    "a share-partition that was loaded in the middle of a batch acquires the whole batch",
    "it acquires nothing below its start offset"};
inline constexpr Bug kafka_19859{
    "kafka-19859", "when the log's start moves, a share-partition's start offset moves too far",
    "it passes only finished records and those that have left the log"};
inline constexpr Bug queue_ignores_truncation{
    "queue-ignores-truncation",
    "a share group keeps its offsets when the log loses records, and skips those that replace them",
    "its state has the leader epochs of its log, and goes back to where the logs differ"};
inline constexpr Bug tombstone_dropped_early{
    "tombstone-dropped-early", "compaction drops a tombstone at once",
    "compaction keeps a tombstone for delete.retention.ms"};
inline constexpr Bug compaction_past_last_stable{
    "compaction-past-last-stable", "a record that is not committed supersedes older ones",
    "compaction stops at the last stable offset"};
inline constexpr Bug aborted_record_supersedes{
    "aborted-record-supersedes", "a record of an aborted transaction supersedes older ones",
    "compaction ignores aborted records"};
inline constexpr Bug follower_misses_tombstone{
    "follower-misses-tombstone", "a follower that was away continues past purged tombstones",
    "it copies the log anew"};
inline constexpr Bug compaction_forgets_producer{
    "compaction-forgets-producer", "compaction removes the last batches of a producer",
    "the headers of a producer's last batches stay"};
// With this bug, recovery ignores all three signs of damage that it has.
inline constexpr Bug damage_taken_for_torn{
    "damage-taken-for-torn",
    "recent damage is cut off as if it were an interrupted write, and the replica stays eligible",
    "a replica that may have lost a record does not lead before the others were asked"};
inline constexpr Bug stale_summary_trusted{
    "stale-summary-trusted",
    "a truncation leaves the segment's summary, and the next start believes it",
    "a summary is removed before its batches change, and is checked against its segment"};
inline constexpr Bug kafka_13649{
    "kafka-13649", "a starting broker checks logins and requests against the metadata that it has",
    "it first learns all that was committed before its start"};
inline constexpr Bug access_remembered{"access-remembered",
                                       "a connection keeps the rights that it has used",
                                       "each change of the ACLs makes a connection forget them"};
inline constexpr Bug forwarded_as_broker{
    "forwarded-as-broker", "the controller takes a forwarded request as the broker's own",
    "the request names the client, and the controller checks its rights"};
inline constexpr Bug kafka_21676{"kafka-21676", "a Produce without records gets no response",
                                 "its partition gets an error"};
inline constexpr Bug kafka_21786{
    "kafka-21786", "Metadata fails with UNKNOWN_SERVER_ERROR for a topic without a name or an id",
    "that topic is unknown"};

/// Every constant above, in the order in which commands list them.
inline constexpr std::array of_broker{&kip_101,
                                      &fetch_across_histories,
                                      &kip_207,
                                      &kip_279,
                                      &kafka_7415,
                                      &kafka_7786,
                                      &kafka_8400,
                                      &kip_903,
                                      &kafka_13916,
                                      &kip_966,
                                      &kafka_14154,
                                      &kafka_12751,
                                      &kafka_0_8,
                                      &kafka_7866,
                                      &kafka_10778,
                                      &kafka_16541,
                                      &kafka_10101,
                                      &full_disk_duplicates,
                                      &kafka_6683,
                                      &redpanda_3039,
                                      &fsync_trap,
                                      &sync_credited_with_later_writes,
                                      &duplicate_acknowledged_early,
                                      &epoch_led_twice,
                                      &kafka_6119,
                                      &kafka_14402,
                                      &kafka_17754,
                                      &kafka_16352,
                                      &redpanda_6018,
                                      &prepare_not_resumed,
                                      &read_past_last_stable,
                                      &late_marker,
                                      &aborts_forgotten,
                                      &kafka_16147,
                                      &kafka_9801,
                                      &kafka_21409,
                                      &returning_topics_ignored,
                                      &assignor_change_ignored,
                                      &assignor_change_waits,
                                      &kafka_20742,
                                      &kafka_5600,
                                      &commit_of_old_generation,
                                      &unstable_offset_served,
                                      &coordinator_answers_early,
                                      &kafka_19476,
                                      &kafka_19954,
                                      &kafka_19859,
                                      &queue_ignores_truncation,
                                      &tombstone_dropped_early,
                                      &compaction_past_last_stable,
                                      &aborted_record_supersedes,
                                      &follower_misses_tombstone,
                                      &compaction_forgets_producer,
                                      &damage_taken_for_torn,
                                      &stale_summary_trusted,
                                      &kafka_13649,
                                      &access_remembered,
                                      &forwarded_as_broker,
                                      &kafka_21676,
                                      &kafka_21786};

// Only an operator's procedures show the following bugs. Their scenarios are in
// scenarios/procedures/known-bugs/.

inline constexpr Bug unknown_log_erased{
    "unknown-log-erased", "a broker erases each log that its metadata lack",
    "it erases a log only if the metadata continue those that had the log"};
inline constexpr Bug taken_name_erased{"taken-name-erased",
                                       "a new log erases the folder that has its name",
                                       "that folder is set aside"};
inline constexpr Bug inventory_not_read{
    "inventory-not-read", "a broker erases only the logs whose deletion it has seen while it ran",
    "its inventory shows which logs were deleted while it was down"};

inline constexpr Bug majority_founds{
    "majority-founds",
    "empty containers found a cluster as soon as they are a majority of the voters",
    "they found one only if all voters are new"};

inline constexpr Bug address_is_identity{
    "address-is-identity",
    "a container with ZooKeeper that returns at a new address is refused as a possible copy",
    "holding the znode of its id confirms the move"};
inline constexpr Bug older_copy_registers{
    "older-copy-registers", "any copy of a volume may take the place of a broker that has stopped",
    "ZooKeeper has the volume's generation, and an older one is refused"};
inline constexpr Bug former_volumes_vote{
    "former-volumes-vote", "backups of two volumes that were since replaced elect a leader",
    "a volume whose broker has voted on another one waits until the others have a leader"};
inline constexpr Bug empty_zookeeper_is_new{
    "empty-zookeeper-is-new", "an empty broker founds a cluster at once if ZooKeeper is empty",
    "it gives running brokers the time to register again"};
inline constexpr Bug voters_found_alone{
    "voters-found-alone", "emptied voters found a cluster beside a broker that has the data",
    "they ask every broker of the roster"};
inline constexpr Bug ready_before_replicas{
    "ready-before-replicas", "a container is ready as soon as it is registered and votes",
    "it also waits until its replicas are in sync"};

inline constexpr std::array of_broker_operations{
    &majority_founds,        &address_is_identity, &older_copy_registers,  &former_volumes_vote,
    &empty_zookeeper_is_new, &voters_found_alone,  &ready_before_replicas, &unknown_log_erased,
    &taken_name_erased,      &inventory_not_read};

}  // namespace faultline::bugs
