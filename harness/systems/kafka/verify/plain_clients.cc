#include "harness/systems/kafka/verify/plain_clients.h"

#include <algorithm>
#include <deque>

#include "broker/client/admin/admin.h"
#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/producer.h"
#include "runtime/sync.h"

namespace faultline::harness::verify {
namespace {

// The limit on sends in flight per partition. It stops one partition from filling the buffer that
// all partitions share.
constexpr std::size_t sends_under_way_max = 1000;
// A writer that falls further behind than this does not catch up with a burst.
constexpr Duration writer_lag_max = 100ms;
constexpr Duration reader_poll_wait = 200ms;
// The reader pauses because each poll adds an operation to the history.
constexpr Duration reader_pause = 20ms;
constexpr std::size_t reader_poll_records = 10'000;
constexpr Duration watch_interval = 500ms;
constexpr Duration watch_timeout = 1s;  // After this timeout, another broker is asked.
constexpr std::size_t leader_changes_max = 10'000;

class Writer {
 public:
  Writer(Recording& recording, const std::string& name)
      : recording_(recording),
        sender_(recording.new_sender(name)),
        partitions_(recording.partitions_of(recording.plan.name)),
        producer_(recording.env, config(), name),
        under_way_(partitions_.size()),
        unacknowledged_(partitions_.begin(), partitions_.end()),
        completions_(recording.env.tasks) {}

  void run() {
    const Duration interval = Duration(1s) / recording_.plan.records_per_second;
    const Clock& clock = recording_.env.clock;
    Time due = clock.now();
    for (std::size_t turn = 0; !recording_.load_has_ended; ++turn) {
      send(turn % partitions_.size());
      if (turn + 1 < partitions_.size()) continue;  // Each partition gets its first record at once.
      due = std::max(due + interval, clock.now() - writer_lag_max);
      if (!(due > clock.now() ? sleep_until(due) : yield())) return;
    }
    completions_.join();
  }

 private:
  struct Send {
    checkers::OperationId operation;
    client::Delivery delivery;
  };

  client::ProducerConfig config() const {
    client::ProducerConfig config = recording_.producer_config();
    config.acks = static_cast<std::int16_t>(recording_.plan.acks);
    return config;
  }

  void send(std::size_t partition) {
    std::deque<Send>& queue = under_way_[partition];
    if (queue.size() >= sends_under_way_max) return;

    auto [known, record] = recording_.new_record(sender_, partitions_[partition]);
    const checkers::OperationId operation =
        recording_.recorder.invoke_send(sender_.process, recording_.now(), std::span(&known, 1));
    recording_.recorder.set_acks(operation, recording_.plan.acks);
    const client::ClientResult<client::Delivery> delivery = producer_.send(std::move(record));
    if (!delivery) return recording_.complete_send(sender_, operation, delivery.error());

    ++recording_.waiting;
    queue.push_back({operation, *delivery});
    if (queue.size() == 1)
      completions_.spawn("verify.complete", [this, partition] { complete(partition); });
  }

  // The producer settles the records of a partition in order, so one fiber can wait for all of
  // them.
  void complete(std::size_t partition) {
    for (std::deque<Send>& queue = under_way_[partition]; !queue.empty(); queue.pop_front()) {
      const client::ClientResult<client::Acknowledgement> result = queue.front().delivery.wait();
      --recording_.waiting;
      recording_.complete_send(sender_, queue.front().operation, result);
      if (result) unacknowledged_.erase(partitions_[partition]);
      if (unacknowledged_.empty()) recording_.without_success.erase(sender_.name);
    }
  }

  // These members never change.
  Recording& recording_;
  // These members change, and exist only in memory.
  Sender sender_;
  const std::vector<TopicPartition> partitions_;
  client::Producer producer_;
  std::vector<std::deque<Send>> under_way_;  // The sends in flight for each partition.
  client::PartitionSet unacknowledged_;  // The partitions that have not acknowledged a record yet.
  TaskGroup completions_;
};

}  // namespace

void run_writer(Recording& recording, const std::string& name) { Writer(recording, name).run(); }

void run_reader(Recording& recording, const std::string& name, const std::string& topic) {
  const std::int32_t process = recording.new_process(name);
  const std::vector<TopicPartition> partitions = recording.partitions_of(topic);
  client::ConsumerConfig config = recording.consumer_config(topic);
  // The consumer goes back only if the log has lost records that were already read. The checkers
  // must see such a loss.
  config.offset_reset = client::OffsetReset::earliest;
  client::Consumer consumer(recording.env, config, name);
  consumer.assign(partitions);
  recording.record_positioning(checkers::OperationKind::assign, process,
                               recording.listed({partitions.begin(), partitions.end()}));

  while (!recording.stopping) {
    const checkers::OperationId poll = recording.recorder.invoke_poll(process, recording.now());
    if (config.isolation == client::Isolation::read_committed)
      recording.recorder.set_read_committed(poll);
    const client::ClientResult<client::Polled> polled =
        consumer.poll(reader_poll_wait, reader_poll_records);
    if (!polled) return recording.fail_poll(poll, recording.note(name, polled.error()));

    std::string error = polled->retrying ? recording.note(name, *polled->retrying) : "";
    for (const client::PartitionError& failed : polled->errors)
      error = recording.note(name, failed.error);
    recording.complete_poll(poll, recording.polled(polled->records), error);

    if (!polled->records.empty()) recording.without_success.erase(name);
    if (!recording.sleep(reader_pause)) return;
  }
}

void watch_leaders(Recording& recording) {
  client::Admin admin(recording.env, recording.plan.cluster, "watcher");
  std::map<std::int32_t, client::PartitionMetadata> newest;
  do {
    const auto topic =
        admin.describe_topic(recording.plan.name, after(recording.env.clock.now(), watch_timeout));
    if (!topic) continue;
    for (const auto& [number, told] : topic->partitions) {
      client::PartitionMetadata& known = newest.try_emplace(number, told).first->second;
      // Ignore metadata from a lagging broker.
      if (told.leader_epoch < known.leader_epoch) continue;
      if (told.leader != known.leader && recording.leader_changes.size() < leader_changes_max)
        recording.leader_changes.push_back(
            {recording.now(), {recording.plan.name, number}, told.leader});
      known = told;
    }
  } while (recording.sleep(watch_interval) && !recording.stopping);
}

}  // namespace faultline::harness::verify
