#include "harness/systems/kafka/workloads/replica_comparison.h"

#include <algorithm>

#include "broker/client/cluster.h"
#include "broker/client/consumer/fetched.h"
#include "broker/client/offsets.h"
#include "broker/protocol/messages/fetch.h"
#include "harness/systems/kafka/subjects.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using ReplicaRecords = std::map<std::int64_t, client::ConsumerRecord>;

constexpr checkers::RuleSet compared_records{
    "records of followers that were compared with the leader's",
    {checkers::anomaly::replicas_differ}};

bool has_same_content(const client::ConsumerRecord& one, const client::ConsumerRecord& other) {
  return one.timestamp_ms == other.timestamp_ms && one.leader_epoch == other.leader_epoch &&
         client::text_of(one.key) == client::text_of(other.key) &&
         client::text_of(one.value) == client::text_of(other.value);
}

class ReplicaComparison {
 public:
  ReplicaComparison(Env& env, RunState& state, TopicPartition partition)
      : state_(state),
        partition_(std::move(partition)),
        cluster_(env, state.observed_config("replica-reader", state.own_timeout()),
                 to_string(partition_)) {}

  // A follower learns the high watermark late, and retention may move the log start meanwhile.
  void run() {
    const auto passes = [](const client::ClientError& error) { return !is_unlisted(error); };
    const ClientResult<> compared = cluster_.retrying(
        after(cluster_.clock().now(), 3 * state_.attempt_timeout()), [this] { return compare(); },
        passes);
    if (compared) return;
    if (!defect_.empty())
      return state_.report({{.anomaly = std::string(checkers::anomaly::replicas_differ),
                             .subject = partition_,
                             .sentence = to_string(partition_) + ": " + defect_}});
    state_.run.result.exemptions.push_back(
        {"the replicas of " + to_string(partition_),
         "one could not be read: " + to_string(compared.error())});
  }

 private:
  Time soon() const { return after(cluster_.clock().now(), state_.own_timeout()); }

  ClientResult<std::int64_t> offset_at(std::int64_t which) {
    const auto found = TRY(
        list_offsets(cluster_, {{partition_, which}}, client::Isolation::read_uncommitted, soon()));
    return TRY(ClientResult<client::FoundOffset>(found.at(partition_))).offset;
  }

  ClientResult<ReplicaRecords> read(std::int32_t broker, const Uuid& topic, std::int64_t position,
                                    std::int64_t end) {
    constexpr std::int32_t fetch_bytes = 1 << 20;
    constexpr protocol::Version last_version_with_name = 12;
    ReplicaRecords records;
    while (position < end) {
      protocol::FetchRequest request;
      request.max_bytes = fetch_bytes;
      protocol::FetchRequest::Topic::Partition wanted;
      wanted.partition = partition_.partition;
      wanted.fetch_offset = position;
      wanted.partition_max_bytes = fetch_bytes;
      request.topics.push_back({partition_.topic, topic, {wanted}});
      const auto response = TRY(cluster_.call(
          broker, request,
          {soon(), topic.is_zero() ? last_version_with_name : client::highest_version}));
      if (response.responses.size() != 1 || response.responses[0].partitions.size() != 1)
        return client::ClientError(response.error_code, state_.node_of(broker));
      const auto& given = response.responses[0].partitions[0];
      if (given.error_code != protocol::ErrorCode::none)
        return client::ClientError(given.error_code, state_.node_of(broker));

      const std::int64_t before = position;
      std::vector<client::ConsumerRecord> taken;
      defect_ = state_.node_of(broker) + " is in sync, but returns no readable batch for offset " +
                std::to_string(position) + ", which is committed";
      TRY(TRY(client::FetchedBatches::cut(given.records.joined(), position, {}))
              .take(partition_, SIZE_MAX, 64 << 20, position, taken));
      for (client::ConsumerRecord& record : taken) {
        if (record.offset < end) records.emplace(record.offset, std::move(record));
      }
      if (position == before && given.high_watermark < end) return Error(Errc::timed_out, defect_);
      defect_.clear();
      if (position == before) break;  // It has no records up to there.
    }
    return records;
  }

  ClientResult<> compare() {
    defect_.clear();
    cluster_.mark_stale(partition_.topic);
    const client::Leader leader = TRY(cluster_.leader(partition_, soon()));
    const std::vector<std::int32_t> isr = cluster_.metadata().partition(partition_)->isr;
    if (isr.size() < 2) return {};
    const std::int64_t start = TRY(offset_at(client::earliest_offset));
    const std::int64_t end = TRY(offset_at(client::latest_offset));

    std::map<std::int32_t, ReplicaRecords> replicas;
    for (const std::int32_t broker : isr)
      replicas[broker] = TRY(read(broker, leader.topic_id, start, end));
    for (const auto& [broker, records] : replicas) {
      if (broker != leader.broker)
        compare_with(leader.broker, replicas[leader.broker], broker, records);
    }
    return {};
  }

  // Replicas compact at different times, so then only the records that both have must be equal.
  void compare_with(std::int32_t leader, const ReplicaRecords& leaders, std::int32_t follower,
                    const ReplicaRecords& followers) {
    const bool may_lack = state_.topics[partition_.topic].compacts;
    state_.run.count(compared_records, followers.size());
    std::optional<std::int64_t> first;
    for (const auto& [one, other] : {std::pair(&leaders, &followers), {&followers, &leaders}}) {
      for (const auto& [offset, record] : *one) {
        const auto same = other->find(offset);
        if (same == other->end() ? !may_lack : !has_same_content(record, same->second))
          first = std::min(offset, first.value_or(offset));
      }
    }
    if (!first) return;
    state_.report(
        {{.anomaly = std::string(checkers::anomaly::replicas_differ),
          .subject = partition_,
          .sentence = checkers::say(
              "{}: {} is in sync, but at offset {} it does not return what the leader {} returns",
              to_string(partition_), state_.node_of(follower), checkers::part::Offset{*first},
              state_.node_of(leader))}});
  }

  RunState& state_;
  const TopicPartition partition_;
  client::Cluster cluster_;
  std::string defect_;  // Why the last attempt has failed, if a replica is to blame.
};

}  // namespace

void compare_replicas(Env& env, RunState& state) {
  for (const TopicPartition& partition : state.partitions_of({}))
    ReplicaComparison(env, state, partition).run();
}

}  // namespace faultline::harness
