#include "app/servers/kafka/fixes.h"

namespace faultline::harness {
namespace {

constexpr std::string_view share_early_ack_fix =
    "Accept a record only when its work is done and its output is acknowledged. If the client "
    "acknowledges implicitly, the next poll or commit accepts all records of the last poll: finish "
    "and flush them first[properties:, or set share.acknowledgement.mode=explicit].";

}  // namespace

std::vector<Fix> kafka_fixes() {
  using enum Mistake;
  using enum Fix::Side;
  using namespace mistakes;
  return {
      // Those of a share group come first, because the first fix that fits is taken.
      {early_ack, input, "share-early-ack", share_early_ack_fix, {Trait::locked}},
      {ack_on_close, input, "share-early-ack", share_early_ack_fix, {Trait::locked}},
      {ack_of_held_input, input, "share-early-ack", share_early_ack_fix, {Trait::locked}},
      {unconfirmed, output, "share-early-ack", share_early_ack_fix, {Trait::locked}},
      {ack_of_failure,
       either,
       "share-ack-after-failure",
       "Check the result of each write. After a failure that may pass, repeat the write, and "
       "neither accept nor reject the record. If the client acknowledges implicitly, the next poll "
       "accepts it.",
       {Trait::locked}},
      {delivery_limit,
       input,
       "share-delivery-limit",
       "A share group delivers a released record again at once, so a short failure uses up its "
       "attempts. An exit or a lock that runs out costs one too. Repeat a failed write while you "
       "hold the record, or write it at its last attempt to an output that you name with "
       "--dead-letter.",
       {Trait::locked}},
      {starts_at_end,
       input,
       "share-starts-at-end",
       "Set share.auto.offset.reset=earliest for the group. Otherwise it skips the records that "
       "arrive before its first fetch.",
       {Trait::locked}},
      {repeated_write,
       output,
       "share-repeated-send",
       "A share group delivers a record at least once, and no transaction can hold its "
       "acknowledgement. Give the output an id that follows from the input, and let its readers "
       "drop the copies. For exactly-once between topics, use a consumer group and transactions.",
       {Trait::locked}},
      // These mistakes lose records.
      {early_ack, input, "commit-before-processing",
       "Commit an offset only after its record is processed. If the client commits by "
       "itself[properties: (enable.auto.commit)], turn that off and commit after the "
       "work[librdkafka:, or turn off enable.auto.offset.store and store the offset then]."},
      {ack_of_held_input, input, "commit-of-held-input",
       "The program commits an input that it keeps only in memory until another one arrives. Store "
       "it before the commit and restore it at the start, or commit only up to the oldest input "
       "that still waits."},
      {unconfirmed, output, "no-flush",
       "Wait for the broker to acknowledge your output before you commit, confirm or exit: send "
       "what you hold back, call flush(), check the delivery reports, and then commit. If a worker "
       "sends the output, wait for that worker too."},
      {ack_on_timer, output, "auto-commit",
       "The program commits on a timer, which does not wait for its output. If the client does "
       "that[properties: (enable.auto.commit)], turn it off, and commit an offset only when the "
       "broker has acknowledged the output of all records before it."},
      {ack_of_failure, output, "delivery-error-ignored",
       "A failed send must keep the program from committing or confirming past it. If it does not "
       "check the result of each delivery (its callback or future), add that, and after a failure "
       "send the record again or end the program. If a framework sends for you, set it not to "
       "commit a record whose handler has failed."},
      {ack_of_failure, input, "failed-write-skipped",
       "A request that has failed must keep the program from committing past it: retry it, send "
       "the record to a dead-letter topic, or end the program.[java: The default error handler of "
       "Spring Kafka skips a record after ten attempts.][librdkafka: Automatic commits also go on "
       "while it retries, unless you turn off enable.auto.offset.store.]"},
      {weak_confirm, output, "acks-not-all",
       "Set acks=all on the producer. With acks=1 or 0, a record can be lost when its leader "
       "fails."},
      {ack_past_unfinished, input, "commit-past-unfinished-work",
       "If records of one partition are processed in parallel, commit only up to the oldest record "
       "that is not finished."},
      {starts_at_end, input, "reset-to-latest",
       "Begin at the earliest offset when there is no committed one[properties: "
       "(auto.offset.reset=earliest)]. Otherwise a consumer that restarts before its first commit "
       "skips the records that arrived in the meantime."},
      {ack_on_close, input, "commit-on-close",
       "The program commits unfinished work when it shuts down. If the client commits by "
       "itself[properties: (enable.auto.commit)], it does that at its close for all that it has "
       "returned: finish the batch before you close it, or commit by hand after the work."},
      {ack_on_revoke, input, "commit-on-revoke",
       "The program commits unfinished work when it gives up its partitions. In the callback for "
       "revoked partitions, write and flush the records that it holds before the commit."},
      {no_rewind, input, "abort-without-rewind",
       "After a transaction is aborted, seek back to the committed offsets before the next poll, "
       "or end the program."},
      {ack_outside_transaction, input, "offsets-outside-transaction",
       "Commit the offsets inside the transaction[properties:, with "
       "send_offsets_to_transaction()], and in no other way. If the client commits by "
       "itself[properties: (enable.auto.commit)], turn that off."},
      // These duplicate or reorder records.
      {repeated_send,
       output,
       "retry-without-idempotence",
       "Make the producer idempotent[properties: (enable.idempotence=true)], so that a broker "
       "recognises a batch that is sent again.",
       {Trait::anonymous}},
      {repeated_send,
       output,
       "epoch-raised",
       "The program did not send the record twice. Its client library raised its epoch after "
       "OUT_OF_ORDER_SEQUENCE_NUMBER, and a broker does not recognise a retry under a new epoch. "
       "Allow only one request in flight[properties: (max.in.flight.requests.per.connection=1)], "
       "or use a transaction.",
       {Trait::new_session}},
      {repeated_send, output, "retry-as-new-record",
       "A send that has timed out may still have been written, and idempotence covers only the "
       "producer's own retries. If the program sends such a record again, let the producer retry "
       "for longer instead[properties: (delivery.timeout.ms)], or use a transaction."},
      {reprocessed, input, "no-transaction",
       "Records that were not committed are processed again. For exactly-once, write the output "
       "and the offsets in one transaction[streams: (processing.guarantee=exactly_once_v2)]. "
       "Otherwise make the processing idempotent."},
      {work_after_revoke, input, "work-after-revoke",
       "An instance kept processing records of a partition that it no longer owned. Only a "
       "transaction that holds the offsets and the group's metadata fences it. Otherwise make the "
       "processing idempotent."},
      {unfenced_transaction, input, "transaction-without-generation",
       "Pass the consumer's group metadata along with the transaction's offsets (KIP-447), so that "
       "the broker refuses a member that has lost its partitions. If the library cannot do that, "
       "end the program when it loses partitions."},
      {changed_group, input, "group-id-changed",
       "Use the same group after a restart[properties: (group.id)], or the consumer does not find "
       "its committed offsets."},
      {state_out_of_step, output, "state-out-of-step",
       "After a restart, the program's state does not match its committed offsets. Store the state "
       "and the offsets in one transaction, and restore both[streams: (a state store, and "
       "processing.guarantee=exactly_once_v2)]."},
      // These prevent progress.
      {slow_poll, input, "poll-interval-exceeded",
       "The program leaves its group again and again, because its work between two polls takes "
       "longer than its rebalance timeout[properties: (max.poll.interval.ms)]. Raise that, or take "
       "fewer records at a time[java: (max.poll.records)]."},
      {no_recovery, either, "no-recovery",
       "After an error that the client cannot retry, create a new client, or end the program so "
       "that it is started again."},
      {poison, input, "poison-record",
       "No retry and no restart gets past this record. Send a record that cannot be processed to a "
       "dead-letter topic, or log it, and then commit it."},
      {unread_partition, input, "new-partition-unread",
       "Let the consumer notice new partitions: subscribe to the topic instead of assigning its "
       "partitions, and let the client refresh its metadata[kafka-go: (WatchPartitionChanges)]."},
      reused_sequence,
      skipped_sequence,
      commit_after_failure,
      commit_after_abort,
      abort_after_commit,
      aborted_delivered,
      forgotten_retry,
      lost_offset_fetch,
      of_broker,
      read_uncommitted};
}

std::vector<ClientSetting> kafka_settings() {
  return {
      {"reset-to-latest", "where a new group begins (auto.offset.reset)",
       R"(offset reset|from beginning|offsets\.initial|(start|reset) offset|kafka\.(lastoffset|offset end)|offset newest|seek to end)",
       "latest|largest|newest|lastoffset|(at|to|offset) end|false"},
      {"acks-not-all", "the producer's acks", R"((\b|_|set|required )acks|leader ack)",
       R"(^(required |set)?acks\w*[^\w-]+([01]\b|.*(local|one|leader|no response))|leader ack)"},
      {"commit-before-processing no-flush auto-commit commit-on-close commit-on-revoke "
       "commit-past-unfinished-work offsets-outside-transaction",
       "automatic commits (enable.auto.commit)", "enable auto (commit|offset store)", "true",
       "librdkafka package:kafka package:aiokafka", true},
      {"retry-without-idempotence", "the producer's idempotence (enable.idempotence)",
       "(disable )?idempoten(ce|t)", "false|disable"},
      {"poll-interval-exceeded", "the rebalance timeout (max.poll.interval.ms)",
       "max poll interval( ms)?|rebalance timeout", R"(\d)"}};
}

}  // namespace faultline::harness
