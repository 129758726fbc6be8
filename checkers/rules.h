// The catalogue of rules that a run or a history must satisfy. Each rule is named after the anomaly
// that breaks it.
//
// The names come from the literature and from other checkers (Adya, Elle, Jepsen's Kafka workload),
// so that a finding can be looked up. The catalogue lists causes before their consequences. For
// example, a double vote precedes two leaders in a term, and a truncated log precedes a lost write.
// Reports list findings in the same order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace faultline::checkers {

namespace anomaly {

// The quorum's log and its votes.
inline constexpr std::string_view two_votes_in_term = "two-votes-in-term";
inline constexpr std::string_view vote_for_older_log = "vote-for-older-log";
inline constexpr std::string_view committed_by_minority = "committed-by-minority";
inline constexpr std::string_view vote_not_durable = "vote-not-durable";
inline constexpr std::string_view voters_changed_too_early = "voters-changed-too-early";
inline constexpr std::string_view committed_of_older_term = "committed-of-older-term";
inline constexpr std::string_view elected_by_minority = "elected-by-minority";
inline constexpr std::string_view read_not_confirmed = "read-not-confirmed";
inline constexpr std::string_view election_too_early = "election-too-early";
inline constexpr std::string_view leader_without_majority = "leader-without-majority";
inline constexpr std::string_view two_leaders_in_term = "two-leaders-in-term";
inline constexpr std::string_view term_went_back = "term-went-back";
inline constexpr std::string_view commit_index_went_back = "commit-index-went-back";
inline constexpr std::string_view committed_changed = "committed-changed";
inline constexpr std::string_view logs_do_not_match = "logs-do-not-match";
inline constexpr std::string_view leader_lacks_committed = "leader-lacks-committed";
inline constexpr std::string_view committed_differs = "committed-differs";

// These rules about histories hold even after an operator's mistakes.
inline constexpr std::string_view histories_mixed = "histories-mixed";
inline constexpr std::string_view history_discarded = "history-discarded";
inline constexpr std::string_view history_hidden = "history-hidden";
inline constexpr std::string_view history_false_alarm = "history-false-alarm";

// The files on the servers' disks. The first rule holds even after an operator's mistakes.
inline constexpr std::string_view erased_without_order = "erased-without-order";
inline constexpr std::string_view claim_not_durable = "claim-not-durable";
inline constexpr std::string_view unsafe_write_order = "unsafe-write-order";
inline constexpr std::string_view space_not_freed = "space-not-freed";

// The cluster's metadata.
inline constexpr std::string_view metadata_differ = "metadata-differ";
inline constexpr std::string_view metadata_at_odds = "metadata-at-odds";
inline constexpr std::string_view metadata_not_restored = "metadata-not-restored";
inline constexpr std::string_view metadata_not_carried_out = "metadata-not-carried-out";

// Access control.
inline constexpr std::string_view unauthorized_access = "unauthorized-access";
inline constexpr std::string_view access_denied = "access-denied";

// Coordinators.
inline constexpr std::string_view stale_request_accepted = "stale-request-accepted";
inline constexpr std::string_view expired_early = "expired-early";
inline constexpr std::string_view expiry_overdue = "expiry-overdue";
inline constexpr std::string_view illegal_transition = "illegal-transition";
inline constexpr std::string_view partition_granted_twice = "partition-granted-twice";
inline constexpr std::string_view coordinator_differs = "coordinator-differs";

// The delivery state of share groups, at leaders and coordinators.
inline constexpr std::string_view share_stale_epoch = "share-stale-epoch";
inline constexpr std::string_view share_store_differs = "share-store-differs";
inline constexpr std::string_view share_illegal_step = "share-illegal-step";
inline constexpr std::string_view share_lock_time = "share-lock-time";
inline constexpr std::string_view share_not_stored = "share-not-stored";

// The controller's decisions.
inline constexpr std::string_view broker_epoch_went_back = "broker-epoch-went-back";
inline constexpr std::string_view broker_epoch_reused = "broker-epoch-reused";
inline constexpr std::string_view producer_ids_reused = "producer-ids-reused";
inline constexpr std::string_view incarnation_kept = "incarnation-kept-standing";
inline constexpr std::string_view damage_kept_standing = "damage-kept-standing";
inline constexpr std::string_view unfenced_too_early = "unfenced-too-early";
inline constexpr std::string_view partition_epoch_reused = "partition-epoch-reused";
inline constexpr std::string_view stale_elr = "stale-elr";
inline constexpr std::string_view admitted_unheard = "admitted-without-the-records";
inline constexpr std::string_view elected_unheard = "elected-without-the-records";
inline constexpr std::string_view led_twice = "led-twice-in-epoch";
inline constexpr std::string_view leader_epoch_went_back = "leader-epoch-went-back";
inline constexpr std::string_view leader_without_epoch = "leader-without-epoch";
inline constexpr std::string_view isr_outside_replicas = "isr-outside-replicas";
inline constexpr std::string_view fenced_in_isr = "fenced-in-isr";
inline constexpr std::string_view leader_outside_isr = "leader-outside-isr";
inline constexpr std::string_view leader_misinformed = "leader-misinformed";

// A log on its broker.
inline constexpr std::string_view durable_forgotten = "durable-forgotten";
inline constexpr std::string_view batch_changed = "batch-changed";
inline constexpr std::string_view log_at_odds = "log-at-odds";
inline constexpr std::string_view bounds_out_of_order = "bounds-out-of-order";
inline constexpr std::string_view offsets_not_contiguous = "offsets-not-contiguous";
inline constexpr std::string_view epoch_went_back = "epoch-went-back";
inline constexpr std::string_view watermark_went_back = "watermark-went-back";
inline constexpr std::string_view log_start_went_back = "log-start-went-back";
inline constexpr std::string_view retention_beyond_policy = "retention-beyond-policy";
inline constexpr std::string_view derived_state_differs = "derived-state-differs";
inline constexpr std::string_view fenced_batch_appended = "fenced-batch-appended";
inline constexpr std::string_view producers_at_odds = "producers-at-odds";
inline constexpr std::string_view known_batch_refused = "known-batch-refused";
inline constexpr std::string_view answer_not_committed = "answer-not-committed";
inline constexpr std::string_view gap_after_refusal = "gap-after-refusal";
inline constexpr std::string_view hanging_transaction = "hanging-transaction";
inline constexpr std::string_view transaction_overdue = "transaction-overdue";

// The replicas of a partition.
inline constexpr std::string_view leader_without_its_epoch = "leader-without-its-epoch";
inline constexpr std::string_view two_leaders_in_epoch = "two-leaders-in-epoch";
inline constexpr std::string_view joined_too_early = "joined-too-early";
inline constexpr std::string_view committed_beyond_durable = "committed-beyond-durable";
inline constexpr std::string_view committed_below_minimum = "committed-below-minimum";
inline constexpr std::string_view member_lacks_committed = "member-lacks-committed";
inline constexpr std::string_view epochs_differ = "epochs-differ";
inline constexpr std::string_view producers_differ = "producers-differ";
inline constexpr std::string_view member_keeps_deleted = "member-keeps-deleted";
inline constexpr std::string_view committed_not_durable = "committed-not-durable";
inline constexpr std::string_view committed_not_replicated = "committed-not-replicated";
inline constexpr std::string_view replicas_differ = "replicas-differ";
inline constexpr std::string_view acknowledged_not_committed = "acknowledged-not-committed";
inline constexpr std::string_view acknowledged_not_durable = "acknowledged-not-durable";

// The responses of brokers after all faults have healed.
inline constexpr std::string_view deleted_record_returned = "deleted-record-returned";
inline constexpr std::string_view deleted_unasked = "deleted-unasked";
inline constexpr std::string_view wrong_time_lookup = "wrong-time-lookup";
inline constexpr std::string_view wrong_epoch_end = "wrong-epoch-end";
inline constexpr std::string_view wrong_follower_read = "wrong-follower-read";
inline constexpr std::string_view wrong_setting = "wrong-setting";
inline constexpr std::string_view wrong_assignment = "wrong-assignment";
inline constexpr std::string_view wrong_response = "wrong-response";
inline constexpr std::string_view unhandled_request = "unhandled-request";
inline constexpr std::string_view never_happened = "never-happened";

// Clients of a log see that records are missing or repeated.
inline constexpr std::string_view lost_write = "lost-write";
inline constexpr std::string_view unseen = "unseen";
inline constexpr std::string_view lost_beyond_bound = "lost-beyond-bound";
inline constexpr std::string_view lost_acks_1 = "lost-acks-1";
inline constexpr std::string_view lost_acks_0 = "lost-acks-0";
inline constexpr std::string_view deleted_early = "deleted-early";
inline constexpr std::string_view key_lost = "key-lost";
inline constexpr std::string_view tombstone_lost = "tombstone-lost";
inline constexpr std::string_view compacted_early = "compacted-early";
inline constexpr std::string_view key_resurrected = "key-resurrected";
inline constexpr std::string_view inconsistent_offsets = "inconsistent-offsets";
inline constexpr std::string_view sequence_repeated = "sequence-repeated";
inline constexpr std::string_view duplicate = "duplicate";
inline constexpr std::string_view zombie_append = "zombie-append";
inline constexpr std::string_view sequence_out_of_order = "sequence-out-of-order";
inline constexpr std::string_view sequence_gap = "sequence-gap";

// Clients of a log see records that should not be readable.
inline constexpr std::string_view garbage_read = "garbage-read";
inline constexpr std::string_view aborted_read = "G1a";
inline constexpr std::string_view precommitted_read = "precommitted-read";
inline constexpr std::string_view read_beyond_lso = "read-beyond-lso";
inline constexpr std::string_view torn_transaction = "torn-transaction";

// Clients of a log see records out of order.
inline constexpr std::string_view key_reordered = "key-reordered";
inline constexpr std::string_view nonmonotonic_send = "nonmonotonic-send";
inline constexpr std::string_view int_nonmonotonic_send = "int-nonmonotonic-send";
inline constexpr std::string_view int_send_skip = "int-send-skip";
inline constexpr std::string_view nonmonotonic_poll = "nonmonotonic-poll";
inline constexpr std::string_view int_nonmonotonic_poll = "int-nonmonotonic-poll";
inline constexpr std::string_view poll_skip = "poll-skip";
inline constexpr std::string_view int_poll_skip = "int-poll-skip";
inline constexpr std::string_view stale_read = "stale-read";
inline constexpr std::string_view stale_end = "stale-end";

// Clients of a log see errors in groups and in exactly-once processing.
inline constexpr std::string_view split_ownership = "split-ownership";
inline constexpr std::string_view unowned_partition = "unowned-partition";
inline constexpr std::string_view zombie_commit = "zombie-commit";
inline constexpr std::string_view commit_went_back = "commit-went-back";
inline constexpr std::string_view lost_commit = "lost-commit";
inline constexpr std::string_view processed_twice = "processed-twice";
inline constexpr std::string_view never_processed = "never-processed";
inline constexpr std::string_view lost_by_group = "lost-by-group";
inline constexpr std::string_view redelivered = "redelivered";
inline constexpr std::string_view uncommitted_read = "uncommitted-read";

// What the members of share groups see.
inline constexpr std::string_view share_bad_delivery = "share-bad-delivery";
inline constexpr std::string_view share_bad_ack = "share-bad-ack";
inline constexpr std::string_view share_double_hold = "share-double-hold";
inline constexpr std::string_view share_redelivered = "share-redelivered";
inline constexpr std::string_view share_delivery_count = "share-delivery-count";
inline constexpr std::string_view share_lost = "share-lost";
inline constexpr std::string_view share_start_offset = "share-start-offset";
inline constexpr std::string_view share_dead_letter = "share-dead-letter";
inline constexpr std::string_view share_stuck = "share-stuck";
inline constexpr std::string_view share_exhausted = "share-exhausted";

// Queues, sets, counters, ids and banks.
inline constexpr std::string_view lost_message = "lost-message";
inline constexpr std::string_view unexpected_message = "unexpected-message";
inline constexpr std::string_view duplicated_message = "duplicated-message";
inline constexpr std::string_view lost_element = "lost-element";
inline constexpr std::string_view unexpected_element = "unexpected-element";
inline constexpr std::string_view stale_element = "stale-element";
inline constexpr std::string_view count_out_of_bounds = "count-out-of-bounds";
inline constexpr std::string_view wrong_final_count = "wrong-final-count";
inline constexpr std::string_view duplicated_id = "duplicated-id";
inline constexpr std::string_view unexpected_account = "unexpected-account";
inline constexpr std::string_view nil_balance = "nil-balance";
inline constexpr std::string_view wrong_total = "wrong-total";
inline constexpr std::string_view negative_balance = "negative-balance";

// Objects and transactions over several keys.
inline constexpr std::string_view not_linearizable = "not-linearizable";
inline constexpr std::string_view internal = "internal";
inline constexpr std::string_view future_read = "future-read";
inline constexpr std::string_view intermediate_read = "G1b";
inline constexpr std::string_view duplicate_elements = "duplicate-elements";
inline constexpr std::string_view incompatible_order = "incompatible-order";
inline constexpr std::string_view dirty_update = "dirty-update";
inline constexpr std::string_view lost_update = "lost-update";
inline constexpr std::string_view cyclic_versions = "cyclic-versions";
inline constexpr std::string_view read_committed_cycle = "read-committed-cycle";
inline constexpr std::string_view read_atomic_cycle = "read-atomic-cycle";
inline constexpr std::string_view read_committed_cycle_process = "read-committed-cycle-process";
inline constexpr std::string_view read_atomic_cycle_process = "read-atomic-cycle-process";
inline constexpr std::string_view causal_cycle = "causal-cycle";

// Client libraries.
inline constexpr std::string_view undeclared_error = "undeclared-error";
inline constexpr std::string_view callback_order = "callback-order";
inline constexpr std::string_view broken_promise = "broken-promise";
inline constexpr std::string_view call_overdue = "call-overdue";
inline constexpr std::string_view no_recovery = "no-recovery";
inline constexpr std::string_view request_flood = "request-flood";

// The harness itself.
inline constexpr std::string_view server_assertion = "server-assertion";
inline constexpr std::string_view unexpected_error = "unexpected-error";
inline constexpr std::string_view no_progress = "no-progress";
inline constexpr std::string_view server_error = "server-error";
inline constexpr std::string_view server_exception = "server-exception";
inline constexpr std::string_view server_exited = "server-exited";
inline constexpr std::string_view write_stall = "write-stall";
inline constexpr std::string_view slow_produce = "slow-produce";
inline constexpr std::string_view bound_exceeded = "bound-exceeded";
inline constexpr std::string_view model_violated = "model-violated";
inline constexpr std::string_view property_violated = "property-violated";
inline constexpr std::string_view property_not_checked = "property-not-checked";
inline constexpr std::string_view not_checked = "not-checked";
inline constexpr std::string_view clients_not_checked = "clients-not-checked";
inline constexpr std::string_view not_performed = "not-performed";
inline constexpr std::string_view vacuous = "vacuous";

}  // namespace anomaly

