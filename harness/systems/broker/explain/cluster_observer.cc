#include "harness/systems/broker/explain/cluster_observer.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/kafka/subjects.h"
#include "harness/systems/quorum/replica_state.h"

namespace faultline::harness {
namespace {

using reports::ReplicaState;

constexpr std::int64_t lag_samples = 400;
constexpr std::size_t other_logs_max = 12;  // The player shows this many beside the followed log.
constexpr const char* metadata_log_name = "the metadata log";

ReplicaState state_of(const Partition& partition) {
  ReplicaState state{
      .role = partition.leads() ? ReplicaState::Role::leader : ReplicaState::Role::follower,
      .start = partition.log_start_offset(),
      .end = partition.log_end_offset(),
      .durable = partition.log().durable_end(),
      .watermark = partition.high_watermark()};
  for (const auto& entry : partition.log().epoch_starts())
    state.epochs.push_back({entry.epoch, entry.start_offset});
  return state;
}

bool ends_process(const sim::TraceEvent& traced) {
  const auto is = [&](sim::FaultKind kind) {
    return traced.kind == sim::TraceKind::fault &&
           traced.number == static_cast<std::uint64_t>(kind);
  };
  return traced.kind == sim::TraceKind::node_stop || is(sim::FaultKind::crash) ||
         is(sim::FaultKind::kill);
}

}  // namespace

ClusterObserver::ClusterObserver(const RunRecord& run, std::optional<TopicPartition> partition)
    : run_(run),
      partition_(std::move(partition)),
      followed_(partition_ ? to_string(*partition_) : metadata_log_name) {
  for (const std::string& name : {followed_, std::string(metadata_log_name)})
    logs_.try_emplace(name,
                      reports::LogTimeline{.name = name, .quorum = name == metadata_log_name});
}

void ClusterObserver::attach(sim::World& world, harness::BrokerOn broker_on) {
  world_ = &world;
  broker_on_ = std::move(broker_on);
  world.tap().after_turn = [this](sim::NodeId node) { check_one(node); };
  world.on_event([this](const sim::TraceEvent& traced) {
    if (ends_process(traced)) note_down(world_->name_of(traced.node));
  });
}

void ClusterObserver::add_to(reports::Diagram& diagram) && {
  // Brokers that cannot be looked into have only the leaders that a client has observed.
  for (const reports::LogTimeline& observed : std::exchange(diagram.logs, {}))
    logs_.insert_or_assign(observed.name, reports::LogRecorder(observed));
  diagram.log = logs_.at(followed_).log;
  for (auto& [name, recorder] : logs_) {
    if (recorder.log.leaders.empty()) continue;
    diagram.logs.insert(name == followed_ ? diagram.logs.begin() : diagram.logs.end(),
                        std::move(recorder.log));
  }

  diagram.transactions = std::move(transactions_).take();
  diagram.marks.insert(diagram.marks.end(), marks_.begin(), marks_.end());
  if (!decided_.empty()) diagram.plots.push_back(std::move(lag_));
}

std::vector<std::string> ClusterObserver::names_of(const std::vector<std::int32_t>& ids) {
  std::vector<std::string> names;
  for (const std::int32_t id : ids) names.push_back(broker_called(id));
  std::ranges::sort(names);
  return names;
}

void ClusterObserver::check_one(sim::NodeId node) {
  if (lag_.rows.empty() || now() - lag_.rows.back().at >= run_.simulated / lag_samples)
    sample_lag();

  Broker* broker = broker_on_(node);
  if (broker == nullptr) return;
  const std::string& name = world_->name_of(node);
  if (broker->image().applied() > applied_) check_metadata(broker->image());
  check_quorum(name, broker->quorum().core());

  if (!broker->config().has_broker_role()) return;
  for (const std::shared_ptr<Partition>& partition : broker->replicas().partitions()) {
    if (const auto log = logs_.find(to_string(partition->topic_partition())); log != logs_.end())
      note_state(log->second, name, state_of(*partition));
    if (partition->topic_partition() == partition_) transactions_.check(*partition, now());
  }
}

void ClusterObserver::check_metadata(const metadata::ClusterImage& image) {
  applied_ = image.applied();
  for (const auto& [id, topic] : image.topics()) {
    topics_[to_string(id)] = topic.name;
    for (const metadata::PartitionRecord& record : topic.partitions)
      note_decision(to_string(TopicPartition{topic.name, record.partition}), record);
  }
}

void ClusterObserver::check_quorum(const std::string& node, const raft::Core& core) {
  reports::LogRecorder& recorder = logs_.at(metadata_log_name);
  note_state(recorder, node, replica_state_of(core));
  const std::int32_t term = core.term().value();
  if (!core.leads() || std::exchange(led_terms_[node], term) == term) return;
  marks_.push_back({now(), node, reports::Mark::Kind::election,
                    fmt::format("controller, term {}", term), partition_ ? "" : followed_});
  recorder.log.leaders.push_back({now(), node, term, {node}, {}});
}

/// Records a change of a partition's leader, ISR or replicas, and adds a mark to the diagram.
void ClusterObserver::note_decision(const std::string& partition,
                                    const metadata::PartitionRecord& record) {
  const reports::Leadership is{now(), record.leader < 0 ? "" : broker_called(record.leader),
                               record.leader_epoch, names_of(record.replicas),
                               names_of(record.isr)};
  const reports::Leadership was = std::exchange(decided_[partition], is);
  const bool elected = is.leader != was.leader || is.epoch != was.epoch;
  if (!elected && is.isr == was.isr && is.replicas == was.replicas) return;

  if (logs_.size() <= other_logs_max) logs_.try_emplace(partition, reports::LogTimeline{partition});
  if (const auto log = logs_.find(partition); log != logs_.end())
    log->second.log.leaders.push_back(is);
  const std::string isr = fmt::format("ISR [{}]", fmt::join(record.isr, ", "));
  if (is.leader.empty()) {
    if (!was.leader.empty())
      marks_.push_back({now(), was.leader, reports::Mark::Kind::election,
                        partition + " has no leader", partition});
  } else if (elected) {
    marks_.push_back({now(), is.leader, reports::Mark::Kind::election,
                      fmt::format("leads {}, epoch {}, {}", partition, is.epoch, isr), partition});
  } else {
    marks_.push_back(
        {now(), is.leader, reports::Mark::Kind::isr, partition + ": " + isr, partition});
  }
}

/// If a replica of the followed log became shorter, also marks the lost offsets.
void ClusterObserver::note_state(reports::LogRecorder& recorder, const std::string& node,
                                 ReplicaState state) {
  const std::int64_t end = state.end;
  const std::optional<ReplicaState> before = recorder.note(now(), node, std::move(state));
  if (!before || end >= before->end || recorder.log.name != followed_) return;

  const std::string_view how =
      before->role == ReplicaState::Role::down ? "is back without" : "truncates";
  const std::string what =
      end + 1 == before->end ? std::to_string(end) : fmt::format("{}–{}", end, before->end - 1);
  marks_.push_back(
      {now(), node, reports::Mark::Kind::loss, fmt::format("{} {}", how, what), followed_});
}

void ClusterObserver::note_down(const std::string& node) {
  for (auto& [name, recorder] : logs_) recorder.note_down(now(), node);
}

// Adds the largest replication lag to the plot, for in-sync replicas and for all replicas. A
// replica that is down keeps its last known end offset.
void ClusterObserver::sample_lag() {
  for (std::size_t i = 0; i < world_->node_count(); ++i) {
    const sim::NodeId node(static_cast<sim::NodeId::rep>(i));
    Broker* broker = broker_on_(node);
    if (broker == nullptr || !broker->config().has_broker_role()) continue;
    for (const std::shared_ptr<Partition>& partition : broker->replicas().partitions())
      ends_[{to_string(partition->topic_partition()), world_->name_of(node)}] =
          partition->log_end_offset();
  }

  const auto worst = [&](std::vector<std::string> reports::Leadership::* replicas) {
    std::int64_t lag = 0;
    for (const auto& [partition, decision] : decided_) {
      for (const std::string& replica : decision.*replicas)
        lag = std::max(lag, ends_[{partition, decision.leader}] - ends_[{partition, replica}]);
    }
    return static_cast<double>(lag);
  };
  lag_.rows.push_back(
      {now(), {worst(&reports::Leadership::isr), worst(&reports::Leadership::replicas)}});
}

}  // namespace faultline::harness
