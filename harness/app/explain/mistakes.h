// The known mistakes of Kafka applications, each with its usual fix.
// docs/applications/mistakes.md explains them.
//
// A mistake is named only if the run shows evidence for it. The network traffic does not show a
// client's settings, so a fix that depends on a setting begins with "If".
#pragma once

#include <string_view>

namespace faultline::harness::mistakes {

/// `id` is the variant of a finding.
struct Mistake {
  std::string_view id;
  std::string_view fix;
};

inline constexpr std::string_view library_fix =
    "The bug is in the client library, not in your program. Try its newest release, or file a bug "
    "and attach the report.";

// These mistakes lose records.
inline constexpr Mistake early_commit{
    "commit-before-processing",
    "Commit an offset only after its record is processed. If enable.auto.commit is on, turn it off "
    "and commit after the work, or turn off enable.auto.offset.store and store the offset then."};
inline constexpr Mistake no_flush{
    "no-flush",
    "Wait for the broker to acknowledge your output before you commit, confirm or exit: call "
    "flush(), check the delivery reports, and then commit. If a worker sends the output, wait for "
    "that worker too."};
inline constexpr Mistake timed_commit{
    "auto-commit",
    "The program commits on a timer, which does not wait for its output. If that is "
    "enable.auto.commit, turn it off, and commit an offset only when the broker has acknowledged "
    "the output of all records before it."};
inline constexpr Mistake ignored_error{
    "delivery-error-ignored",
    "A failed send must keep the program from committing or confirming past it. If it does not "
    "check the result of each delivery (its callback or future), add that, and after a failure "
    "send the record again or end the program. If a framework sends for you, set it not to commit "
    "a record whose handler has failed."};
inline constexpr Mistake weak_acks{
    "acks-not-all",
    "Set acks=all on the producer. With acks=1 or 0, a record can be lost when its leader fails."};
inline constexpr Mistake parallel_commit{
    "commit-past-unfinished-work",
    "If records of one partition are processed in parallel, commit only up to the oldest record "
    "that is not finished."};
inline constexpr Mistake reset_to_latest{
    "reset-to-latest",
    "Set auto.offset.reset=earliest. With latest, a consumer that restarts before its first commit "
    "skips the records that arrived in the meantime."};
inline constexpr Mistake commit_on_close{
    "commit-on-close",
    "The program commits unfinished work when it shuts down. If enable.auto.commit is on, close() "
    "does that for all that poll() has returned: finish the batch before close(), or commit by "
    "hand after the work."};
inline constexpr Mistake commit_on_revoke{
    "commit-on-revoke",
    "The program commits unfinished work when it gives up its partitions. In the callback for "
    "revoked partitions, write and flush the records that it holds before the commit."};
inline constexpr Mistake no_rewind{"abort-without-rewind",
                                   "After a transaction is aborted, seek back to the committed "
                                   "offsets before the next poll, or end the program."};
inline constexpr Mistake lost_with_bad_record{
    "lost-with-bad-record",
    "One record that cannot be processed must not take others with it. Handle the error for each "
    "record and not for the whole batch, and after a refused batch write its records one by one."};
inline constexpr Mistake reused_sequence{"sequence-reused", library_fix};
inline constexpr Mistake skipped_sequence{"sequence-skipped", library_fix};
inline constexpr Mistake commit_after_failure{
    "failed-send-committed",
    "The bug is in the client library, which must refuse such a commit. Until it does, wait for "
    "the result of each send before you commit, and abort if one has failed."};
inline constexpr Mistake commit_after_abort{"new-epoch-in-transaction", library_fix};

// These mistakes duplicate or reorder records.
inline constexpr Mistake no_idempotence{"retry-without-idempotence",
                                        "Set enable.idempotence=true on the producer, so that a "
                                        "broker recognises a batch that is sent again."};
inline constexpr Mistake own_retry{
    "retry-as-new-record",
    "A send that has timed out may still have been written, and idempotence covers only the "
    "producer's own retries. If the program sends such a record again, raise delivery.timeout.ms "
    "instead, or use a transaction."};
inline constexpr Mistake raised_epoch{
    "epoch-raised",
    "The program did not send the record twice. Its client library raised its epoch after "
    "OUT_OF_ORDER_SEQUENCE_NUMBER, and a broker does not recognise a retry under a new epoch. Set "
    "max.in.flight.requests.per.connection=1, or use a transaction."};
inline constexpr Mistake offsets_outside{
    "offsets-outside-transaction",
    "Commit the offsets inside the transaction, with send_offsets_to_transaction(), and in no "
    "other way. If enable.auto.commit is on, turn it off."};
inline constexpr Mistake unfenced_transaction{
    "transaction-without-generation",
    "Pass the consumer's group metadata to send_offsets_to_transaction() (KIP-447), so that the "
    "broker refuses a member that has lost its partitions. If the library cannot do that, end the "
    "program when it loses partitions."};
inline constexpr Mistake changed_group{
    "group-id-changed",
    "Use the same group.id after a restart, or the consumer does not find its committed offsets."};
inline constexpr Mistake read_uncommitted{"read-uncommitted",
                                          "Set isolation.level=read_committed on the consumer. If "
                                          "your client has no such setting, upgrade it."};
inline constexpr Mistake work_after_revoke{
    "work-after-revoke",
    "An instance kept processing records of a partition that it no longer owned. Only a "
    "transaction that holds the offsets and the group's metadata fences it. Otherwise make the "
    "processing idempotent."};
inline constexpr Mistake no_transaction{
    "no-transaction",
    "Records that were not committed are processed again. For exactly-once, write the output and "
    "the offsets in one transaction (in Kafka Streams: processing.guarantee=exactly_once_v2). "
    "Otherwise make the processing idempotent."};
inline constexpr Mistake state_out_of_step{
    "state-out-of-step",
    "After a restart, the program's state does not match its committed offsets. Store the state "
    "and the offsets in one transaction, and restore both (in Kafka Streams: a state store, and "
    "processing.guarantee=exactly_once_v2)."};
inline constexpr Mistake aborted_delivered{"aborted-records-delivered", library_fix};
inline constexpr Mistake abort_after_commit{"abort-after-commit", library_fix};

// Mistakes at the boundary between Kafka and another system.
inline constexpr Mistake ignored_failure{
    "failed-write-skipped",
    "A request that has failed must keep the program from committing past it: retry it, send the "
    "record to a dead-letter topic, or "
    "end the program. The default error handler of Spring Kafka skips a record after ten "
    "attempts."};
inline constexpr Mistake ignored_item{
    "bulk-item-ignored",
    "A bulk request can succeed although some of its items have failed. Check the result of each "
    "item (`errors` in OpenSearch, `writeErrors` in MongoDB), and send a failed one again before "
    "you commit."};
inline constexpr Mistake early_mark{
    "marked-before-processing",
    "If the program skips records that it has seen, mark a record as processed in the same "
    "transaction as its work, or after the work."};
inline constexpr Mistake early_outbox_mark{
    "outbox-marked-early",
    "Mark or delete a row of the outbox only after the broker has acknowledged its event: call "
    "flush(), and check the delivery first."};
inline constexpr Mistake dual_write{
    "dual-write",
    "A write to two systems is not atomic. Insert the event into an outbox table, in the "
    "transaction of the row. Publish it from there, and delete it only after the broker has "
    "acknowledged it."};
inline constexpr Mistake early_confirmation{
    "confirmed-before-write",
    "Respond with a success only after the database has committed the request, or the broker has "
    "acknowledged it."};
inline constexpr Mistake write_not_idempotent{
    "write-not-idempotent",
    "After a fault a record is processed again. Give its id a unique constraint and insert with ON "
    "CONFLICT DO NOTHING, or store the next offset in the same transaction as the work."};
inline constexpr Mistake random_name{
    "store-not-idempotent",
    "After a fault a record is written again. Derive the document's _id from the record, or the "
    "object's key from its partition and first offset, so that the second write replaces the "
    "first."};
inline constexpr Mistake no_idempotency_key{
    "no-idempotency-key",
    "A call that did not succeed may still have taken effect. Send an Idempotency-Key that is "
    "derived from the record, so that it is the same in each attempt and after a restart."};
inline constexpr Mistake duplicate_input{
    "duplicate-input",
    "The upstream service may write a record twice. Deduplicate records by their id, or let that "
    "service use transactions."};

// These mistakes prevent progress.
inline constexpr Mistake slow_poll{
    "poll-interval-exceeded",
    "The program leaves its group again and again, because its work between two polls takes longer "
    "than max.poll.interval.ms. Raise that setting, or lower max.poll.records."};
inline constexpr Mistake lost_offset_fetch{
    "offset-fetch-not-retried",
    "The bug is in the client library. No record is lost, and a restart ends the stall, so watch "
    "the group's lag. For librdkafka it is issue 5586."};
inline constexpr Mistake no_recovery{"no-recovery",
                                     "After an error that the client cannot retry, create a new "
                                     "client, or end the program so that it is started again."};
inline constexpr Mistake poison_record{
    "poison-record",
    "No retry and no restart gets past this record. Send a record that cannot be processed to a "
    "dead-letter topic, or log it, and then commit it."};
inline constexpr Mistake unread_partition{
    "new-partition-unread",
    "Let the consumer notice new partitions: subscribe to the topic instead of assigning its "
    "partitions, and let the client refresh its metadata (in kafka-go: WatchPartitionChanges)."};
inline constexpr Mistake forgotten_retry{"retry-beyond-window", library_fix};

// With suspect = "broker", this mistake replaces all others.
inline constexpr Mistake of_broker{
    "broker-suspected",
    "The program is known to use its client library correctly. Look for the mistake in what the "
    "brokers responded, and then in the library."};

/// queue_mistakes.cc has this part of fix_of().
std::string_view fix_of_queue_mistake(std::string_view id);

/// Returns the fix for a mistake, or an empty string for an unknown id.
inline std::string_view fix_of(std::string_view id) {
  for (const Mistake& known : {early_commit,       no_flush,
                               ignored_error,      weak_acks,
                               parallel_commit,    reset_to_latest,
                               commit_on_close,    commit_on_revoke,
                               no_rewind,          reused_sequence,
                               no_idempotence,     own_retry,
                               offsets_outside,    work_after_revoke,
                               no_transaction,     slow_poll,
                               lost_offset_fetch,  no_recovery,
                               raised_epoch,       of_broker,
                               timed_commit,       skipped_sequence,
                               commit_after_abort, unfenced_transaction,
                               changed_group,      read_uncommitted,
                               aborted_delivered,  abort_after_commit,
                               forgotten_retry,    commit_after_failure,
                               ignored_failure,    early_mark,
                               early_outbox_mark,  dual_write,
                               early_confirmation, write_not_idempotent,
                               no_idempotency_key, duplicate_input,
                               state_out_of_step,  lost_with_bad_record,
                               poison_record,      unread_partition,
                               ignored_item,       random_name}) {
    if (known.id == id) return known.fix;
  }
  return fix_of_queue_mistake(id);
}

}  // namespace faultline::harness::mistakes
