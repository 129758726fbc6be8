// Tests how metadata records are summarized in the operator's log.

#include "broker/monitor/cluster_changes.h"
#include "broker/node/meters.h"
#include "catch2.h"

using namespace faultline;

namespace {

using Counts = std::map<std::pair<ChangeKind, metadata::BrokerId>, std::int64_t>;

/// Node 2 of a cluster whose topic "t" has its partitions on brokers 1, 2 and 3, led by 1.
struct ChangingCluster {
  explicit ChangingCluster(std::int32_t partitions) {
    config.node_id = 2;
    std::vector<metadata::Record> records{broker(1, false), broker(2, false), broker(3, false),
                                          metadata::TopicRecord{id, "t"}};
    for (std::int32_t index = 0; index < partitions; ++index)
      records.emplace_back(partition(index, 1, {1, 2, 3}));
    commit(records);
  }

  static metadata::BrokerRecord broker(metadata::BrokerId broker_id, bool fenced,
                                       bool shutting_down = false) {
    metadata::BrokerRecord record;
    record.broker_id = broker_id;
    record.fenced = fenced;
    record.shutting_down = shutting_down;
    return record;
  }

  metadata::PartitionRecord partition(std::int32_t index, metadata::BrokerId leader,
                                      std::vector<metadata::BrokerId> isr) {
    metadata::PartitionRecord record;
    record.topic_id = id;
    record.partition = index;
    record.replicas = {1, 2, 3};
    record.isr = std::move(isr);
    record.leader = leader;
    record.partition_epoch = ++epoch;
    return record;
  }

  Counts commit(const std::vector<metadata::Record>& records) {
    last = changes_of(records, image, config);
    for (const metadata::Record& record : records) REQUIRE(image.apply(record).has_value());
    Counts counts;
    for (const auto& [key, summary] : last.summaries) counts[key] = summary.count;
    return counts;
  }

  const Uuid id = Uuid::of(1, 2);
  BrokerConfig config;
  metadata::ClusterImage image;
  std::int32_t epoch = 0;
  ClusterChanges last;
};

}  // namespace

TEST_CASE("cluster changes: the failover of 10,000 partitions is logged as three summaries") {
  ChangingCluster cluster(10'000);
  std::vector<metadata::Record> records;
  for (std::int32_t index = 0; index < 10'000; ++index)
    records.emplace_back(cluster.partition(index, 2 + index % 2, {2, 3}));
  records.emplace_back(ChangingCluster::broker(1, true));
  CHECK(cluster.commit(records) == Counts{{{ChangeKind::broker_fenced, 1}, 1},
                                          {{ChangeKind::leader_moved, 1}, 10'000},
                                          {{ChangeKind::isr_shrank, 1}, 10'000}});
  CHECK(cluster.last.has_broker_changes());
  CHECK(cluster.last.own_isr_shrinks == 5'000);
  cluster.last.merge_summaries(ClusterChanges(cluster.last));
  const ChangeSummary& moved = cluster.last.summaries.at({ChangeKind::leader_moved, 1});
  CHECK(moved.count == 20'000);
  CHECK(moved.new_leaders == std::set{2, 3});
  CHECK(moved.examples == std::vector<std::string>{"t-0", "t-1", "t-2"});
}

TEST_CASE("cluster changes: a broker that has asked to leave is not reported as a failure") {
  CHECK(ChangingCluster(0).commit(
            {ChangingCluster::broker(1, false, true), ChangingCluster::broker(1, true)}) ==
        Counts{{{ChangeKind::broker_leaving, 1}, 1}, {{ChangeKind::broker_left, 1}, 1}});
}

TEST_CASE("cluster changes: the topic's own min.insync.replicas applies") {
  ChangingCluster cluster(1);
  cluster.commit(
      {metadata::ConfigRecord{metadata::ConfigScope::topic, "t", "min.insync.replicas", "3"}});
  CHECK(cluster.commit({cluster.partition(0, 1, {1, 2})}) ==
        Counts{{{ChangeKind::isr_shrank, 3}, 1},
               {{ChangeKind::below_min_isr, metadata::no_broker}, 1}});
  CHECK(!cluster.last.has_broker_changes());
  CHECK(cluster.commit({cluster.partition(0, 1, {1, 2, 3})}) ==
        Counts{{{ChangeKind::isr_expanded, 3}, 1},
               {{ChangeKind::min_isr_restored, metadata::no_broker}, 1}});
}

TEST_CASE("cluster changes: an election is unclean if its winner may lack records") {
  ChangingCluster cluster(1);
  metadata::PartitionRecord offline = cluster.partition(0, metadata::no_broker, {});
  offline.elr = {1};
  CHECK(cluster.commit({offline}) == Counts{{{ChangeKind::partition_offline, 1}, 1}});
  const metadata::BrokerId winner = GENERATE(1, 3);
  metadata::PartitionRecord elected = cluster.partition(0, winner, {winner});
  elected.recovering = winner == 3;
  CHECK(cluster.commit({elected}).at({ChangeKind::partition_online, winner}) == 1);
  CHECK(cluster.last.unclean_elections.size() == (winner == 3 ? 1 : 0));
}

TEST_CASE("cluster changes: a replica removed by a reassignment is not reported as lagging") {
  ChangingCluster cluster(1);
  metadata::PartitionRecord moved = cluster.partition(0, 1, {1, 2});
  moved.replicas = {1, 2};
  CHECK(cluster.commit({moved}).empty());
}

TEST_CASE("meters: a deleted topic and an unknown API take no memory") {
  ChangingCluster cluster(1);
  Meters meters;
  meters.topic(cluster.id).bytes_in = 7;
  meters.forget_deleted_topics(cluster.image);
  CHECK(meters.topic(cluster.id).bytes_in == 7);
  cluster.commit({metadata::RemoveTopicRecord{cluster.id}});
  meters.forget_deleted_topics(cluster.image);
  CHECK(meters.topic(cluster.id).bytes_in == 0);
  meters.count_request({static_cast<protocol::ApiKey>(12345)}, protocol::ErrorCode::none, Time(),
                       Time());
  CHECK(meters.requests.empty());
}