/// The kind of problem that a broken rule shows.
enum class Severity : std::uint8_t {
  safety,    // Something wrong has happened.
  liveness,  // Something required did not happen in time.
  internal,  // The run cannot be trusted.
  vacuous,   // The run did too little for the verdict to mean anything.
  unknown,   // A check that was asked for could not be made.
};
std::string_view to_string(Severity severity);

/// The value of `Rule::checker` for rules that must hold even outside the fault model.
inline constexpr std::string_view history_checker = "histories";
/// The value of `Rule::checker` for the promises of a client library. None is the cause of another.
inline constexpr std::string_view libraries_checker = "libraries";

struct Rule {
  std::string_view anomaly;  // The anomaly's name in reports, in scenarios and on the command line.
  Severity severity = Severity::safety;
  std::string_view checker;  // The part of the harness that checks the rule.
  std::string_view promise;  // One sentence that states what the rule guarantees.
  /// The source of the guarantee, such as a KIP, a section of a paper or a documentation page.
  std::string_view source;
};

/// Returns whether the rule's checker looks into the servers, which only the simulator can do.
bool is_about_inner_state(const Rule& rule);

/// Returns whether the anomaly names a rule of the `libraries_checker`.
bool blames_library(std::string_view anomaly);

/// Returns false for a rule that register_rules() has added.
bool is_built_in(const Rule& rule);

/// Adds the rules of a system under test. `added` must list causes before their consequences. The
/// new rules precede the built-in rules, which check what clients see. A rule is skipped if its
/// name is already registered. Requires: no run has begun, and the strings outlive all runs.
void register_rules(std::span<const Rule> added);

/// Returns all rules, with causes before their consequences.
std::span<const Rule> all_rules();
/// The rule that this anomaly breaks; nullptr if there is none.
const Rule* find_rule(std::string_view anomaly);
/// Returns the rule that this anomaly breaks. Requires: the rule exists.
const Rule& rule_of(std::string_view anomaly);
/// Returns the anomaly's index in all_rules(). An unknown anomaly ranks after all rules.
std::size_t rank_of(std::string_view anomaly);

/// Returns a message such as "unknown finding 'lost-writes'; did you mean 'lost-write'?", or an
/// empty string if `anomaly` names a rule.
std::string misspelt(std::string_view anomaly);

}  // namespace faultline::checkers
