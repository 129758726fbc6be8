#include "harness/systems/kafka/verify/final_read.h"

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"

namespace faultline::harness::verify {
namespace {

constexpr const char* final_reader = "final-reader";
constexpr Duration between_rounds = 500ms;
constexpr Duration final_poll_wait = 200ms;
constexpr std::size_t final_poll_records = 10'000;

class FinalReader {
 public:
  explicit FinalReader(Recording& recording)
      : recording_(recording),
        sender_(recording.new_sender(final_reader)),
        producer_(recording.env, producer_config(), final_reader),
        topic_consumer_(recording.env, recording.consumer_config(recording.plan.name),
                        "final-topic"),
        copy_consumer_(recording.env, recording.consumer_config(recording.plan.copy_topic()),
                       "final-copy") {}

  FinalRead run(std::vector<TopicPartition> partitions) {
    result_.unread = std::move(partitions);
    const Time give_up = after(recording_.env.clock.now(), recording_.plan.wait_max);
    do {
      for (const auto& [partition, offset] : write_to_unread()) {
        const bool is_read = read(partition, offset);
        if (is_read) std::erase(result_.unread, partition);
        if (!is_read && recording_.env.clock.now() >= give_up) break;
      }
    } while (!result_.unread.empty() && recording_.env.clock.now() < give_up &&
             recording_.sleep(between_rounds));
    result_.last_error = recording_.last_errors[final_reader];
    return result_;
  }

 private:
  client::ProducerConfig producer_config() const {
    client::ProducerConfig config = recording_.producer_config();
    config.delivery_timeout = recording_.plan.timeout();
    return config;
  }

  // Writes to all unread partitions at once, so that leaderless partitions share a single timeout.
  // Returns the acknowledged offsets.
  client::Offsets write_to_unread() {
    std::vector<std::pair<checkers::OperationId, client::ClientResult<client::Delivery>>> sends;
    for (const TopicPartition& partition : result_.unread) {
      auto [known, record] = recording_.new_record(sender_, partition);
      const checkers::OperationId send =
          recording_.recorder.invoke_send(sender_.process, recording_.now(), std::span(&known, 1));
      sends.emplace_back(send, producer_.send(std::move(record)));
      if (!sends.back().second) break;  // The metadata is missing for the other partitions too.
    }

    client::Offsets written;
    for (const auto& [send, delivery] : sends) {
      const client::ClientResult<client::Acknowledgement> result =
          delivery ? delivery->wait() : delivery.error();
      recording_.complete_send(sender_, send, result);
      if (result) written[result->partition] = result->offset;
    }
    return written;
  }

  // Reads a partition as one poll in the history. Each poll has its own process, because the
  // checkers assume that a process whose poll has failed may have seen any record.
  bool read(const TopicPartition& partition, std::int64_t written) {
    const bool is_copy = partition.topic == recording_.plan.copy_topic();
    const checkers::OperationId poll =
        recording_.invoke_final_read(recording_.new_process(final_reader), partition);
    if (is_copy) recording_.recorder.set_read_committed(poll);

    PolledRecords given;
    const client::ClientResult<std::int64_t> end =
        read_beyond(is_copy ? copy_consumer_ : topic_consumer_, partition, written, given);
    if (!end) {
      recording_.fail_poll(poll, recording_.note(final_reader, end.error()));
      return false;
    }
    recording_.complete_poll(poll, given);
    recording_.recorder.set_exact_end(poll, recording_.history_partition(partition), *end);
    return true;
  }

  /// Reads the whole partition into `given`, and returns its end offset. Fails unless that end is
  /// past the offset `written`.
  client::ClientResult<std::int64_t> read_beyond(client::Consumer& consumer,
                                                 const TopicPartition& partition,
                                                 std::int64_t written, PolledRecords& given) {
    const std::int64_t end =
        TRY(consumer.end_offsets({partition}, recording_.deadline())).at(partition);
    if (end <= written) {
      return Error(Errc::timed_out, to_string(partition) + " ends at offset " +
                                        std::to_string(end) + ", although offset " +
                                        std::to_string(written) +
                                        " was acknowledged; a transaction may still be open");
    }

    const std::int64_t start =
        TRY(consumer.beginning_offsets({partition}, recording_.deadline())).at(partition);
    consumer.assign({partition});
    consumer.seek(partition, client::Position::offset(start));

    Time progress_by = recording_.deadline();
    for (std::int64_t position = start; position < end;) {
      const client::Polled polled = TRY(consumer.poll(final_poll_wait, final_poll_records));
      if (!polled.errors.empty()) return polled.errors.front().error;
      given = recording_.polled(polled.records, std::move(given));
      const std::int64_t before =
          std::exchange(position, consumer.position(partition).value_or(position));
      if (position > before) progress_by = recording_.deadline();
      if (recording_.env.clock.now() < progress_by) continue;
      return polled.retrying.value_or(
          Error(Errc::timed_out, "no record of " + to_string(partition) + " came"));
    }

    if (start > 0) result_.trimmed.push_back(partition);
    return end;
  }

  // These members never change.
  Recording& recording_;
  // These members change, and exist only in memory.
  Sender sender_;
  client::Producer producer_;
  client::Consumer topic_consumer_;
  client::Consumer copy_consumer_;
  FinalRead result_;
};

}  // namespace

FinalRead read_to_end(Recording& recording, std::vector<TopicPartition> partitions) {
  return FinalReader(recording).run(std::move(partitions));
}

}  // namespace faultline::harness::verify
