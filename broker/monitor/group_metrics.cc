// Computes consumer lag. A group's coordinator knows the committed offsets, and asks the leaders
// for the partitions' end offsets, with one ListOffsets request per broker and scrape. It reads the
// committed offsets first, so that a consumer never appears to be past the end.
#include <algorithm>
#include <deque>

#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/topic_name.h"
#include "broker/monitor/metrics.h"
#include "broker/node/partition_ends.h"
#include "broker/node/share_lags.h"

namespace faultline {
namespace {

// Clients choose the number and the names of groups. This limit keeps the group lines of a metrics
// page to about 40 MB, and allows about 100,000 offsets.
constexpr std::size_t commit_bytes_max = 20 << 20;
constexpr std::size_t bytes_per_commit = 120;  // This size excludes the labels.

struct Commits {
  struct Commit {
    monitor::Labels labels;
    std::int64_t offset = 0;
    PartitionEnds::const_iterator end;
  };

  std::deque<Commit> all;
  PartitionEnds ends;
  std::deque<monitor::Labels> share_labels;  // One for each of `share_lags`.
  std::deque<ShareLag> share_lags;
  std::size_t bytes = 0;
  std::size_t left_out = 0;

  /// Returns nothing if the page is full.
  std::optional<monitor::Labels> new_line(const monitor::Labels& of_group,
                                          const TopicPartition& partition) {
    const std::size_t more = bytes_per_commit + of_group.text().size() + partition.topic.size();
    if (bytes + more > commit_bytes_max) {
      ++left_out;
      return std::nullopt;
    }
    bytes += more;
    return of_group.with("topic", partition.topic).with("partition", partition.partition);
  }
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
    if (std::optional<monitor::Labels> labels = commits.new_line(of_group, last))
      commits.all.push_back(
          {*std::move(labels), committed->offset, commits.ends.try_emplace(last).first});
  }
}

/// Like read_group(), for the start offsets of a share group.
void read_share_group(const group::GroupMachine& machine, const std::string& id,
                      const metadata::ClusterImage& image, Commits& commits) {
  const monitor::Labels of_group = monitor::Labels().with("sharegroup", id);
  for (TopicIdPartition last;; maybe_yield()) {
    const auto& entries = machine.share_states(id).entries();
    const auto next = entries.upper_bound(last);
    if (next == entries.end()) return;
    last = next->first;

    const group::ShareStateValue& state = next->second;
    const metadata::TopicImage* topic = image.topic(last.topic_id);
    if (topic == nullptr || state.start_offset == group::no_start_offset) continue;
    const TopicPartition partition{topic->name, last.partition};
    if (std::optional<monitor::Labels> labels = commits.new_line(of_group, partition)) {
      commits.share_labels.push_back(*std::move(labels));
      commits.share_lags.push_back({partition, group::position_of(state)});
    }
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
      const auto read = next->second.share ? read_share_group : read_group;
      maybe_yield();
      read(machine, id, broker.image(), commits);
      next = machine.groups().upper_bound(id);
    }
  }
}

}  // namespace

void write_group_metrics(monitor::MetricsPage& page, Broker& broker, Env& env) {
  Commits commits;
  read_commits(broker, commits);
  find_ends(broker, env, commits.ends);
  find_share_lags(broker, env, commits.share_lags);

  monitor::Metric& offsets =
      page.gauge("kafka_consumergroup_current_offset", "The offset that a group has committed.");
  monitor::Metric& lag = page.gauge(
      "kafka_consumergroup_lag", "The high watermark minus the offset that a group has committed.");
  monitor::Metric& starts =
      page.gauge("faultline_sharegroup_start_offset",
                 "The offset below which a share group has finished all records.");
  monitor::Metric& share_lag =
      page.gauge("faultline_sharegroup_lag",
                 "The offsets below the high watermark that a share group has not finished.");

  for (; !commits.all.empty(); commits.all.pop_front()) {
    const Commits::Commit& commit = commits.all.front();
    offsets.add(commit.offset, commit.labels);
    if (const std::optional<std::int64_t>& end = commit.end->second)
      lag.add(std::max<std::int64_t>(*end - commit.offset, 0), commit.labels);
    maybe_yield();
  }
  for (std::size_t i = 0; i < commits.share_lags.size(); ++i, maybe_yield()) {
    const ShareLag& one = commits.share_lags[i];
    starts.add(one.position.start_offset, commits.share_labels[i]);
    if (one.lag) share_lag.add(*one.lag, commits.share_labels[i]);
  }

  page.gauge("faultline_consumergroup_offsets_left_out",
             "Committed offsets for which this response had no space.")
      .add(commits.left_out);
}

}  // namespace faultline
