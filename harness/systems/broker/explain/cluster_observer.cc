#include "harness/systems/broker/explain/cluster_observer.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <tuple>

#include "base/sort.h"
#include "harness/systems/kafka/subjects.h"
#include "harness/systems/quorum/replica_state.h"

namespace faultline::harness {
namespace {

using reports::ReplicaState;

constexpr std::int64_t lag_samples = 400;
// The player shows the replicas of this many logs, besides those that the report is about.
constexpr std::size_t other_logs_max = 10;
constexpr const char* metadata_log_name = "the metadata log";

ReplicaState state_of(const Partition& partition, const ReplicaPosition& position) {
  ReplicaState state{
      .role = position.leads ? ReplicaState::Role::leader : ReplicaState::Role::follower,
      .start = position.start,
      .end = position.end,
      .durable = position.durable,
      .watermark = position.watermark};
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

ClusterObserver::ClusterObserver(const RunRecord& run, std::optional<TopicPartition> partition,
                                 std::vector<std::string> named)
    : run_(run),
      partition_(std::move(partition)),
      followed_(partition_ ? to_string(*partition_) : metadata_log_name),
      named_(std::move(named)) {
  log_called(followed_);
  log_called(metadata_log_name).recorder.log.quorum = true;
}

ClusterObserver::Log& ClusterObserver::log_called(const std::string& name) {
  if (const auto known = logs_.find(name); known != logs_.end()) return known->second;
  const bool keeps_states = name == followed_ || name == metadata_log_name ||
                            std::ranges::contains(named_, name) || other_logs_++ < other_logs_max;
  return logs_.emplace(name, Log{reports::LogRecorder({name}), keeps_states}).first->second;
}

void ClusterObserver::attach(sim::World& world, harness::BrokerOn broker_on) {
  world_ = &world;
  broker_on_ = std::move(broker_on);
  world.tap().after_turn = [this](sim::NodeId node) { check_one(node); };
  world.on_event([this](const sim::TraceEvent& traced) {
    if (!ends_process(traced)) return;
    note_down(world_->name_of(traced.node));
    if (traced.node.value() < scans_.size()) scans_[traced.node.value()].forget();
  });
}

void ClusterObserver::add_to(reports::Diagram& diagram) && {
  // Brokers that cannot be looked into have only the leaders that a client has observed.
  for (const reports::LogTimeline& observed : std::exchange(diagram.logs, {}))
    log_called(observed.name).recorder.log = observed;
  diagram.log = logs_.at(followed_).recorder.log;
  for (auto& [name, log] : logs_) {
    if (!log.recorder.log.leaders.empty()) diagram.logs.push_back(std::move(log.recorder.log));
  }
  stable_sort_by(diagram.logs, [&](const reports::LogTimeline& log) {
    return std::tuple(log.name != followed_, !std::ranges::contains(named_, log.name),
                      log.states.empty());
  });
  const auto bare = std::ranges::count(logs_ | std::views::values, false, &Log::keeps_states);
  if (bare > 0 && applied_ >= 0)
    diagram.omitted.push_back(
        fmt::format("The player has the leaders but not the replicas of {} of the {} logs.", bare,
                    diagram.logs.size()));

  diagram.transactions = std::move(transactions_).take();
  diagram.marks.insert(diagram.marks.end(), marks_.begin(), marks_.end());
  if (!topics_.empty()) diagram.plots.push_back(std::move(lag_));
}

std::vector<std::string> ClusterObserver::names_of(const std::vector<std::int32_t>& ids) {
  std::vector<std::string> names;
  for (const std::int32_t id : ids) names.push_back(broker_called(id));
  sort_range(names);
  return names;
}

void ClusterObserver::check_one(sim::NodeId node) {
  if (now() >= next_sample_) sample_lag();

  Broker* broker = broker_on_(node);
  if (broker == nullptr) return;
  if (broker->image().applied() > applied_) check_metadata(broker->image());
  if (scans_.size() <= node.value()) scans_.resize(node.value() + 1);
  const ReplicaScan::Changes& changes = scans_[node.value()].scan(*broker);
  if (!changes.any()) return;

  const std::string& name = world_->name_of(node);
  if (changes.has_quorum_changed) check_quorum(name, broker->quorum().core());
  for (const auto& [replica, position] : changes.replicas) {
    Log& log = log_called(replica->name());
    if (std::exchange(log.ends[name], position.end) != position.end) log.lag.reset();
    if (log.keeps_states) note_state(log.recorder, name, state_of(*replica, position));
    if (replica->name() == followed_) transactions_.check(*replica, now());
  }
}

void ClusterObserver::check_metadata(const metadata::ClusterImage& image) {
  applied_ = image.applied();
  for (const auto& [id, topic] : image.topics()) {
    topics_[to_string(id)] = topic.name;
    for (const metadata::PartitionRecord& record : topic.partitions) {
      Log& log = log_called(to_string(TopicPartition{topic.name, record.partition}));
      if (log.decided != record) note_decision(log, record);
    }
  }

  // Nobody leads the partitions of a deleted topic.
  for (auto& [name, log] : logs_) {
    if (!log.decided || image.topics().contains(log.decided->topic_id)) continue;
    log.decided.reset();
    log.lag.reset();
    log.recorder.log.leaders.push_back({now(), "", -1});
  }
}

void ClusterObserver::check_quorum(const std::string& node, const raft::Core& core) {
  reports::LogRecorder& recorder = logs_.at(metadata_log_name).recorder;
  note_state(recorder, node, replica_state_of(core));
  const std::int32_t term = core.term().value();
  if (!core.leads() || std::exchange(led_terms_[node], term) == term) return;
  marks_.push_back({now(), node, reports::Mark::Kind::election,
                    fmt::format("controller, term {}", term), partition_ ? "" : followed_});
  recorder.log.leaders.push_back({now(), node, term, {node}, {}});
}

/// Records a change of a partition's leader, ISR or replicas, and adds a mark to the diagram.
void ClusterObserver::note_decision(Log& log, const metadata::PartitionRecord& record) {
  log.decided = record;
  log.lag.reset();
  const std::string& partition = log.recorder.log.name;
  std::vector<reports::Leadership>& leaders = log.recorder.log.leaders;
  const reports::Leadership is{now(), record.leader < 0 ? "" : broker_called(record.leader),
                               record.leader_epoch, names_of(record.replicas),
                               names_of(record.isr)};
  const reports::Leadership was = leaders.empty() ? reports::Leadership() : leaders.back();
  const bool elected = is.leader != was.leader || is.epoch != was.epoch;
  if (!elected && is.isr == was.isr && is.replicas == was.replicas) return;

  leaders.push_back(is);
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
  for (auto& [name, log] : logs_) log.recorder.note_down(now(), node);
}

// A replica that is down keeps its last known end offset.
ClusterObserver::Lag ClusterObserver::lag_of(Log& log) {
  if (!log.decided) return {};
  const reports::Leadership& decision = log.recorder.log.leaders.back();
  const auto worst = [&](const std::vector<std::string>& replicas) {
    std::int64_t lag = 0;
    for (const std::string& replica : replicas)
      lag = std::max(lag, log.ends[decision.leader] - log.ends[replica]);
    return lag;
  };
  return {worst(decision.isr), worst(decision.replicas)};
}

// Adds the largest replication lag to the plot, for in-sync replicas and for all replicas.
void ClusterObserver::sample_lag() {
  next_sample_ = now() + run_.simulated / lag_samples;
  Lag worst;
  for (auto& [name, log] : logs_) {
    if (!log.lag) log.lag = lag_of(log);
    worst = {std::max(worst.of_isr, log.lag->of_isr), std::max(worst.of_all, log.lag->of_all)};
  }
  lag_.rows.push_back(
      {now(), {static_cast<double>(worst.of_isr), static_cast<double>(worst.of_all)}});
}

}  // namespace faultline::harness
