// Faults that are injected through World. Each gets an entry in the fault log.
#include <algorithm>
#include <utility>

#include "sim/world_state.h"

namespace faultline::sim {

void World::crash(NodeId node) {
  if (Fiber::current() != nullptr) return schedule(now(), [this, node] { crash(node); });
  if (state_->node(node).state() == Node::State::crashed) return;
  state_->close_fault(FaultKind::kill, node);
  state_->close_fault(FaultKind::pause, node);
  state_->open_fault(FaultKind::crash, node);
  state_->node(node).crash();
}

void World::crash(NodeId node, Choices& choices) {
  ENSURE(Fiber::current() == nullptr);
  state_->open_fault(FaultKind::crash, node);
  state_->node(node).crash(choices);
}

void World::kill(NodeId node) {
  if (Fiber::current() != nullptr) return schedule(now(), [this, node] { kill(node); });
  if (!is_running(node)) return;
  state_->close_fault(FaultKind::pause, node);
  state_->open_fault(FaultKind::kill, node);
  state_->node(node).kill();
}

void World::restart(NodeId node, Duration delay) {
  schedule(after(now(), delay), [this, node, starts = state_->node(node).incarnation()] {
    Node& machine = state_->node(node);
    // If it has been started meanwhile and is down again, that is for a fault with its own delay.
    if (machine.running() || machine.incarnation() != starts) return;
    if (machine.state() == Node::State::crashed) state_->internet.power_back(node);
    state_->close_fault(FaultKind::crash, node);
    state_->close_fault(FaultKind::kill, node);
    machine.start();
  });
}

void World::pause(NodeId node) {
  state_->open_fault(FaultKind::pause, node);
  state_->node(node).pause();
}

void World::resume(NodeId node) {
  state_->close_fault(FaultKind::pause, node);
  state_->node(node).resume();
}

void World::slow(NodeId node, std::uint32_t factor) {
  state_->close_fault(FaultKind::slow, node);
  if (factor > 1) state_->open_fault(FaultKind::slow, node, std::to_string(factor) + " times");
  state_->node(node).set_slowness(factor);
}

void World::wipe(NodeId node) {
  ENSURE(!is_running(node));
  state_->kernel.fault(FaultKind::wipe, node, no_node, now());
  state_->node(node).disk().wipe();
}

DiskImage World::back_up(NodeId node) const { return state_->node(node).disk().image(); }

void World::restore(NodeId node, const DiskImage& image) {
  wipe(node);
  state_->node(node).disk().restore(image);
}

void World::rename_hosts(NodeId node, std::vector<std::string> hosts) {
  state_->kernel.fault(FaultKind::rename_host, node, no_node, now(),
                       hosts.empty() ? std::string() : hosts.front());
  state_->node(node).host().disturbed = true;
  state_->internet.set_names(node, std::move(hosts));
}

void World::end_buggify_faults() { state_->kernel.have_buggify_faults_ended = true; }

void World::set_dns_record(const std::string& name, const std::string& address) {
  state_->internet.dns_records[name] = address;
}

void World::set_dns(NodeId node, const DnsOptions& options) {
  Host& host = state_->node(node).host();
  if (options.is_stale && !host.dns.is_stale) host.stale_records = state_->internet.dns_records;
  host.dns = options;
}

NetworkPartition World::partition(const std::vector<NodeId>& first,
                                  const std::vector<NodeId>& second, Direction direction) {
  State::Partition partition;
  for (const NodeId from : first) {
    for (const NodeId to : second) {
      if (from == to) continue;
      partition.blocked.emplace_back(from, to);
      if (direction == Direction::both) partition.blocked.emplace_back(to, from);
    }
  }

  const auto names = [&](const std::vector<NodeId>& side) {
    std::string text;
    for (const NodeId node : side) text += (text.empty() ? "" : ", ") + name_of(node);
    return text;
  };
  const std::string detail =
      names(first) + (direction == Direction::both ? " <> " : " > ") + names(second);
  const bool single = first.size() == 1 && second.size() == 1;
  partition.fault = state_->kernel.fault(FaultKind::partition, single ? first[0] : no_node,
                                         single ? second[0] : no_node, no_deadline, detail);

  partition.active = true;
  for (const auto& [from, to] : partition.blocked) state_->internet.block(from, to);
  state_->partitions.push_back(std::move(partition));
  return NetworkPartition(state_->partitions.size() - 1);
}

void World::heal(NetworkPartition id) {
  State::Partition& partition = state_->partitions[id.value()];
  if (!partition.active) return;
  partition.active = false;
  state_->kernel.faults.finish(partition.fault, now());
  for (const auto& [from, to] : partition.blocked) state_->internet.unblock(from, to);
}

void World::heal_all() {
  state_->internet.release_all();
  ++state_->times_healed;
  for (std::size_t i = 0; i < state_->partitions.size(); ++i) heal(NetworkPartition(i));
  while (!state_->clogs.empty()) unclog(state_->clogs.back().from, state_->clogs.back().to);
}

Hold World::hold_next(HoldRule rule) { return state_->internet.hold_next(std::move(rule)); }
void World::release(Hold hold) { state_->internet.release(hold); }

void World::clog(NodeId from, NodeId to) {
  const std::size_t fault = state_->kernel.fault(FaultKind::clog, from, to, no_deadline);
  state_->clogs.push_back({from, to, fault});
  state_->internet.block(from, to);
}

void World::unclog(NodeId from, NodeId to) {
  const auto clog =
      std::find_if(state_->clogs.begin(), state_->clogs.end(),
                   [&](const State::Clog& c) { return c.from == from && c.to == to; });
  if (clog == state_->clogs.end()) return;
  state_->kernel.faults.finish(clog->fault, now());
  state_->clogs.erase(clog);
  state_->internet.unblock(from, to);
}

/// Clogs all links of each node at a random time within `over`, and unclogs them at a random time
/// within the following `over`.
void World::swizzle(const std::vector<NodeId>& nodes, Duration over) {
  RandomStream random = state_->kernel.random.stream(
      "swizzle at " + std::to_string(now().time_since_epoch().count()));
  const auto each_link = [this](NodeId node, auto&& act) {
    for (std::uint32_t other = 0; other < node_count(); ++other) {
      if (NodeId(other) == node) continue;
      act(node, NodeId(other));
      act(NodeId(other), node);
    }
  };

  for (const NodeId node : nodes) {
    const Duration clogged = random.between(Duration{}, over);
    const Duration released = random.between(over, over * 2);
    schedule(after(now(), clogged), [this, node, each_link, healed = state_->times_healed] {
      if (state_->times_healed != healed) return;
      each_link(node, [this](NodeId from, NodeId to) { clog(from, to); });
    });
    schedule(after(now(), released), [this, node, each_link] {
      each_link(node, [this](NodeId from, NodeId to) { unclog(from, to); });
    });
  }
}

bool World::reset_connections(NodeId a, NodeId b) {
  state_->kernel.fault(FaultKind::reset, a, b, now());
  return state_->internet.reset_connections(a, b);
}

LinkUse World::use_of(NodeId from, NodeId to) const { return state_->internet.use_of(from, to); }
bool World::holds_back(NodeId from, NodeId to) const {
  return state_->internet.holds_back(from, to);
}
Time World::last_disk_operation(NodeId node) const {
  return state_->node(node).disk().last_operation();
}

void World::forget_connections(NodeId a, NodeId b) { state_->internet.forget_connections(a, b); }

void World::fail_next_sync(NodeId node, std::string path) {
  state_->node(node).disk().fail_next_sync(std::move(path));
}
void World::fail_next_sync_dir(NodeId node, std::string path) {
  state_->node(node).disk().fail_next_sync_dir(std::move(path));
}
void World::fail_next_write(NodeId node, std::string path) {
  state_->node(node).disk().fail_next_write(std::move(path));
}
bool World::rot(NodeId node, std::string_view path) { return state_->node(node).disk().rot(path); }

void World::stall_disk(NodeId node, Duration duration) {
  state_->kernel.fault(FaultKind::disk_stall, node, no_node, after(now(), duration));
  state_->node(node).disk().stall_until(after(now(), duration));
}

void World::end_disk_stall(NodeId node) {
  FaultLog& faults = state_->kernel.faults;
  for (std::size_t i = 0; i < faults.events().size(); ++i) {
    const FaultEvent& fault = faults.events()[i];
    if (fault.kind == FaultKind::disk_stall && fault.node == node && fault.end > now())
      faults.finish(i, now());
  }
  state_->node(node).disk().end_stall();
}

void World::set_read_only(NodeId node, bool read_only) {
  state_->close_fault(FaultKind::metadata_error, node);
  if (read_only) state_->open_fault(FaultKind::metadata_error, node, "read-only");
  state_->node(node).disk().set_read_only(read_only);
}

void World::step_wall_clock(NodeId node, Duration step) {
  state_->kernel.fault(FaultKind::wall_step, node, no_node, now(),
                       std::to_string(step.count()) + " ns");
  state_->node(node).clock().step_wall(step);
}

void World::advance_wall_clocks(Duration step) {
  for (std::size_t i = 0; i < node_count(); ++i)
    state_->node(NodeId(static_cast<NodeId::rep>(i))).clock().step_wall(step);
}

void World::set_clock_drift(NodeId node, std::int32_t ppm) {
  state_->close_fault(FaultKind::drift, node);
  if (ppm != 0) state_->open_fault(FaultKind::drift, node, std::to_string(ppm) + " ppm");
  state_->node(node).clock().set_drift(ppm);
  state_->node(node).clock_changed();
}

void World::freeze_clock(NodeId node) {
  state_->open_fault(FaultKind::freeze, node);
  state_->node(node).clock().freeze();
  state_->node(node).clock_changed();
}

void World::unfreeze_clock(NodeId node) {
  state_->close_fault(FaultKind::freeze, node);
  state_->node(node).clock().unfreeze();
  state_->node(node).clock_changed();
}

}  // namespace faultline::sim
