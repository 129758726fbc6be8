// RecordedMember writes the operations of a group's member into the history. Its subclasses, for
// simulated runs and for `faultline verify`, decide when to poll and how to recover from errors.
#pragma once

#include "broker/client/consumer/group_consumer.h"
#include "harness/systems/kafka/workloads/client_history.h"

namespace faultline::harness {

class RecordedMember {
 public:
  RecordedMember(ClientHistory& history, std::string group, std::int32_t process)
      : history_(history), group_(std::move(group)), process_(process) {}

  client::GroupConsumer& consumer() { return *consumer_; }
  std::int32_t generation() const { return consumer_->identity().generation; }

  /// Records a poll as instantaneous, so that any rebalances during the poll precede its records in
  /// the history.
  checkers::OperationId record_poll(std::span<const client::ConsumerRecord> records,
                                    std::int32_t in_generation) {
    const checkers::OperationId poll = history_.recorder.invoke_poll(process_, history_.now());
    history_.recorder.set_group(poll, group_, in_generation);
    history_.complete_poll(poll, history_.polled(records));
    return poll;
  }

  checkers::OperationId invoke_commit(const client::Offsets& offsets) {
    std::vector<checkers::LogRecord> records;
    for (const auto& [partition, offset] : offsets)
      records.push_back({history_.history_partition(partition), offset});
    const auto commit = history_.recorder.invoke_positioning(checkers::OperationKind::commit,
                                                             process_, history_.now(), records);
    history_.recorder.set_group(commit, group_, generation());
    return commit;
  }

 protected:
  /// An empty list records that the member leaves its group.
  void record_subscription(const std::vector<TopicPartition>& partitions) {
    const std::vector<checkers::LogRecord> listed =
        history_.listed({partitions.begin(), partitions.end()});
    history_.recorder.set_group(
        history_.record_positioning(checkers::OperationKind::subscribe, process_, listed), group_);
  }

  void record_seek(const std::vector<checkers::LogRecord>& positions) {
    history_.record_positioning(checkers::OperationKind::seek, process_, positions);
  }

  void record_rebalance(const client::PartitionSet& owned, std::int32_t new_generation) {
    const auto rebalance = history_.recorder.invoke_listing(checkers::OperationKind::rebalance,
                                                            process_, history_.now());
    history_.recorder.set_group(rebalance, group_, new_generation);
    history_.recorder.complete_listing(rebalance, history_.now(), checkers::Outcome::ok,
                                       history_.listed(owned));
  }

  /// Suspends. Asks the coordinator for the group's offsets, and records the call.
  client::ClientResult<client::Offsets> fetch_committed(const client::PartitionSet& partitions,
                                                        Time deadline) {
    const auto fetch = history_.recorder.invoke_listing(checkers::OperationKind::offset_fetch,
                                                        process_, history_.now());
    history_.recorder.set_group(fetch, group_);
    client::ClientResult<client::Offsets> offsets = consumer_->committed(partitions, deadline);
    if (offsets) {
      history_.recorder.complete_listing(fetch, history_.now(), checkers::Outcome::ok,
                                         history_.listed(partitions, *offsets));
    } else {
      history_.recorder.complete_listing(fetch, history_.now(), checkers::Outcome::fail, {},
                                         to_string(offsets.error()));
    }
    return offsets;
  }

  ClientHistory& history_;
  const std::string group_;
  const std::int32_t process_;
  /// This pointer is null while the member is not in the group.
  client::GroupConsumer* consumer_ = nullptr;
};

}  // namespace faultline::harness
