#include "checkers/rules.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/check.h"
#include "base/suggest.h"

namespace faultline::checkers {

namespace {

using enum Severity;

constexpr std::string_view write_cycle = "no cycle of transactions overwrites each other's values";
constexpr std::string_view read_cycle = "transactions do not depend on each other in a cycle";
constexpr std::string_view single_cycle =
    "no transaction misses a write that its own reads depend on";
constexpr std::string_view skew_cycle = "transactions do not miss each other's writes in a cycle";
constexpr std::string_view adya = "Adya 1999; Elle";

constexpr std::array built_in_rules{
    Rule{anomaly::claim_not_durable, safety, "disks",
         "what a server counts as durable would survive a power loss at that moment",
         "fsync(2); Raft, figure 2; docs/broker/fault-model.md"},
    Rule{anomaly::unsafe_write_order, safety, "disks",
         "a draft is synced before it is renamed, and a new name before the next write",
         "Pillai et al., All File Systems Are Not Created Equal, OSDI 2014"},
    Rule{anomaly::two_votes_in_term, safety, "quorum", "a voter votes for one candidate in a term",
         "Raft, section 5.2"},
    Rule{anomaly::vote_for_older_log, safety, "quorum",
         "a voter votes only for a log that is at least as new as its own", "Raft, section 5.4.1"},
    Rule{anomaly::committed_by_minority, safety, "quorum",
         "an entry is committed once a majority of the voters has it on its disks",
         "Raft, section 5.3"},
    Rule{anomaly::vote_not_durable, safety, "quorum",
         "a vote is on the disk before another node hears of it", "Raft, figure 2"},
    Rule{anomaly::voters_changed_too_early, safety, "quorum",
         "a leader changes the voters only when the last change and an entry of its own term are "
         "committed",
         "Ongaro's thesis, section 4.1; raft-dev, 2015"},
    Rule{anomaly::committed_of_older_term, safety, "quorum",
         "a leader counts replicas only for entries of its own term", "Raft, section 5.4.2"},
    Rule{anomaly::elected_by_minority, safety, "quorum",
         "a node leads a term only with the votes of a majority in that term", "Raft, section 5.2"},
    Rule{anomaly::read_not_confirmed, safety, "quorum",
         "a leader serves a read only after a commit in its term, and after a majority has "
         "answered it since the read began",
         "Ongaro's thesis, section 6.4"},
    Rule{anomaly::election_too_early, safety, "quorum",
         "a node supports no election while it has a recent message of its leader",
         "Ongaro's thesis, sections 4.2.3 and 9.6; KIP-996"},
    Rule{anomaly::leader_without_majority, safety, "quorum",
         "a leader resigns when it has not heard from a majority for 1.5 election timeouts",
         "Ongaro's thesis, section 6.2; KIP-595"},
    Rule{anomaly::two_leaders_in_term, safety, "quorum", "a term has at most one leader",
         "Raft, figure 3: election safety"},
    Rule{anomaly::term_went_back, safety, "quorum",
         "a node's term never decreases, not even over a restart", "Raft, section 5.1"},
    Rule{anomaly::commit_index_went_back, safety, "quorum",
         "the commit index of a running node never decreases", "Raft, figure 2"},
    Rule{anomaly::committed_changed, safety, "quorum", "a committed entry stays as it is",
         "Raft, section 5.3"},
    Rule{anomaly::logs_do_not_match, safety, "quorum",
         "two logs with an entry of one index and term are equal up to it",
         "Raft, figure 3: log matching"},
    Rule{anomaly::leader_lacks_committed, safety, "quorum",
         "a leader has every entry that was committed in earlier terms",
         "Raft, figure 3: leader completeness"},
    Rule{anomaly::committed_differs, safety, "quorum",
         "all nodes have the same committed entry at an index",
         "Raft, figure 3: state machine safety"},
    Rule{anomaly::histories_mixed, safety, history_checker,
         "no server replicates from a server of another history, or counts towards its majority",
         "decision 36"},
    Rule{anomaly::history_discarded, safety, history_checker,
         "no server replaces entries that it knew to be committed with those of another history",
         "decision 36"},
    Rule{anomaly::history_hidden, safety, history_checker,
         "a server that meets another history says so, and serves no client if that history has "
         "the majority",
         "decision 36"},
    Rule{anomaly::history_false_alarm, safety, history_checker,
         "within the fault model, no server reports another history", "decision 36"},
    Rule{anomaly::erased_without_order, safety, "disks",
         "no server removes records or foreign files from its disk without a recorded cause",
         "docs/broker/stray-logs.md"},
    Rule{anomaly::space_not_freed, safety, "disks",
         "without an operator's mistakes, every broker frees the space of a deleted topic",
         "docs/broker/stray-logs.md"},
    Rule{anomaly::metadata_differ, safety, "metadata",
         "processes that have applied the same metadata records hold the same metadata", "KIP-631"},
    Rule{anomaly::metadata_at_odds, safety, "metadata", "the metadata never contradict themselves",
         "KIP-631"},
    Rule{anomaly::metadata_not_restored, safety, "metadata",
         "a snapshot of the metadata gives the same metadata back", "KIP-630"},
    Rule{anomaly::metadata_not_carried_out, safety, "metadata",
         "a broker acts on the metadata that it reports as applied", "KIP-631"},
    Rule{anomaly::unauthorized_access, safety, "access",
         "no request is allowed without permission, even just after a restart",
         "KIP-801; KAFKA-13649"},
    Rule{anomaly::access_denied, safety, "access",
         "no authorized request is refused, even just after a restart", "KIP-801"},
    Rule{anomaly::stale_request_accepted, safety, "coordinators",
         "a request from a replaced broker, group member or producer has no effect",
         "KIP-380; KIP-447; KIP-848; KIP-98"},
    Rule{
        anomaly::expired_early, safety, "coordinators",
        "a broker's session, a member's session and a transaction last at least for their timeouts",
        "KIP-631; KIP-62; KIP-98"},
    Rule{anomaly::expiry_overdue, safety, "coordinators",
         "a broker's session, a member's session and a transaction end when their timeouts have "
         "passed",
         "KIP-631; KIP-62; KIP-98"},
    Rule{anomaly::illegal_transition, safety, "coordinators",
         "a transaction keeps its partitions and its outcome, and the epochs of producers and "
         "groups do not go back",
         "KIP-98; KIP-890; KIP-848"},
    Rule{anomaly::partition_granted_twice, safety, "coordinators",
         "a coordinator gives a partition to a member only after its former owner has released it",
         "KIP-848"},
    Rule{anomaly::coordinator_differs, safety, "coordinators",
         "what a coordinator holds equals the replay of its log", "KIP-848; KIP-98"},
    Rule{anomaly::broker_epoch_went_back, safety, "controller",
         "each registration of a broker gets a higher broker epoch", "KIP-631"},
    Rule{anomaly::broker_epoch_reused, safety, "controller",
         "a broker epoch belongs to one incarnation of one broker", "KIP-631"},
    Rule{anomaly::producer_ids_reused, safety, "controller", "a producer id is given out once",
         "KIP-730"},
    Rule{anomaly::incarnation_kept, safety, "controller",
         "a broker that registers again leads nothing at first, and is in no ISR if its disk was "
         "replaced",
         "KIP-631, KIP-841"},
    Rule{anomaly::damage_kept_standing, safety, "controller",
         "a replica that its broker reports as damaged is neither in the ISR nor in the ELR",
         "KIP-966"},
    Rule{anomaly::unfenced_too_early, safety, "controller",
         "a broker is unfenced once it has applied the metadata up to its own registration",
         "KIP-631"},
    Rule{anomaly::partition_epoch_reused, safety, "controller",
         "each change of a partition has a higher partition epoch", "KIP-497"},
    Rule{anomaly::stale_elr, safety, "controller",
         "a replica is an eligible leader only while the ISR is below the minimum under which it "
         "has left",
         "KIP-966"},
    Rule{anomaly::admitted_unheard, safety, "controller",
         "a replica joins the ISR when the leader says that it has caught up, and the ELR from the "
         "ISR",
         "KIP-497, KIP-966"},
    Rule{anomaly::elected_unheard, safety, "controller",
         "a leader comes from the ISR or the ELR, unless the election is an unclean one",
         "KIP-966"},
    Rule{anomaly::led_twice, safety, "controller",
         "a leader epoch belongs to one incarnation of one broker", "KIP-101"},
    Rule{anomaly::leader_epoch_went_back, safety, "controller",
         "a partition's leader epoch never decreases", "KIP-101"},
    Rule{anomaly::leader_without_epoch, safety, "controller", "a new leader has a new leader epoch",
         "KIP-101"},
    Rule{anomaly::isr_outside_replicas, safety, "controller",
         "ISR and ELR are replicas of the partition, and no broker is in both", "KIP-966"},
    Rule{anomaly::fenced_in_isr, safety, "controller", "no fenced broker is in an ISR", "KIP-841"},
    Rule{anomaly::leader_outside_isr, safety, "controller", "the leader is in the ISR", "KIP-497"},
    Rule{anomaly::leader_misinformed, safety, "controller",
         "a leader and the controller know the same ISR for a partition epoch", "KIP-497"},
    Rule{anomaly::durable_forgotten, safety, "replicas",
         "a restart keeps everything that a log had made durable",
         "docs/internals/formats/segment.md"},
    Rule{anomaly::batch_changed, safety, "replicas",
         "a batch below the high watermark never changes", "Kafka documentation, Replication"},
    Rule{anomaly::log_at_odds, safety, "replicas",
         "the parts of a log (segments, indices, epochs, producers) fit together",
         "docs/internals/formats/segment.md"},
    Rule{anomaly::bounds_out_of_order, safety, "replicas",
         "log start, high watermark and log end are in this order",
         "Kafka documentation, Replication"},
    Rule{anomaly::offsets_not_contiguous, safety, "replicas",
         "the batches of a log follow each other without a gap",
         "docs/internals/formats/segment.md"},
    Rule{anomaly::epoch_went_back, safety, "replicas", "leader epochs never decrease along a log",
         "KIP-101"},
    Rule{anomaly::watermark_went_back, safety, "replicas",
         "the high watermark of a running replica never decreases", "KIP-101"},
    Rule{anomaly::log_start_went_back, safety, "replicas", "the start of a log never decreases",
         "KIP-107"},
    Rule{anomaly::retention_beyond_policy, safety, "replicas",
         "retention deletes whole segments of committed records, and no more than its settings "
         "allow",
         "Kafka documentation, retention.bytes"},
    Rule{anomaly::derived_state_differs, safety, "replicas",
         "each index and cache of a log equals a model that is rebuilt from the log's files",
         "KIP-98; KIP-101; docs/internals/formats/segment.md"},
    Rule{anomaly::fenced_batch_appended, safety, "replicas",
         "a leader appends no batch of an older producer or coordinator epoch, and none out of "
         "sequence",
         "KIP-98; KIP-360"},
    Rule{anomaly::producers_at_odds, safety, "replicas",
         "a broker remembers the last five batches of each idempotent producer, as they are in the "
         "log",
         "KIP-98"},
    Rule{anomaly::known_batch_refused, safety, "replicas",
         "a batch that is sent again is recognised, not refused", "KIP-98"},
    Rule{anomaly::gap_after_refusal, safety, "replicas",
         "the batch after a refused one is not rejected as out of order", "KIP-360"},
    Rule{anomaly::hanging_transaction, safety, "replicas",
         "a transaction that is open in a partition is known to its coordinator", "KIP-890"},
    Rule{anomaly::transaction_overdue, safety, "replicas",
         "without faults no transaction stays open past its timeout", "KIP-98"},
    Rule{anomaly::leader_without_its_epoch, safety, "replicas",
         "a leader's log knows the epoch in which it leads", "KIP-101"},
    Rule{anomaly::two_leaders_in_epoch, safety, "replicas", "one broker leads in a leader epoch",
         "KIP-101"},
    Rule{anomaly::joined_too_early, safety, "replicas",
         "a replica joins the ISR once it has everything up to the start of the leader's epoch",
         "KIP-497"},
    Rule{anomaly::committed_beyond_durable, safety, "replicas",
         "a leader commits only what is durable on its own disk, where topics sync before they "
         "acknowledge",
         "Kafka documentation, flush.messages"},
    Rule{anomaly::committed_below_minimum, safety, "replicas",
         "a leader commits nothing while its ISR is below min.insync.replicas", "KIP-966"},
    Rule{anomaly::member_lacks_committed, safety, "replicas",
         "each replica that may be elected has everything that was ever committed", "KIP-966"},
    Rule{anomaly::epochs_differ, safety, "replicas",
         "replicas have committed records in the same leader epochs", "KIP-101"},
    Rule{anomaly::producers_differ, safety, "replicas",
         "replicas with the same committed records have the same producer state", "KIP-98"},
    Rule{anomaly::member_keeps_deleted, safety, "replicas",
         "each replica that may be elected has deleted what DeleteRecords reported as deleted",
         "KIP-107"},
    Rule{anomaly::committed_not_durable, safety, "replicas",
         "committed records survive a power loss on all of ISR and ELR, where topics sync before "
         "they acknowledge",
         "Kafka documentation, flush.messages"},
    Rule{anomaly::committed_not_replicated, safety, "replicas",
         "committed records are on all of ISR and ELR", "KIP-966"},
    Rule{anomaly::replicas_differ, safety, "replicas",
         "replicas are equal below their high watermarks", "KIP-101"},
    Rule{anomaly::acknowledged_not_committed, safety, "replicas",
         "what was acknowledged with acks=all is committed", "Kafka documentation, acks"},
    Rule{anomaly::acknowledged_not_durable, safety, "replicas",
         "what was acknowledged survives a power loss, where topics sync before they acknowledge",
         "Kafka documentation, flush.messages"},
    Rule{anomaly::deleted_record_returned, safety, "harness",
         "what DeleteRecords reported as deleted is not returned again", "KIP-107"},
    Rule{anomaly::deleted_unasked, safety, "harness",
         "only retention and DeleteRecords delete records", "KIP-107"},
    Rule{anomaly::wrong_time_lookup, safety, "harness",
         "ListOffsets by time names the first record at or after that time", "KIP-79"},
    Rule{anomaly::wrong_epoch_end, safety, "harness",
         "OffsetForLeaderEpoch names the end of a leader epoch", "KIP-101, KIP-320"},
    Rule{anomaly::wrong_follower_read, safety, "harness",
         "a follower returns the same records as the leader", "KIP-392"},
    Rule{anomaly::wrong_setting, safety, "harness",
         "a topic has the settings that were confirmed last", "KIP-339"},
    Rule{anomaly::wrong_response, safety, "harness",
         "a server refuses what the protocol forbids, and reports what it has done",
         "Kafka protocol guide; KIP-98, KIP-345, KIP-447, KIP-848, KIP-890"},
    Rule{anomaly::never_happened, liveness, "harness",
         "what a timeout or a setting promises happens once the faults have ended",
         "docs/broker/groups.md, transactions.md and compaction.md"},
    Rule{anomaly::lost_write, safety, "log",
         "an acknowledged record stays in the log until retention deletes it",
         "Jepsen's workload kafka; Kafka documentation, acks"},
    Rule{anomaly::unseen, safety, "log",
         "a final read to the end of the log returns every acknowledged record",
         "Jepsen's workload kafka"},
    Rule{anomaly::lost_beyond_bound, safety, "log",
         "no record is lost, not even after more faults at once than the configuration claims to "
         "survive",
         "docs/checkers/history-format.md"},
    Rule{anomaly::lost_acks_1, safety, "log",
         "a record that was acknowledged with acks=1 stays in the log",
         "Kafka documentation, acks, does not promise it; a failure only by checks.forbid or "
         "--guarantee no-loss"},
    Rule{anomaly::lost_acks_0, safety, "log",
         "a record that was sent with acks=0 reaches the log and stays there",
         "Kafka documentation, acks, does not promise it; a failure only by checks.forbid or "
         "--guarantee no-loss"},
    Rule{anomaly::deleted_early, safety, "log",
         "retention keeps a record for as long as its settings say",
         "Kafka documentation, retention.ms"},
    Rule{anomaly::key_lost, safety, "log", "compaction keeps the last record of each key",
         "Kafka documentation, Log Compaction"},
    Rule{anomaly::tombstone_lost, safety, "log",
         "compaction keeps a tombstone for delete.retention.ms",
         "Kafka documentation, Log Compaction"},
    Rule{anomaly::compacted_early, safety, "log",
         "compaction leaves records alone for min.compaction.lag.ms", "KIP-58"},
    Rule{anomaly::key_resurrected, safety, "log", "a deleted key stays deleted",
         "Kafka documentation, Log Compaction"},
    Rule{anomaly::inconsistent_offsets, safety, "log",
         "an offset holds one record, and always the same", "Jepsen's workload kafka"},
    Rule{anomaly::sequence_repeated, safety, "log",
         "an idempotent producer's record is in the log once", "KIP-98"},
    Rule{anomaly::duplicate, safety, "log", "a record that was sent once is in the log once",
         "Jepsen's workload kafka; KIP-98"},
    Rule{anomaly::zombie_append, safety, "log", "a producer that was fenced appends nothing",
         "KIP-98"},
    Rule{anomaly::sequence_out_of_order, safety, "log",
         "an idempotent producer's records are in the log in the order of their sequence numbers",
         "KIP-98"},
    Rule{anomaly::sequence_gap, safety, "log",
         "the sequence numbers of an idempotent producer have no gap in the log", "KIP-98"},
    Rule{anomaly::garbage_read, safety, "log", "a read returns only what was written",
         "Elle, VLDB 2020"},
    Rule{anomaly::aborted_read, safety, "log",
         "nothing of a failed send or an aborted transaction is read",
         "Adya 1999; Jepsen's workload kafka"},
    Rule{anomaly::precommitted_read, safety, "log",
         "a transaction does not poll what it has not committed yet", "Jepsen's workload kafka"},
    Rule{anomaly::read_beyond_lso, safety, "log",
         "read_committed consumers read up to the last stable offset, and no further", "KIP-98"},
    Rule{anomaly::torn_transaction, safety, "log",
         "all records of a transaction become visible, or none", "KIP-98"},
    Rule{anomaly::key_reordered, safety, "log",
         "records of one key from one producer are in the log in the order in which they were sent",
         "Kafka documentation, Producer"},
    Rule{anomaly::nonmonotonic_send, safety, "log",
         "what a producer sends later to a partition has a higher offset",
         "Jepsen's workload kafka"},
    Rule{anomaly::int_nonmonotonic_send, safety, "log",
         "within one send or transaction, later records have higher offsets",
         "Jepsen's workload kafka"},
    Rule{anomaly::int_send_skip, safety, "log",
         "the records of one send or transaction are neighbours in the log",
         "Jepsen's workload kafka"},
    Rule{anomaly::nonmonotonic_poll, safety, "log", "a consumer that does not seek never goes back",
         "Jepsen's workload kafka"},
    Rule{anomaly::int_nonmonotonic_poll, safety, "log",
         "within one poll or transaction, offsets increase", "Jepsen's workload kafka"},
    Rule{anomaly::poll_skip, safety, "log", "a consumer that does not seek skips no record",
         "Jepsen's workload kafka"},
    Rule{anomaly::int_poll_skip, safety, "log",
         "within one poll or transaction, no record is skipped", "Jepsen's workload kafka"},
    Rule{anomaly::stale_read, safety, "log",
         "a consumer that keeps polling gets the next record within the configured time",
         "docs/checkers/history-format.md"},
    Rule{anomaly::stale_end, safety, "log",
         "ListOffsets never returns an older end of the log than a client has already seen",
         "Kafka does not promise it of a deposed leader; a failure only by checks.forbid or "
         "--guarantee linearizable"},
    Rule{anomaly::split_ownership, safety, "log",
         "in a generation of a group, a partition has one owner", "Kafka documentation, Consumer"},
    Rule{anomaly::unowned_partition, safety, "log",
         "a partition that a group subscribes to has an owner within the configured time",
         "docs/checkers/history-format.md"},
    Rule{anomaly::zombie_commit, safety, "log",
         "a member of an older generation cannot commit offsets",
         "Kafka protocol, ILLEGAL_GENERATION"},
    Rule{anomaly::commit_went_back, safety, "log",
         "within a generation, committed offsets never decrease unless the consumer seeks",
         "docs/checkers/history-format.md"},
    Rule{anomaly::lost_commit, safety, "log", "a group finds the offsets that it committed last",
         "Kafka documentation, Consumer"},
    Rule{anomaly::processed_twice, safety, "log",
         "a group's transactions process each record at most once", "KIP-98"},
    Rule{anomaly::never_processed, safety, "log", "a group's transactions leave out no record",
         "KIP-98"},
    Rule{anomaly::lost_by_group, safety, "log",
         "a group processes each record before its committed offset",
         "Kafka documentation, Message Delivery Semantics; a failure only by checks.forbid"},
    Rule{anomaly::redelivered, safety, "log", "a group is given each record only once",
         "Kafka documentation, Message Delivery Semantics, does not promise it; a failure only by "
         "checks.forbid"},
    Rule{anomaly::lost_message, safety, "messaging",
         "a consumer receives each acknowledged message before the queue is empty",
         "Jepsen's checker total-queue"},
    Rule{anomaly::unexpected_message, safety, "messaging",
         "a queue delivers only messages that were enqueued",
         "Jepsen's checkers total-queue and queue"},
    Rule{anomaly::duplicated_message, safety, "messaging",
         "a queue delivers a message no more often than it was enqueued",
         "Jepsen's checker queue; total-queue only counts it"},
    Rule{anomaly::lost_element, safety, "messaging",
         "an element that was acknowledged or read is in the last read, and in each final read",
         "Jepsen's checkers set and set-full; Maelstrom's workload broadcast"},
    Rule{anomaly::unexpected_element, safety, "messaging",
         "a read returns only elements that were added", "Jepsen's checker set"},
    Rule{anomaly::stale_element, safety, "messaging",
         "a read returns each element that was acknowledged or read before it began",
         "Jepsen's checker set-full only counts it; a failure for the model linearizable-set"},
    Rule{anomaly::count_out_of_bounds, safety, "messaging",
         "a read of a counter includes the adds that were acknowledged before it, and none that "
         "begins after it",
         "Jepsen's checker counter"},
    Rule{anomaly::wrong_final_count, safety, "messaging",
         "a final read is the sum of all acknowledged adds and of some with an unknown outcome",
         "Maelstrom's workloads g-counter and pn-counter"},
    Rule{anomaly::duplicated_id, safety, "messaging", "a generator hands out each id once",
         "Jepsen's checker unique-ids"},
    Rule{anomaly::unexpected_account, safety, "messaging",
         "a read returns only the accounts that the bank began with", "Jepsen's workload bank"},
    Rule{anomaly::nil_balance, safety, "messaging", "each account has a balance",
         "Jepsen's workload bank"},
    Rule{anomaly::wrong_total, safety, "messaging",
         "the balances in each read sum to the same total", "Jepsen's workload bank"},
    Rule{anomaly::negative_balance, safety, "messaging", "no transfer overdraws an account",
         "Jepsen's workload bank"},
    Rule{anomaly::not_linearizable, safety, "transactions",
         "one order of all operations, each between its start and its end, explains every result",
         "Herlihy and Wing 1990"},
    Rule{anomaly::internal, safety, "transactions",
         "a transaction sees its own earlier reads and writes", "Elle, VLDB 2020"},
    Rule{anomaly::future_read, safety, "transactions",
         "a transaction does not read what it writes only later", "Elle, VLDB 2020"},
    Rule{anomaly::intermediate_read, safety, "transactions",
         "a transaction reads only the last value that another one wrote", "Adya 1999"},
    Rule{anomaly::duplicate_elements, safety, "transactions",
         "a value that was appended once is in its list once", "Elle, VLDB 2020"},
    Rule{anomaly::incompatible_order, safety, "transactions",
         "of two versions of a list, one begins with the other", "Elle, VLDB 2020"},
    Rule{anomaly::dirty_update, safety, "transactions",
         "no committed value is built on an aborted one", "Elle, VLDB 2020"},
    Rule{anomaly::lost_update, safety, "transactions",
         "two transactions do not replace the same version", "Adya 1999"},
    Rule{anomaly::cyclic_versions, safety, "transactions",
         "the versions of a register have an order", "Elle, VLDB 2020"},
    Rule{"G0", safety, "transactions", write_cycle, adya},
    Rule{"G1c", safety, "transactions", read_cycle, adya},
    Rule{"G-single", safety, "transactions", single_cycle, adya},
    Rule{"G-nonadjacent", safety, "transactions", skew_cycle, adya},
    Rule{"G2-item", safety, "transactions", skew_cycle, adya},
    Rule{"G0-process", safety, "transactions", write_cycle, adya},
    Rule{"G1c-process", safety, "transactions", read_cycle, adya},
    Rule{"G-single-process", safety, "transactions", single_cycle, adya},
    Rule{"G-nonadjacent-process", safety, "transactions", skew_cycle, adya},
    Rule{"G2-item-process", safety, "transactions", skew_cycle, adya},
    Rule{"G0-realtime", safety, "transactions", write_cycle, adya},
    Rule{"G1c-realtime", safety, "transactions", read_cycle, adya},
    Rule{"G-single-realtime", safety, "transactions", single_cycle, adya},
    Rule{"G-nonadjacent-realtime", safety, "transactions", skew_cycle, adya},
    Rule{"G2-item-realtime", safety, "transactions", skew_cycle, adya},
    Rule{anomaly::read_committed_cycle, safety, "transactions",
         "an order of commits explains the reads of each transaction", "Biswas and Enea 2019"},
    Rule{anomaly::read_atomic_cycle, safety, "transactions",
         "a transaction sees all of another one, or nothing of it", "Biswas and Enea 2019"},
    Rule{anomaly::read_committed_cycle_process, safety, "transactions",
         "an order of commits that keeps the order of each session explains the reads",
         "Biswas and Enea 2019"},
    Rule{anomaly::read_atomic_cycle_process, safety, "transactions",
         "a transaction sees all writes of the transactions that it reads from, and of those "
         "before it in its session",
         "Biswas and Enea 2019"},
    Rule{anomaly::causal_cycle, safety, "transactions",
         "a transaction sees everything that precedes what it sees", "Biswas and Enea 2019"},
    Rule{"no-commit-order", safety, "transactions",
         "some execution at the selected level explains all reads", "Biswas and Enea 2019"},
    Rule{anomaly::unexpected_error, internal, "harness",
         "brokers and clients report only errors that a fault explains",
         "docs/testing/scenarios.md"},
    Rule{anomaly::no_progress, liveness, "harness",
         "a healed system finishes what was asked of it within the configured time",
         "docs/testing/scenarios.md"},
    Rule{anomaly::server_exited, liveness, "harness",
         "a server does not end by itself, unless its disk has failed", "docs/testing/servers.md"},
    Rule{anomaly::write_stall, liveness, "log",
         "a partition that is written to accepts a write within the configured time",
         "docs/checkers/history-format.md"},
    Rule{anomaly::slow_produce, liveness, "log",
         "99 of 100 sends are acknowledged within the configured time",
         "docs/checkers/history-format.md"},
    Rule{anomaly::property_broken, liveness, "harness",
         "each metric stays within the bounds that a [[property]] of the scenario states",
         "docs/testing/properties.md"},
    Rule{anomaly::property_violated, safety, "harness",
         "the command of a [[property]] of the scenario finds no violation in the history",
         "docs/testing/properties.md"},
    Rule{anomaly::property_not_checked, unknown, "harness",
         "the command of a [[property]] runs to its end", "docs/testing/properties.md"},
    Rule{anomaly::not_checked, unknown, "harness", "the history of the workload can be checked",
         "docs/checkers/saved-histories.md"},
    Rule{anomaly::vacuous, vacuous, "harness",
         "a run does enough for its verdict to mean something", "docs/testing/scenarios.md"},
};

std::vector<Rule>& known_rules() {
  static std::vector<Rule> rules(built_in_rules.begin(), built_in_rules.end());
  return rules;
}

}  // namespace

std::string_view to_string(Severity severity) {
  switch (severity) {
    case safety: return "safety";
    case liveness: return "liveness";
    case internal: return "internal";
    case vacuous: return "vacuous";
    case unknown: return "unknown";
  }
  return "";
}

bool is_about_inner_state(const Rule& rule) {
  constexpr auto monitors = std::to_array<std::string_view>(
      {"quorum", "metadata", "controller", "replicas", "coordinators", "disks", history_checker});
  return std::ranges::count(monitors, rule.checker) > 0;
}

void register_rules(std::span<const Rule> added) {
  std::vector<Rule>& rules = known_rules();
  for (const Rule& rule : added) {
    if (find_rule(rule.anomaly) == nullptr)
      rules.insert(rules.end() - std::ssize(built_in_rules), rule);
  }
}

std::span<const Rule> all_rules() { return known_rules(); }

std::size_t rank_of(std::string_view anomaly) {
  const std::span<const Rule> rules = all_rules();
  return static_cast<std::size_t>(std::ranges::find(rules, anomaly, &Rule::anomaly) -
                                  rules.begin());
}

const Rule* find_rule(std::string_view anomaly) {
  const std::size_t rank = rank_of(anomaly);
  return rank == all_rules().size() ? nullptr : &all_rules()[rank];
}

const Rule& rule_of(std::string_view anomaly) {
  const Rule* rule = find_rule(anomaly);
  ENSURE(rule != nullptr);
  return *rule;
}

std::string misspelt(std::string_view anomaly) {
  if (find_rule(anomaly) != nullptr) return {};
  std::vector<std::string_view> known;
  for (const Rule& rule : all_rules()) known.push_back(rule.anomaly);
  const std::string_view nearest = closest_word(anomaly, known);
  return "unknown finding '" + std::string(anomaly) + "'" +
         (nearest.empty() ? std::string() : "; did you mean '" + std::string(nearest) + "'?");
}

}  // namespace faultline::checkers
