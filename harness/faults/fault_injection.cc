// Carries a fault out on one node: it ends the process, cuts links, or damages files.
#include <algorithm>
#include <utility>

#include "harness/faults/nemesis.h"

namespace faultline::harness {

// Injects the fault. Returns false if there is nothing that the fault could affect.
bool Nemesis::inject_on(const FaultSpec& fault, const std::string& name, Active& active) {
  const sim::NodeId node = id_of(name);
  const bool running = world_.is_running(node);
  if (is_of_operator(fault.kind)) return begin_operator_fault(fault, name, active);
  if (is_of_program(fault.kind)) {
    if (running) deployment_.on_fault(fault, name);
    return running;
  }

  switch (fault.kind) {
    case FaultKind::power_loss:
    case FaultKind::kill:
      if (running) end_process(fault, name);
      return running;
    case FaultKind::stop:
    case FaultKind::wipe:
    case FaultKind::rename_host:
      if (running) hit_server(fault, name);
      return running;
    case FaultKind::pause:
      if (running && !fault.release_when.empty()) deployment_.on_fault(fault, name);
      return running;
    case FaultKind::late_thread:
      if (!running || !thread_faults_.contains(name)) return false;
      active.threads =
          thread_faults_.at(name).begin(fault, [&active] { active.has_delayed_thread = true; });
      return !active.threads.empty();
    case FaultKind::truncate: return truncate_file(fault, name);
    case FaultKind::command:
    case FaultKind::offline_command:
      if (std::ranges::count(topology_.commands.at(fault.action), name) == 0) return false;
      [[fallthrough]];
    case FaultKind::directory_failure:
    case FaultKind::directory_loss: deployment_.on_fault(fault, name); return true;
    case FaultKind::disk_full: active.full_at[name] = world_.disk_used_bytes(node); return true;
    case FaultKind::disk_stall: world_.stall_disk(node, fault.lasts->low); return true;
    case FaultKind::bit_rot: {
      bool any = false;
      for (std::int64_t i = 0; i < fault.count->low; ++i) any = world_.rot(node, fault.path) || any;
      return any;
    }
    case FaultKind::hold_request: return true;
    case FaultKind::hold_response:
      active.blocked.push_back({peers_of(fault, active, name), {node}, /*has_way_back=*/false});
      return true;
    case FaultKind::clock_step: world_.step_wall_clock(node, fault.by->low); return true;
    default: return hit_links(fault, name, active);
  }
}

bool Nemesis::hit_links(const FaultSpec& fault, const std::string& name, Active& active) {
  const sim::NodeId node = id_of(name);
  if (!fault.groups.empty()) return separate(fault.groups, active);
  if (info_of(fault.kind).takes_peer && peers_of(fault, active, name).empty()) return false;

  switch (fault.kind) {
    case FaultKind::partition: cut({{node}, peers_of(fault, active, name)}, active); return true;
    case FaultKind::one_way_partition:
      cut({{node}, peers_of(fault, active, name), /*has_way_back=*/false}, active);
      return true;
    case FaultKind::split:
    case FaultKind::bridge: return split(fault, name, active);
    case FaultKind::clog:
      for (const sim::NodeId peer : peers_of(fault, active, name)) {
        world_.clog(node, peer);
        world_.clog(peer, node);
      }
      active.blocked.push_back({{node}, peers_of(fault, active, name)});
      return true;
    case FaultKind::swizzle: {
      std::vector<sim::NodeId> all;
      for (const auto& [other, id] : nodes_) all.push_back(id);
      world_.swizzle(all, fault.lasts->low);
      active.blocked.push_back({all, all});
      return true;
    }
    case FaultKind::reset:
      for (const sim::NodeId peer : peers_of(fault, active, name))
        active.has_broken_connection |= world_.reset_connections(node, peer);
      return world_.is_running(node);
    case FaultKind::half_open:
      for (const sim::NodeId peer : peers_of(fault, active, name))
        world_.forget_connections(node, peer);
      return world_.is_running(node);
    default: return true;
  }
}

void Nemesis::cut(Links links, Active& active) {
  active.partitions.push_back(world_.partition(
      links.from, links.to, links.has_way_back ? sim::Direction::both : sim::Direction::one_way));
  active.blocked.push_back(std::move(links));
}

bool Nemesis::separate(const NodeGroups& stated, Active& active) {
  std::vector<std::vector<sim::NodeId>> groups;
  std::vector<sim::NodeId> placed;
  for (const NodeGroups::Group& group : stated.groups) {
    std::vector<sim::NodeId> members;
    for (const std::string& word : names_in_list(group.members)) {
      for (const std::string& name : nodes_called(word)) {
        // A seed may sample fewer servers than the group lists.
        if (!nodes_.contains(name) || std::ranges::count(placed, id_of(name)) > 0) continue;
        members.push_back(placed.emplace_back(id_of(name)));
      }
    }
    if (members.empty()) continue;
    for (const std::vector<sim::NodeId>& earlier : groups) cut({earlier, members}, active);
    groups.push_back(std::move(members));
  }
  return groups.size() > 1;
}

// Each node samples its side independently, so that removing a node does not move any other node.
bool Nemesis::split(const FaultSpec& fault, const std::string& name, Active& active) {
  const RandomSource sides = RandomSource(seed_).child("fault").child(fault.id).child("side");
  std::vector<sim::NodeId> left;
  std::vector<sim::NodeId> right;
  for (const auto& [other, id] : nodes_) {
    const bool is_left = sides.stream(other).chance({1, 2});
    if (fault.kind == FaultKind::bridge && other == name) continue;
    (is_left ? left : right).push_back(id);
  }
  if (left.size() + right.size() < 2) return false;
  if (left.empty()) left.swap(right);
  if (right.empty()) {
    right.push_back(left.back());
    left.pop_back();
  }
  cut({left, right}, active);
  return true;
}

void Nemesis::hit_server(const FaultSpec& fault, const std::string& name) {
  if (fault.kind != FaultKind::stop) end_process(fault, name);
  if (fault.kind == FaultKind::wipe) world_.wipe(id_of(name));
  deployment_.on_fault(fault, name);
}

void Nemesis::end_process(const FaultSpec& fault, const std::string& name) {
  const sim::NodeId node = id_of(name);
  deployment_.before_end(name);
  if (fault.kind == FaultKind::power_loss || fault.kind == FaultKind::wipe) {
    world_.crash(node);
  } else {
    world_.kill(node);
  }
  world_.restart(node, fault.restart_after->low);

  // A pause ends with its process. Otherwise a later pause would be taken as applied already.
  applied_[name].paused = false;
  for (const std::size_t index : in_force_) {
    if (scenario_.faults[index].kind == FaultKind::pause) std::erase(active_[index].nodes, name);
  }
}

}  // namespace faultline::harness
