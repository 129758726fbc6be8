#include "harness/systems/kafka/clients/end_reader.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/sort.h"
#include "broker/client/cluster.h"
#include "broker/client/consumer/fetched.h"
#include "broker/client/offsets.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/messages/list_offsets.h"
#include "runtime/sync.h"

namespace faultline::harness {

/// Reads from one broker.
class EndReader::Asker {
 public:
  Asker(EndReader& reader, Env& env, const Options& options, std::int32_t broker)
      : reader_(reader),
        options_(options),
        broker_(broker),
        fetched_(options.fetched.begin(), options.fetched.end()),
        cluster_(env, options.cluster, "ends of " + std::to_string(broker)),
        random_(env.random.child("end reader").stream(std::to_string(broker))) {
    cluster_.add_broker(broker, options.brokers.at(broker));
  }

  void run() {
    const Duration mean = options_.mean_pause;
    while (sleep_until(after(cluster_.clock().now(), random_.between(mean / 3, mean * 5 / 3))))
      list_offsets();
  }

 private:
  // These bound the work of one round, whatever the size of the cluster and of its records.
  static constexpr std::size_t partitions_per_request = 16;
  static constexpr Ratio fetches_per_end{1, 8};
  static constexpr std::size_t batch_bytes_max = 64 << 20;
  // Later versions need the topic's id, which only the metadata has.
  static constexpr protocol::Version last_fetch_by_name = 12;

  client::CallOptions call_options() const {
    return {.deadline = after(cluster_.clock().now(), options_.cluster.connection.request_timeout)};
  }

  void list_offsets() {
    protocol::ListOffsetsRequest request;
    request.replica_id = -1;
    std::map<TopicPartition, std::int32_t> newest_epochs;
    const std::size_t count = options_.partitions.size();
    for (std::size_t i = 0; i < std::min(count, partitions_per_request); ++i) {
      const TopicPartition& partition = options_.partitions[next_partition_++ % count];
      newest_epochs[partition] = options_.newest_epoch ? options_.newest_epoch(partition) : -1;
    }
    for (const auto& [partition, epoch] : newest_epochs) {
      if (request.topics.empty() || request.topics.back().name != partition.topic)
        request.topics.push_back({partition.topic, {}});
      request.topics.back().partitions.push_back(
          {.partition_index = partition.partition, .timestamp = client::latest_offset});
    }

    const Moment invoked = reader_.now();
    const auto response = cluster_.call(broker_, request, call_options());
    if (!response) return;
    const Moment completed = reader_.now();

    std::map<TopicPartition, std::int64_t> ends;
    for (const auto& topic : response->topics) {
      for (const auto& said : topic.partitions) {
        const TopicPartition partition{topic.name, said.partition_index};
        const bool is_end = said.error_code == protocol::ErrorCode::none && said.offset >= 0;
        if (!is_end || !newest_epochs.contains(partition)) continue;
        if (!ends.emplace(partition, said.offset).second) continue;
        reader_.reads_.push_back({invoked,
                                  completed,
                                  broker_,
                                  {reader_.history_.history_partition(partition), said.offset},
                                  /*is_fetch=*/false,
                                  said.leader_epoch,
                                  newest_epochs.at(partition)});
      }
    }
    for (const auto& [partition, end] : ends) {
      if (end > 0 && random_.chance(fetches_per_end) && fetched_.contains(partition))
        fetch(partition, end - 1);
    }
  }

  void fetch(const TopicPartition& partition, std::int64_t offset) {
    protocol::FetchRequest request;
    request.max_bytes = 1;  // The broker returns one batch anyway.
    protocol::FetchRequest::Topic::Partition wanted;
    wanted.partition = partition.partition;
    wanted.fetch_offset = offset;
    wanted.partition_max_bytes = 1;
    request.topics.push_back({partition.topic, {}, {wanted}});
    client::CallOptions options = call_options();
    options.version_max = last_fetch_by_name;

    const Moment invoked = reader_.now();
    const auto response = cluster_.call(broker_, request, options);
    if (!response || response->responses.size() != 1 ||
        response->responses[0].partitions.size() != 1)
      return;
    Result<client::FetchedBatches> batches = client::FetchedBatches::cut(
        response->responses[0].partitions[0].records.joined(), offset, {});
    std::vector<client::ConsumerRecord> records;
    if (!batches || !batches->take(partition, 1, batch_bytes_max, offset, records) ||
        records.empty())
      return;
    reader_.reads_.push_back({.invoked = invoked,
                              .completed = reader_.now(),
                              .broker = broker_,
                              .record = reader_.history_.history_record(records.back()),
                              .is_fetch = true});
  }

