#include "harness/systems/kafka/workloads/final_checks.h"

#include <algorithm>
#include <map>

#include "broker/catalog/counters.h"
#include "broker/client/consumer/fetched.h"
#include "broker/protocol/messages/fetch.h"
#include "broker/protocol/messages/offset_for_leader_epoch.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/workloads/setup_load.h"

namespace faultline::harness {
namespace {

using checkers::say;
using checkers::part::Offset;
using client::ClientResult;
using client::ConsumerRecord;
using protocol::ErrorCode;

constexpr std::int32_t fetch_bytes = 1 << 20;
constexpr std::size_t decompressed_bytes_max = 64 << 20;

bool is_same(const ConsumerRecord& one, const ConsumerRecord& other) {
  return one.timestamp_ms == other.timestamp_ms && one.leader_epoch == other.leader_epoch &&
         client::text_of(one.value) == client::text_of(other.value);
}

bool may_forget_log_start(const RunState& state) {
  const auto& faults = state.world.faults();
  return state.traits.may_forget_log_start &&
         faults.count_of(sim::FaultKind::kill) + faults.count_of(sim::FaultKind::crash) > 0;
}

}  // namespace

FinalChecks::FinalChecks(Env& env, RunState& state)
    : env_(env),
      state_(state),
      cluster_(env, state.observed_config("final-reader", state.own_timeout()), "survey") {}

Time FinalChecks::soon() const { return after(env_.clock.now(), state_.attempt_timeout()); }

void FinalChecks::add(std::string_view anomaly, const TopicPartition& partition,
                      const checkers::Sentence& what) {
  state_.report({{.anomaly = std::string(anomaly),
                  .subject = partition,
                  .sentence = say("{}: {}", to_string(partition), what)}});
}

ClientResult<> FinalChecks::ask(const TopicPartition& partition, const Records& records) {
  if (records.empty()) return {};

  const auto gone = state_.gone_below.find(partition);
  const bool must_be_gone =
      gone != state_.gone_below.end() &&
      !state_.run.skips(
          may_forget_log_start(state_),
          "deleted records after a crash of Kafka, which saves a log's start only now and then");
  if (must_be_gone) state_.run.count(rule_sets::deleted_starts);
  if (must_be_gone && records.front().offset < gone->second) {
    add(checkers::anomaly::deleted_record_returned, partition,
        say("offset {} was read at the end, and everything below {} had been deleted",
            Offset{records.front().offset}, Offset{gone->second}));
  }

  // The remaining checks do not apply with transactions. The brokers' responses account for markers
  // and aborted records, which `records` omits.
  if (state_.topics[partition.topic].has_transactions) return {};
  const auto asked = state_.deleted_below.find(partition);
  const std::int64_t deleted_below =
      std::max(first_value<std::int64_t>(counters::offset, 0),
               asked == state_.deleted_below.end() ? 0 : asked->second);
  if (!state_.topics[partition.topic].compacts) state_.run.count(rule_sets::log_starts);
  if (records.front().offset > deleted_below && !state_.topics[partition.topic].compacts) {
    add(checkers::anomaly::deleted_unasked, partition,
        say("the first record is at offset {}, and only what is below {} was to be deleted",
            Offset{records.front().offset}, Offset{deleted_below}));
  }

  TRY(ask_by_time(partition, records));
  TRY(ask_for_epochs(partition, records));
  // Other brokers get the comparison of replicas, which reads all of each log.
  if (state_.traits.has_watched_logs) read_from_followers(partition, records);
  return {};
}

ClientResult<client::FoundOffset> FinalChecks::look_up(const TopicPartition& partition,
                                                       std::int64_t timestamp) {
  const auto found = TRY(list_offsets(cluster_, {{partition, timestamp}},
                                      client::Isolation::read_uncommitted, soon()));
  return found.at(partition);
}

// Reports a mismatch only if it persists. A deposed leader may respond with stale data, and
// retention may have deleted records since the read. Both effects disappear when the reads and
// requests are repeated.
ClientResult<> FinalChecks::doubt(std::string_view anomaly, const TopicPartition& partition,
                                  const checkers::Sentence& what) {
  const Time since =
      doubted_.emplace(std::pair(partition, anomaly), env_.clock.now()).first->second;
  if (env_.clock.now() - since >= state_.attempt_timeout()) {
    add(anomaly, partition, what);
    return {};
  }
  cluster_.mark_stale(partition.topic);
  return client::ClientError(ErrorCode::offset_not_available, to_text(what));
}

/// Looks up the middle record's timestamp with ListOffsets, and checks the returned offset.
ClientResult<> FinalChecks::ask_by_time(const TopicPartition& partition, const Records& records) {
  const std::int64_t wanted = records[records.size() / 2].timestamp_ms;
  const ConsumerRecord& first = *std::ranges::find_if(
      records, [&](const auto& record) { return record.timestamp_ms >= wanted; });
  const client::FoundOffset response = TRY(look_up(partition, wanted));
  state_.run.count(rule_sets::time_lookups);
  if (response.offset == first.offset) return {};
  return doubt(checkers::anomaly::wrong_time_lookup, partition,
               say("the first record at or after {} ms is at offset {}, and ListOffsets returns {}",
                   wanted, Offset{first.offset}, Offset{response.offset}));
}

// An epoch ends where the next epoch begins (KIP-101). That is the first record of the next epoch,
// because every offset has a record.
ClientResult<> FinalChecks::ask_for_epochs(const TopicPartition& partition,
                                           const Records& records) {
  std::map<std::int32_t, std::int64_t> ends;
  for (const ConsumerRecord& record : records) ends[record.leader_epoch] = record.offset + 1;

  ends.erase(-1);  // A broker without leader epochs writes that.

  const client::Leader leader = TRY(cluster_.leader(partition, soon()));
  for (const auto& [epoch, end] : ends) {
    protocol::OffsetForLeaderEpochRequest request;
    request.topics.push_back({partition.topic, {{partition.partition, leader.epoch, epoch}}});
    const auto response = TRY(cluster_.call(leader.broker, request, {.deadline = soon()}));
    if (response.topics.size() != 1 || response.topics[0].partitions.size() != 1) {
      return client::ClientError(ErrorCode::unknown_server_error, "OffsetForLeaderEpoch");
    }
    const auto& reply = response.topics[0].partitions[0];
    if (reply.error_code != ErrorCode::none) {
      cluster_.mark_stale(partition.topic);
      return client::ClientError(reply.error_code, "OffsetForLeaderEpoch");
    }

    state_.run.count(rule_sets::epoch_ends);
    // A write with an unknown outcome may still have been appended after the newest record.
    const bool is_newest = epoch == records.back().leader_epoch;
    const bool is_end = reply.end_offset == end || (is_newest && reply.end_offset > end);
    // Compaction may have removed the last records of the epoch.
    const auto next = std::ranges::lower_bound(records, end, {}, &ConsumerRecord::offset);
    const bool in_hole =
        next != records.end() && reply.end_offset > end && reply.end_offset <= next->offset;
    const bool is_compacted_end = in_hole && state_.topics[partition.topic].compacts;
    if (reply.leader_epoch == epoch && (is_end || is_compacted_end)) continue;
    TRY(doubt(checkers::anomaly::wrong_epoch_end, partition,
              say("leader epoch {} ends at {}, and OffsetForLeaderEpoch returns epoch {}, {}",
                  epoch, Offset{end}, reply.leader_epoch, Offset{reply.end_offset})));
  }
  return {};
}

// Checks that the records from in-sync followers match the leader's records (KIP-392). A follower
// may time out, or return nothing because it has not learned the high watermark yet.
void FinalChecks::read_from_followers(const TopicPartition& partition, const Records& records) {
  const client::PartitionMetadata* known = cluster_.metadata().partition(partition);
  const std::optional<client::Leader> leader = cluster_.known_leader(partition);
  // Fetch by the id that was read, because a lagging broker may still serve an older topic of that
  // name.
  const Uuid topic_id = records.front().topic_id;
  if (known == nullptr || !leader || topic_id.is_zero()) return;

  for (const std::int32_t broker : std::vector<std::int32_t>(known->isr)) {
    if (broker == leader->broker) continue;
    protocol::FetchRequest request;
    request.max_bytes = fetch_bytes;
    const std::int64_t offset = records[records.size() / 2].offset;
    protocol::FetchRequest::Topic::Partition wanted;
    wanted.partition = partition.partition;
    wanted.fetch_offset = offset;
    wanted.partition_max_bytes = fetch_bytes;
    request.topics.push_back({partition.topic, topic_id, {wanted}});

    const auto response = cluster_.call(broker, request, {.deadline = soon()});
    if (!response || response->responses.size() != 1 ||
        response->responses[0].partitions.size() != 1)
      continue;
    Result<client::FetchedBatches> batches = client::FetchedBatches::cut(
        response->responses[0].partitions[0].records.joined(), offset, {});
    std::vector<ConsumerRecord> given;
    std::int64_t position = offset;
    if (!batches ||
        !batches->take(partition, records.size(), decompressed_bytes_max, position, given))
      continue;

    for (const ConsumerRecord& record : given) {
      if (record.offset > records.back().offset) break;
      state_.run.count(rule_sets::follower_reads);
      const auto same =
          std::ranges::lower_bound(records, record.offset, {}, &ConsumerRecord::offset);
      if (same != records.end() && same->offset == record.offset && is_same(*same, record))
        continue;
      // Compaction has removed the record on the leader.
      if (same->offset != record.offset && state_.topics[partition.topic].compacts) continue;
      add(checkers::anomaly::wrong_follower_read, partition,
          say("{}, which is in sync, returns another record at offset {} than the leader",
              checkers::part::Node{broker}, Offset{record.offset}));
      break;
    }
  }
}

}  // namespace faultline::harness
