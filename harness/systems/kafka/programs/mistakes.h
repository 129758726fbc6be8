// The known mistakes of Kafka applications, each with its usual remedy. docs/applications/mistakes.md explains them.
#pragma once

#include <string_view>

namespace faultline::harness::mistakes {

/// `id` is the variant of a finding.
struct Mistake {
  std::string_view id;
  std::string_view remedy;
};

// Records are lost.
inline constexpr Mistake early_commit{
    "commit-before-processing",
    "Commit an offset only after its record is processed. Turn off enable.auto.commit and commit after the work, or turn off "
    "enable.auto.offset.store and store the offset then."};
inline constexpr Mistake no_flush{"no-flush",
                                  "Call flush() on the producer and check the deliveries before you commit, confirm or exit. "
                                  "Turn off enable.auto.commit, which "
                                  "does not wait for that."};
inline constexpr Mistake ignored_error{"delivery-error-ignored",
                                       "Check the result of each delivery (its callback or future). After a failure, send the "
                                       "record again or end the program; do not "
                                       "commit past it."};
inline constexpr Mistake weak_acks{"acks-not-all",
                                   "Set acks=all on the producer. With acks=1 or 0, a record dies with its leader."};
inline constexpr Mistake parallel_commit{
    "commit-past-unfinished-work",
    "If records of one partition are processed in parallel, commit only up to the oldest record that is not finished."};
inline constexpr Mistake reset_to_latest{
    "reset-to-latest",
    "Set auto.offset.reset=earliest. With latest, a consumer that restarts before its first commit skips what has come since."};
inline constexpr Mistake commit_on_close{"commit-on-close",
                                         "With enable.auto.commit, close() commits all that poll() has returned, processed or "
                                         "not. Finish the batch before close(), or "
                                         "turn off enable.auto.commit and commit after the work."};
inline constexpr Mistake no_rewind{
    "abort-without-rewind",
    "After a transaction is aborted, seek back to the committed offsets before the next poll, or end the program. Read with "
    "isolation.level=read_committed."};
inline constexpr Mistake reused_sequence{"sequence-reused",
                                         "The mistake is in the client library: it gave two different batches one sequence "
                                         "number. Update the library, or wait for each "
                                         "send before you begin the next."};

// Records are duplicated or reordered.
inline constexpr Mistake no_idempotence{
    "retry-without-idempotence",
    "Set enable.idempotence=true on the producer, so that a broker recognises a batch that is sent again."};
inline constexpr Mistake own_retry{"retry-as-new-record",
                                   "A send that has timed out may still have been written. Idempotence covers only the "
                                   "producer's own retries under one sequence "
                                   "number. Raise delivery.timeout.ms in place of sending again, or use a transaction."};
inline constexpr Mistake raised_epoch{
    "epoch-raised",
    "The program did not send the record twice. Its client library raised its epoch after OUT_OF_ORDER_SEQUENCE_NUMBER, and a "
    "broker does not recognise a retry under a new epoch. Set max.in.flight.requests.per.connection=1, or use a transaction."};
inline constexpr Mistake offsets_outside{
    "offsets-outside-transaction",
    "Commit the offsets inside the transaction, with send_offsets_to_transaction(), and turn off enable.auto.commit."};
inline constexpr Mistake work_after_revoke{
    "work-after-revoke",
    "An instance went on with records of a partition that it no longer owned. Only a transaction that holds the offsets and the "
    "group's metadata fences it. Else make the processing idempotent."};
inline constexpr Mistake no_transaction{
    "no-transaction",
    "Work that was not committed is done again. For exactly once, write the output and the offsets in one transaction (in Kafka "
    "Streams: processing.guarantee=exactly_once_v2). Else make the processing idempotent."};

// No progress.
inline constexpr Mistake slow_poll{
    "poll-interval-exceeded",
    "The program leaves its group again and again, because its work between two polls outlasts max.poll.interval.ms. Raise that, "
    "or lower max.poll.records."};
inline constexpr Mistake lost_offset_fetch{
    "offset-fetch-not-retried",
    "The mistake is in the client library: librdkafka does not ask for its offsets again after NOT_COORDINATOR (its issue 5586). "
    "No record is lost, and a restart ends the stall, so watch the group's lag. --faults without cut-off tests the rest."};
inline constexpr Mistake no_recovery{
    "no-recovery",
    "After an error that the client cannot retry, create a new client, or end the program so that it is started again."};

// With suspect = "broker", in place of all others.
inline constexpr Mistake of_broker{
    "broker-suspected",
    "The program is known to use its client library correctly. Look for the mistake in what the brokers responded, and then in "
    "the library."};

/// Empty for any other id.
inline std::string_view remedy_of(std::string_view id) {
  for (const Mistake& known :
       {early_commit, no_flush, ignored_error, weak_acks, parallel_commit, reset_to_latest, commit_on_close, no_rewind,
        reused_sequence, no_idempotence, own_retry, offsets_outside, work_after_revoke, no_transaction, slow_poll,
        lost_offset_fetch, no_recovery, raised_epoch, of_broker}) {
    if (known.id == id) return known.remedy;
  }
  return {};
}

}  // namespace faultline::harness::mistakes