  EndReader& reader_;
  const Options& options_;
  const std::int32_t broker_;
  const std::set<TopicPartition> fetched_;
  client::Cluster cluster_;
  RandomStream random_;
  std::size_t next_partition_ = 0;
};

EndReader::Moment EndReader::now() {
  return {history_.recorder.history().event_count, moments_++, history_.now()};
}

void EndReader::run(Env& env, const Options& options) {
  knows_epochs_ = options.newest_epoch != nullptr;
  if (options.partitions.empty()) return;
  TaskGroup askers(env.tasks);
  for (const auto& broker : options.brokers)
    askers.spawn("end reader", [&, id = broker.first] { Asker(*this, env, options, id).run(); });
  askers.join();
}

// The log checker takes a fetched record as evidence that unread records before it are lost. These
// fetches skip to the end, so that holds only if another reader has read the whole partition.
std::vector<EndReader::Read> EndReader::reads_for(const checkers::LogHistory& history) const {
  std::map<checkers::PartitionIndex, const checkers::LogOperation*> last_final_reads;
  for (const checkers::LogOperation& one : history.operations) {
    if (one.final_read && one.outcome == checkers::Outcome::ok &&
        one.end_offset != checkers::no_offset)
      last_final_reads[one.end_partition] = &one;
  }

  std::vector<Read> reads = reads_;
  std::erase_if(reads, [&](const Read& read) {
    if (!read.is_fetch) return false;
    const auto found = last_final_reads.find(read.record.partition);
    if (found == last_final_reads.end()) return true;
    // The surviving majority is read while producers still write. If the run then stalls, no final
    // read covers their newer records.
    const checkers::LogOperation& final_read = *found->second;
    return read.completed.events > final_read.invoke_index &&
           read.record.offset >= final_read.end_offset;
  });
  return reads;
}

std::vector<EndReader::Answer> EndReader::add_to(checkers::LogHistory& history, Time zero) const {
  const std::vector<Read> reads = reads_for(history);
  if (reads.empty()) return {};

  // The two events of each read, in order: the sequence, the read, and whether it completes.
  std::vector<std::tuple<std::uint64_t, std::size_t, bool>> events;
  std::map<checkers::PartitionIndex, std::int32_t> last_epochs;
  for (std::size_t i = 0; i < reads.size(); ++i) {
    events.emplace_back(reads[i].invoked.sequence, i, false);
    events.emplace_back(reads[i].completed.sequence, i, true);
    std::int32_t& last = last_epochs[reads[i].record.partition];
    last = std::max(last, reads[i].leader_epoch);
  }
  sort_range(events);

  // The fetches are a process of their own, because they have a position in the log.
  std::int32_t process = 0;
  for (const checkers::LogOperation& operation : history.operations)
    process = std::max(process, operation.process + 1);
  if (!history.names.processes.empty())
    process = std::max(process, history.names.processes.rbegin()->first + 1);
  history.names.processes[process] = history.names.processes[process + 1] = end_reader_name;

  std::vector<checkers::LogOperation> added(reads.size());
  std::vector<std::uint32_t> preceding;  // For each added event, the old events before it.
  for (const auto& [sequence, i, completes] : events) {
    const Moment& moment = completes ? reads[i].completed : reads[i].invoked;
    (completes ? added[i].completion_index : added[i].invoke_index) =
        moment.events + static_cast<std::uint32_t>(preceding.size());
    (completes ? added[i].completed : added[i].invoked) = moment.at - zero.time_since_epoch();
    preceding.push_back(moment.events);
  }

  const auto renumber = [&](std::uint32_t& index) {
    if (index == checkers::no_event) return;
    index +=
        static_cast<std::uint32_t>(std::ranges::upper_bound(preceding, index) - preceding.begin());
  };
  for (checkers::LogOperation& operation : history.operations) {
    renumber(operation.invoke_index);
    renumber(operation.completion_index);
  }
  // A decision is no event. The reads between the same two events may have come after it.
  for (checkers::OperationDetails& details : history.details) {
    if (details.decided_at == checkers::no_event) continue;
    details.decided_at += static_cast<std::uint32_t>(
        std::ranges::lower_bound(preceding, details.decided_at) - preceding.begin());
  }
  history.event_count += static_cast<std::uint32_t>(preceding.size());

  for (std::size_t i = 0; i < reads.size(); ++i) {
    const Read& read = reads[i];
    checkers::LogOperation& poll = history.operations.emplace_back(added[i]);
    poll.kind = checkers::OperationKind::poll;
    poll.outcome = checkers::Outcome::ok;
    poll.process = read.is_fetch ? process + 1 : process;
    poll.first_record = static_cast<std::uint32_t>(history.records.size());
    if (read.is_fetch) {
      poll.rebalanced = true;  // It does not continue where the fetch before it has ended.
      poll.record_count = 1;
      history.records.push_back(read.record);
    } else {
      poll.end_partition = read.record.partition;
      poll.end_offset = read.record.offset;
    }
  }
  if (!history.attributes.empty()) history.attributes.resize(history.records.size());
  sort_range(history.operations, {}, &checkers::LogOperation::invoke_index);

  std::vector<Answer> answers;
  for (std::size_t i = 0; i < reads.size(); ++i) {
    const Read& read = reads[i];
    if (read.is_fetch) continue;
    const auto poll = std::ranges::lower_bound(history.operations, added[i].invoke_index, {},
                                               &checkers::LogOperation::invoke_index);
    const std::int32_t newest =
        knows_epochs_ ? read.newest_epoch : last_epochs.at(read.record.partition);
    answers.push_back({static_cast<std::uint32_t>(poll - history.operations.begin()), read.broker,
                       read.leader_epoch, read.leader_epoch < newest});
    poll->may_be_stale = answers.back().may_be_deposed;
  }
  sort_range(answers, {}, &Answer::operation);
  return answers;
}

}  // namespace faultline::harness
