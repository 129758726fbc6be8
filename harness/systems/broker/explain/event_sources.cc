// Produces the events from inside a cluster, which show how faults changed the replicas, the
// metadata and the quorum.
//
// Events come from two sources: changes in a server's state between its turns, and trace events.
// Observing them does not change the run. This code knows about logs and leaders, but not about the
// known bugs.
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "broker/log/recovery/log_files.h"
#include "broker/log/summary/segment_summary.h"
#include "broker/node/broker.h"
#include "broker/replica/partition_directories.h"
#include "harness/systems/broker/deployment.h"
#include "harness/systems/broker/explain/explainer.h"
#include "harness/systems/broker/explain/kafka_decoder.h"
#include "harness/systems/broker/explain/partition_events.h"
#include "harness/systems/broker/explain/quorum_events.h"
#include "harness/systems/broker/explain/trace_events.h"
#include "sim/world.h"

namespace faultline::harness {
namespace {

// Describes the effect of a disk fault on one file. Returns an empty string for other faults.
std::string_view disk_impact_of(sim::FaultKind kind) {
  switch (kind) {
    case sim::FaultKind::read_error: return "could not read ";
    case sim::FaultKind::write_error: return "could not write ";
    case sim::FaultKind::sync_error: return "could not sync ";
    case sim::FaultKind::no_space: return "had no room for ";
    case sim::FaultKind::lying_sync: return "got a false acknowledgement for a sync of ";
    case sim::FaultKind::lost_write: return "silently lost a write to ";
    case sim::FaultKind::misdirected_write: return "had a write land at the wrong position in ";
    case sim::FaultKind::latent_error: return "got a bad sector in ";
    case sim::FaultKind::bit_rot: return "had a bit flipped in ";
    default: return {};
  }
}

class EventSources {
 public:
  explicit EventSources(EventListener listener) : listener_(std::move(listener)) {}

  const TopicNames& topics() const { return topics_; }
  void begin() { has_begun_ = true; }
  void end_workload() { is_over_ = true; }
  void reached(const Probe& probe, const std::string& node) const {
    tell_probe(node, probe, tell_);
  }

  void attach(sim::World& world, BrokerOn broker_on) {
    world_ = &world;
    world.on_event([this](const sim::TraceEvent& traced) {
      if (traced.point == nullptr) hear(traced);
    });
    world.on_points({nullptr}, [this](const sim::TraceEvent& traced) { hear(traced); });
    world.tap().after_turn = [this, find = std::move(broker_on)](sim::NodeId node) {
      check_disks();
      Broker* broker = find(node);
      if (broker == nullptr) return;
      const std::string& name = world_->name_of(node);
      if (partitions_.check(name, *broker, world_->now()))
        quorum_.check(name, broker->quorum().core());
      if (broker->image().applied() <= applied_) return;
      applied_ = broker->image().applied();
      for (const auto& [id, topic] : broker->image().topics()) topics_[to_string(id)] = topic.name;
    };
  }

 private:
  void hear(const sim::TraceEvent& traced) {
    if (traced.node == sim::no_node) return;
    const std::string& node = world_->name_of(traced.node);
    if (traced.point != nullptr) return tell_event(node, traced, tell_);

    if (traced.kind == sim::TraceKind::node_start) {
      partitions_.started(node);
      quorum_.started(node);
    }

    if (traced.kind != sim::TraceKind::fault) return;
    const auto kind = static_cast<sim::FaultKind>(traced.number);
    if (kind != sim::FaultKind::crash && kind != sim::FaultKind::kill) return;

    // A power loss after the workload belongs to the final audit.
    const bool checks = kind == sim::FaultKind::crash && is_over_;
    partitions_.ended(node, !checks);
    quorum_.ended(node);
    if (checks) {
      checking_ = true;
      tell_({.kind = "fault.audit",
             .node = node,
             .text = "lost power in the checks after the workload",
             .role = RunEvent::Role::fault});
    }
  }

  void check_disks() {
    const std::vector<sim::FaultEvent>& events = world_->faults().events();
    for (; faults_seen_ < events.size(); ++faults_seen_) {
      const sim::FaultEvent& event = events[faults_seen_];
      const std::string impact(disk_impact_of(event.kind));
      if (impact.empty()) continue;

      const std::string& node = world_->name_of(event.node);
      const std::string kind = "disk." + std::string(sim::to_string(event.kind));
      const std::string directory = event.detail.substr(0, event.detail.find('/'));
      if (!parse_partition_directory(directory)) {
        tell_({kind, node, impact + event.detail, {about::quorum()}});
        continue;
      }

      // The detail begins with the path, which has no space.
      const std::string path = event.detail.substr(0, event.detail.find(' '));
      const bool of_segment =
          is_name_of_records(path.substr(path.rfind('/') + 1)) && !is_summary_path(path);
      tell_({of_segment ? kind + ".segment" : kind, node,
             impact + (of_segment ? "the log of " + directory : event.detail),
             about::log_of(directory)});
      if (of_segment && event.kind == sim::FaultKind::sync_error)
        partitions_.sync_failed(node, directory);
    }
  }

  // These members never change.
  const EventListener listener_;
  const EventListener tell_ = [this](RunEvent event) {
    if (!has_begun_) return;
    if (checking_ && event.weight == Weight::notable) event.weight = Weight::routine;
    event.at = world_->now();
    listener_(std::move(event));
  };
  // These members change, and exist only in memory.
  sim::World* world_ = nullptr;
  bool has_begun_ = false;  // These two are about the workload.
  bool is_over_ = false;
  // Whether the final checks have begun. Every run ends with a power loss, followed by elections.
  bool checking_ = false;
  std::size_t faults_seen_ = 0;
  std::int64_t applied_ = -1;  // The number of records that the newest image has applied.
  TopicNames topics_;
  PartitionEvents partitions_{tell_};
  QuorumEvents quorum_{tell_};
};

}  // namespace

reports::Decoder KafkaExplainer::add_event_sources(RunOptions& options,
                                                   const Scenario& sampled) const {
  // The listeners share ownership of the event sources.
  const auto sources = std::make_shared<EventSources>(options.on_event);
  options.on_built = [sources, earlier = options.on_built](sim::World& world,
                                                           Deployment& deployment) {
    if (earlier) earlier(world, deployment);
    sources->attach(world, BrokerInsides::of(deployment).broker_on);
  };
  options.on_begin = [sources, earlier = options.on_begin](Duration set_up_time) {
    if (earlier) earlier(set_up_time);
    sources->begin();
  };
  options.on_event = [sources, earlier = options.on_event](RunEvent event) {
    if (event.kind == "phase.heal") sources->end_workload();
    if (earlier) earlier(std::move(event));
  };
  options.on_probe = [sources](Duration, const Probe& probe, const std::string& node) {
    sources->reached(probe, node);
  };
  // A report shows these messages only for a real run, which cannot be made again.
  static const checkers::Names numbers;
  return kafka_decoder(sources->topics(), sampled.real ? &numbers : nullptr);
}

}  // namespace faultline::harness
