// Computes consumer lag. A group's coordinator knows the committed offsets, and asks the leaders
// for the partitions' end offsets, with one ListOffsets request per broker and scrape. It reads the
// committed offsets first, so that a consumer never appears to be past the end.
#include <algorithm>
#include <deque>

#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "broker/monitor/metrics.h"
#include "broker/protocol/messages/list_offsets.h"

namespace faultline {
namespace {

// Clients choose the number and the names of groups. This limit keeps the group lines of a metrics
// page to about 40 MB, and allows about 100,000 offsets.
constexpr std::size_t commit_bytes_max = 20 << 20;
constexpr std::size_t bytes_per_commit = 120;  // This size excludes the labels.

constexpr Duration leaders_timeout = 2s;
// Metrics use their own connection to each leader. The coordinators use the lanes from 0 upwards.
constexpr int metrics_lane = -1;
constexpr std::int64_t latest_offset = -1;

using PartitionEnds = std::map<TopicPartition, std::optional<std::int64_t>>;

struct Commits {
  struct Commit {
    monitor::Labels labels;
    std::int64_t offset = 0;
    PartitionEnds::const_iterator end;
  };

  std::deque<Commit> all;
  PartitionEnds ends;
  std::size_t bytes = 0;
  std::size_t left_out = 0;
};

/// Adds a group's committed offsets to `commits`. The group may change during a yield, so each
/// iteration looks it up again.
void read_group(const group::GroupMachine& machine, const std::string& id,
                const metadata::ClusterImage& image, Commits& commits) {
  const monitor::Labels of_group = monitor::Labels().with("consumergroup", id);
  for (TopicPartition last{{}, INT32_MIN};; maybe_yield()) {
    const auto found = machine.groups().find(id);
    if (found == machine.groups().end()) return;
    const auto& entries = found->second.offsets.entries();
    const auto next = entries.upper_bound(last);
    if (next == entries.end()) return;
    last = next->first;

    const std::optional<group::OffsetValue>& committed = next->second.committed;
    if (!committed || committed->offset < 0 || !group::topic_lives(last.topic, *committed, image))
      continue;
    const std::size_t bytes = bytes_per_commit + of_group.text().size() + last.topic.size();
    if (commits.bytes + bytes > commit_bytes_max) {
      ++commits.left_out;
      continue;
    }

    commits.bytes += bytes;
    commits.all.push_back({of_group.with("topic", last.topic).with("partition", last.partition),
                           committed->offset, commits.ends.try_emplace(last).first});
  }
}

void read_commits(Broker& broker, Commits& commits) {
  const metadata::TopicImage* topic = broker.image().topic(metadata::offsets_topic);
  const auto shard_count =
      static_cast<std::int32_t>(topic == nullptr ? 0 : topic->partitions.size());
  for (std::int32_t index = 0; index < shard_count; ++index) {
    const Outcome<std::shared_ptr<coordinator::Shard>> shard =
        broker.groups().shards().of_partition(index);
    if (!shard) continue;
    const auto& machine = (*shard)->machine<group::GroupMachine>();
    for (auto next = machine.groups().begin(); next != machine.groups().end();) {
      const std::string id = next->first;
      maybe_yield();
      read_group(machine, id, broker.image(), commits);
      next = machine.groups().upper_bound(id);
    }
  }
}

client::ClientResult<> ask_leader(Broker& broker, metadata::BrokerId leader,
                                  const protocol::ListOffsetsRequest& request, Time deadline,
                                  PartitionEnds& ends) {
  const std::shared_ptr<client::Connection> connection =
      TRY(broker.peers().lane(leader, metrics_lane, deadline));
  const protocol::ListOffsetsResponse response =
      TRY(connection->call(request, {.deadline = deadline}));
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      const auto wanted = ends.find({topic.name, partition.partition_index});
      if (wanted != ends.end() && partition.error_code == ErrorCode::none)
        wanted->second = partition.offset;
      maybe_yield();
    }
  }
  return {};
}

/// Fills in each partition's high watermark, from the local replica or from the remote leader. The
/// value stays empty if it cannot be obtained in time.
void find_ends(Broker& broker, Env& env, PartitionEnds& ends) {
  std::map<metadata::BrokerId, protocol::ListOffsetsRequest> requests;
  for (auto& [name, end] : ends) {
    maybe_yield();
    const metadata::TopicImage* topic = broker.image().topic(name.topic);
    const metadata::PartitionRecord* record =
        topic == nullptr ? nullptr : broker.image().partition(topic->id, name.partition);
    if (record == nullptr || record->leader == metadata::no_broker) continue;
    if (record->leader == broker.node_id()) {
      if (const auto replica = broker.replicas().partition(topic->id, name.partition))
        end = (*replica)->high_watermark();
      continue;
    }

    protocol::ListOffsetsRequest& request = requests[record->leader];
    request.replica_id = metadata::no_broker;
    if (request.topics.empty() || request.topics.back().name != name.topic)
      request.topics.push_back({name.topic, {}});
    request.topics.back().partitions.push_back(
        {.partition_index = name.partition, .timestamp = latest_offset});
  }

  const Time deadline = after(env.clock.now(), leaders_timeout);
  TaskGroup asking(env.tasks);
  for (const auto& entry : requests)
    asking.spawn("lag", [&] {
      static_cast<void>(ask_leader(broker, entry.first, entry.second, deadline, ends));
    });
  asking.join();
}

}  // namespace

void write_group_metrics(monitor::MetricsPage& page, Broker& broker, Env& env) {
  Commits commits;
  read_commits(broker, commits);
  find_ends(broker, env, commits.ends);

  monitor::Metric& offsets =
      page.gauge("kafka_consumergroup_current_offset", "The offset that a group has committed.");
  monitor::Metric& lag = page.gauge(
      "kafka_consumergroup_lag", "The high watermark minus the offset that a group has committed.");

  for (; !commits.all.empty(); commits.all.pop_front()) {
    const Commits::Commit& commit = commits.all.front();
    offsets.add(commit.offset, commit.labels);
    if (const std::optional<std::int64_t>& end = commit.end->second)
      lag.add(std::max<std::int64_t>(*end - commit.offset, 0), commit.labels);
    maybe_yield();
  }

  page.gauge("faultline_consumergroup_offsets_left_out",
             "Committed offsets for which this response had no space.")
      .add(commits.left_out);
}

}  // namespace faultline
