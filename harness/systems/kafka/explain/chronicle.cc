#include "harness/systems/kafka/explain/chronicle.h"

#include <optional>
#include <utility>

#include "broker/node/broker.h"
#include "broker/replica/partition_directories.h"
#include "harness/systems/kafka/explain/event_facts.h"
#include "harness/systems/kafka/explain/partition_facts.h"
#include "harness/systems/kafka/explain/quorum_facts.h"
#include "harness/systems/kafka/explain/words.h"
#include "sim/world.h"

namespace faultline::harness {
namespace {

// What a fault of a disk did to one file; empty for other faults.
std::string_view harm_of(sim::FaultKind kind) {
  switch (kind) {
    case sim::FaultKind::read_error: return "could not read ";
    case sim::FaultKind::write_error: return "could not write ";
    case sim::FaultKind::sync_error: return "could not sync ";
    case sim::FaultKind::no_space: return "had no room for ";
    case sim::FaultKind::lying_sync: return "was falsely told that it had synced ";
    case sim::FaultKind::lost_write: return "silently lost a write to ";
    case sim::FaultKind::misdirected_write: return "had a write land at the wrong place of ";
    case sim::FaultKind::latent_error: return "got a bad sector in ";
    case sim::FaultKind::bit_rot: return "had a bit flipped in ";
    default: return {};
  }
}

class Chronicle {
 public:
  Chronicle(Duration duration, const TellFact& listener) : duration_(duration), listener_(listener) {}

  RunOptions options() {
    RunOptions options;
    options.on_built = [this](sim::World& world, BrokerOn broker_on) { attach(world, std::move(broker_on)); };
    options.on_begin = [this](Duration set_up_time) { began_ = Time{} + set_up_time; };
    options.on_mark = [this](Duration, Mark mark, const std::string& node) { tell_mark(node, mark, tell_); };
    options.on_strike = [this](const FaultSpec& fault, const std::string& node) {
      tell_({.kind = Fact::Kind::fault,
             .node = info_of(fault.kind).takes_node ? node : "",
             .subject = fault.id,
             .text = suffered(fault, duration_ - (world_->now() - *began_))});
    };
    return options;
  }

 private:
  void attach(sim::World& world, BrokerOn broker_on) {
    world_ = &world;
    world.on_news([this](const sim::News& news) {
      if (news.point == nullptr) hear(news);
    });
    world.on_points({nullptr}, [this](const sim::News& news) { hear(news); });
    world.tap().after_turn = [this, find = std::move(broker_on)](sim::NodeId node) {
      check_disks();
      Broker* broker = find(node);
      if (broker == nullptr) return;
      quorum_.check(world_->name_of(node), broker->quorum().core());
      partitions_.check(*broker, world_->now());
    };
  }

  void hear(const sim::News& news) {
    if (news.node == sim::no_node) return;
    const std::string& node = world_->name_of(news.node);
    if (news.point != nullptr) return tell_event(node, news, tell_);
    if (news.kind == sim::TraceKind::node_start) {
      partitions_.started(node);
      quorum_.started(node);
    }
    if (news.kind != sim::TraceKind::fault) return;
    const auto kind = static_cast<sim::FaultKind>(news.number);
    if (kind != sim::FaultKind::crash && kind != sim::FaultKind::kill) return;
    const bool checks = kind == sim::FaultKind::crash && began_ && news.at >= *began_ + duration_;
    partitions_.ended(node, !checks);
    quorum_.ended(node);
    if (checks) {
      checking_ = true;
      tell_({.kind = Fact::Kind::fault, .node = node, .text = "lost power in the checks after the trial"});
    }
  }

  void check_disks() {
    const std::vector<sim::FaultEvent>& events = world_->faults().events();
    for (; faults_seen_ < events.size(); ++faults_seen_) {
      const sim::FaultEvent& event = events[faults_seen_];
      const std::string harm(harm_of(event.kind));
      if (harm.empty()) continue;
      const std::string& node = world_->name_of(event.node);
      const std::string directory = event.detail.substr(0, event.detail.find('/'));
      if (!parse_partition_directory(directory)) {
        tell_({Fact::Kind::notable, Fact::Scope::quorum, node, {}, harm + event.detail});
        continue;
      }
      const bool of_segment = event.detail.find(".log") != std::string::npos;
      tell_({Fact::Kind::notable, Fact::Scope::partition, node, directory,
             harm + (of_segment ? "the log of " + directory : event.detail)});
      if (of_segment && event.kind == sim::FaultKind::sync_error) partitions_.sync_failed(node, directory);
    }
  }

  // Constant after construction.
  const Duration duration_;
  const TellFact& listener_;
  const TellFact tell_ = [this](Fact fact) {
    if (!began_) return;
    if (checking_ && fact.kind == Fact::Kind::notable) fact.kind = Fact::Kind::routine;
    fact.at = world_->now() - *began_;
    listener_(std::move(fact));
  };
  // Volatile.
  sim::World* world_ = nullptr;
  std::optional<Time> began_;
  bool checking_ = false;  // every run ends with a power loss, and with elections after it
  std::size_t faults_seen_ = 0;
  PartitionFacts partitions_{tell_};
  QuorumFacts quorum_{tell_};
};

}  // namespace

RunResult run_chronicled(const Scenario& scenario, std::uint64_t seed, const TellFact& tell) {
  Chronicle chronicle(scenario.duration, tell);
  return run_scenario(scenario, seed, chronicle.options());
}

}  // namespace faultline::harness
