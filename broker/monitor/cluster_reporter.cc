#include "broker/monitor/cluster_reporter.h"

#include <fmt/format.h>

#include <array>

namespace faultline {
namespace {

constexpr Duration gathering_time = 1s;

constexpr TracePoint cluster_state{"cluster.state", TraceLevel::notice};

/// The trace point for each ChangeKind, in the order of the enum.
constexpr std::array change_points{
    TracePoint{"cluster.broker_registered", TraceLevel::notice},
    TracePoint{"cluster.broker_leaving", TraceLevel::notice},
    TracePoint{"cluster.broker_left", TraceLevel::notice},
    TracePoint{"cluster.broker_fenced", TraceLevel::warning},
    TracePoint{"cluster.broker_unfenced", TraceLevel::notice},
    TracePoint{"cluster.broker_unregistered", TraceLevel::notice},
    TracePoint{"cluster.topics_created", TraceLevel::notice},
    TracePoint{"cluster.topics_deleted", TraceLevel::notice},
    TracePoint{"cluster.leaders_elected", TraceLevel::notice},
    TracePoint{"cluster.unclean_election", TraceLevel::error},
    TracePoint{"cluster.partitions_offline", TraceLevel::error},
    TracePoint{"cluster.partitions_online", TraceLevel::notice},
    TracePoint{"cluster.isr_shrank", TraceLevel::warning},
    TracePoint{"cluster.isr_expanded", TraceLevel::notice},
    TracePoint{"cluster.below_min_isr", TraceLevel::error},
    TracePoint{"cluster.min_isr_restored", TraceLevel::notice},
};
static_assert(change_points.size() == static_cast<std::size_t>(ChangeKind::min_isr_restored) + 1);

void write_summary(Trace& trace, ChangeKind kind, metadata::BrokerId broker,
                   const ChangeSummary& summary) {
  const TracePoint& point = change_points[static_cast<std::size_t>(kind)];
  if (kind < ChangeKind::topic_created) return trace.emit(point, {{"broker", broker}});

  const bool has_more = summary.count > std::ssize(summary.examples);
  const std::string examples =
      fmt::format("{}{}", fmt::join(summary.examples, ","), has_more ? ",..." : "");
  const TraceField count(kind < ChangeKind::leader_moved ? "topics" : "partitions", summary.count);
  const TraceField names("names", examples);

  switch (kind) {
    case ChangeKind::leader_moved:
      return trace.emit(point,
                        {count,
                         {"old_leader", broker},
                         {"new_leaders", fmt::to_string(fmt::join(summary.new_leaders, ","))},
                         names});
    case ChangeKind::unclean_election:
      return trace.emit(
          point,
          {count, {"leader", broker}, names, {"effect", "acknowledged records may be lost"}});
    case ChangeKind::partition_offline:
      return trace.emit(point, {count, {"old_leader", broker}, names});
    case ChangeKind::partition_online: return trace.emit(point, {count, {"leader", broker}, names});
    case ChangeKind::isr_shrank: return trace.emit(point, {count, {"without", broker}, names});
    case ChangeKind::isr_expanded: return trace.emit(point, {count, {"with", broker}, names});
    case ChangeKind::below_min_isr:
      return trace.emit(point, {count, names, {"effect", "writes with acks=all are refused"}});
    default: return trace.emit(point, {count, names});
  }
}

void write_state(Trace& trace, const metadata::ClusterImage& image) {
  std::vector<metadata::BrokerId> fenced;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced) fenced.push_back(id);
  }

  std::size_t partitions = 0;
  std::size_t offline = 0;
  std::size_t under_replicated = 0;
  for (const auto& [id, topic] : image.topics()) {
    partitions += topic.partitions.size();
    for (const metadata::PartitionRecord& partition : topic.partitions) {
      if (partition.leader == metadata::no_broker) ++offline;
      if (is_under_replicated(partition)) ++under_replicated;
    }
  }

  trace.emit(cluster_state,
             {{"brokers", image.brokers().size()},
              {"fenced", fenced.empty() ? "none" : fmt::to_string(fmt::join(fenced, ","))},
              {"partitions", partitions},
              {"offline", offline},
              {"under_replicated", under_replicated}});
}

}  // namespace

Result<> ClusterReporter::run(Broker& broker) {
  broker.metadata().on_change([this, &broker] { check_caught_up(broker); });
  broker.metadata().preview_records(
      [this, &broker](const std::vector<metadata::Record>& records) { take(broker, records); });
  check_caught_up(broker);
  for (;;) {
    TRY(has_pending_.wait());
    const Result<> slept = sleep_until(after(env_.clock.now(), gathering_time));
    write_pending();
    TRY(slept);
  }
}

// A broker has caught up once it has applied its own registration, which is newer than everything
// committed before the broker started. A dedicated controller does not register, so it relies on
// the commit index from the leader of the current term.
void ClusterReporter::check_caught_up(Broker& broker) {
  if (has_caught_up_) return;
  if (broker.config().has_broker_role()) {
    const metadata::BrokerEpoch epoch = broker.lifecycle().epoch();
    has_caught_up_ = epoch != metadata::no_broker_epoch && broker.image().applied() > epoch;
  } else {
    const raft::Core& core = broker.quorum().core();
    const raft::Position& applied = broker.metadata().position();
    has_caught_up_ =
        core.leader() && applied.term == core.term() && applied.index >= core.commit_index();
  }
  if (has_caught_up_) write_state(env_.trace, broker.image());
}

void ClusterReporter::take(Broker& broker, const std::vector<metadata::Record>& records) {
  check_caught_up(broker);
  if (!has_caught_up_) return;

  ClusterChanges changes =
      changes_of(records, broker.image(), broker.config(), maybe_yield_briefly);
  // When a single-node cluster is told to stop, its partitions go offline. This is not an error.
  if (broker.config().is_alone() &&
      changes.summaries.contains({ChangeKind::broker_leaving, broker.node_id()}))
    changes.summaries.erase({ChangeKind::partition_offline, broker.node_id()});

  counts_.isr_shrinks += changes.own_isr_shrinks;
  counts_.isr_expands += changes.own_isr_expands;
  if (is_active_controller(broker))
    counts_.unclean_elections += std::ssize(changes.unclean_elections);
  for (const TopicPartition& partition : changes.unclean_elections)
    broker.unclean_elections().add(partition, env_.clock.now());

  if (changes.summaries.empty()) return;
  // Broker changes are written at once, separately from earlier changes. Other changes wait for the
  // timer in run().
  if (changes.has_broker_changes()) write_pending();
  pending_.merge_summaries(changes);
  changes.has_broker_changes() ? write_pending() : has_pending_.set();
}

void ClusterReporter::write_pending() {
  for (const auto& [key, summary] : pending_.summaries)
    write_summary(env_.trace, key.first, key.second, summary);
  pending_ = {};
  has_pending_.reset();
}

}  // namespace faultline
