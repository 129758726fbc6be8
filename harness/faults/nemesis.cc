#include "harness/faults/nemesis.h"

#include <algorithm>
#include <utility>

#include "harness/faults/words.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {
namespace {

// The polling interval of a fault that waits for its target.
constexpr Duration wait_interval = 200us;

bool is_network(FaultKind kind) {
  return kind >= FaultKind::packet_loss && kind <= FaultKind::slow_network;
}

/// Returns whether the nemesis must record this kind of fault, because the simulator does not.
bool is_unlisted(FaultKind kind) {
  return kind == FaultKind::slow_disk || kind == FaultKind::slow_network ||
         kind == FaultKind::stop || is_of_program(kind) || hits_directory(kind) ||
         holds_message(kind) || is_of_operator(kind) || is_of_server_program(kind);
}

/// Returns whether the fault decides what becomes of the response to the request that it names.
bool takes_response(const FaultSpec& fault) {
  const bool is_once = fault.kind == FaultKind::lost_response ||
                       fault.kind == FaultKind::late_response ||
                       fault.kind == FaultKind::error_response;
  return is_once && !fault.request.empty() && fault.form.empty() && fault.delay->low == Duration{};
}

void lengthen(sim::Delay& delay, Duration by) {
  delay.min += by;
  if (delay.max != Duration::max()) delay.max += by;
}

void add_to_disk(sim::DiskOptions& disk, const FaultSpec& fault, std::uint64_t full_at) {
  const Ratio share = fault.share.value_or(Ratio{1, 1});
  switch (fault.kind) {
    case FaultKind::sync_error: disk.sync_error = disk.sync_dir_error = share; return;
    case FaultKind::write_error: disk.write_error = share; return;
    case FaultKind::read_error: disk.read_error = share; return;
    case FaultKind::metadata_error: disk.metadata_error = share; return;
    case FaultKind::latent_sector_error: disk.latent_error = share; return;
    case FaultKind::misdirected_write: disk.misdirected_write = share; return;
    case FaultKind::lost_write: disk.lost_write = share; return;
    case FaultKind::lying_flush: disk.lying_sync = share; return;
    case FaultKind::disk_full: disk.capacity_bytes = std::max<std::uint64_t>(full_at, 1); return;
    case FaultKind::slow_disk:
      lengthen(disk.read_time, fault.latency->low);
      lengthen(disk.write_time, fault.latency->low);
      lengthen(disk.sync_time, fault.latency->low);
      lengthen(disk.metadata_time, fault.latency->low);
      return;
    default: return;
  }
}

void add_to_link(sim::LinkOptions& link, const FaultSpec& fault) {
  const Ratio share = fault.share.value_or(Ratio{1, 1});
  switch (fault.kind) {
    case FaultKind::packet_loss: link.stall = share; return;
    case FaultKind::short_reads: link.short_read = link.short_write = share; return;
    case FaultKind::slow_reader: link.small_window = share; return;
    case FaultKind::refuse: link.refuse = share; return;
    case FaultKind::slow_network: lengthen(link.latency, fault.latency->low); return;
    default: return;
  }
}

}  // namespace

Nemesis::Nemesis(sim::World& world, const Scenario& scenario, std::uint64_t seed,
                 const Topology& topology, const std::map<std::string, sim::NodeId>& nodes,
                 Deployment& deployment, const ThreadFaults& thread_faults,
                 const OnInjection& on_injection)
    : world_(world),
      scenario_(scenario),
      seed_(seed),
      topology_(topology),
      nodes_(nodes),
      deployment_(deployment),
      thread_faults_(thread_faults),
      on_injection_(on_injection),
      fault_free_disk_(world.options().disk),
      fault_free_link_(world.options().link),
      active_(scenario.faults.size()) {}

void Nemesis::schedule(Time start, std::int64_t turn) {
  for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
    if (scenario_.faults[i].turn == turn)
      world_.schedule(start + scenario_.faults[i].at.low, [this, i] { begin(i); });
  }
}

bool Nemesis::has_ended(std::int64_t turn) const {
  for (std::size_t i = 0; i < active_.size(); ++i) {
    const FaultSpec& fault = scenario_.faults[i];
    const Active& active = active_[i];
    if (fault.turn != turn) continue;
    if (!active.has_begun && (!active.was_due || active.hold)) return false;
    const Duration down = fault.restart_after ? fault.restart_after->low : Duration{};
    if (std::ranges::count(in_force_, i) > 0 ||
        (active.has_begun && world_.now() < after(active.began_at, down)))
      return false;
  }
  return true;
}

void Nemesis::end_turn(std::int64_t turn) {
  first_open_turn_ = turn + 1;
  end_faults();
}

void Nemesis::begin(std::size_t index) {
  const FaultSpec& fault = scenario_.faults[index];
  if (!may_begin(fault)) return;
  if (!fault.when.empty()) return waiting_.push_back(index);
  if (!waits_for_target(topology_, fault)) return inject_on_targets(index);
  const std::vector<std::string> names = targets_of(fault);
  if (names.empty()) {
    world_.schedule(after(world_.now(), wait_interval), [this, index] { begin(index); });
  } else {
    world_.schedule(after(world_.now(), fault.delay->low),
                    [this, index, names] { inject_on(index, names); });
  }
}

void Nemesis::reached(const Probe& probe, const std::string& node, std::int32_t subject_id) {
  const auto is_due = [&](std::size_t index) {
    return active_[index].probes_reached == scenario_.faults[index].occurrence;
  };
  const auto counts = [&](const FaultSpec& fault) {
    return fault.when == probe.name && (fault.request.empty() || holds_message(fault.kind) ||
                                        fault.request == deployment_.request_at(probe));
  };
  bool is_response_taken = false;
  for (const std::size_t index : waiting_) {
    if (counts(scenario_.faults[index])) ++active_[index].probes_reached;
    if (!is_due(index)) continue;
    // A second such fault would be recorded now, but hit the next request. So it waits for that.
    if (takes_response(scenario_.faults[index]) && std::exchange(is_response_taken, true)) {
      --active_[index].probes_reached;
      continue;
    }
    world_.schedule(after(world_.now(), scenario_.faults[index].delay->low), [this, index, node,
                                                                              subject_id] {
      const FaultSpec& fault = scenario_.faults[index];
      if (fault.node != actor && fault.node != subject) return inject_on_targets(index);
      const std::string name = fault.node == actor ? node : deployment_.server_with_id(subject_id);
      if (!name.empty()) inject_on(index, {name});
    });
  }
  std::erase_if(waiting_, is_due);

  for (const std::size_t index : in_force_) {
    if (scenario_.faults[index].release_when == probe.name)
      world_.schedule(world_.now(), [this, index] { end(index); });
  }
}

/// Returns whether `word` stands for one node of a set, which sampling has left to the nemesis.
bool Nemesis::is_unpicked(const std::string& word) const {
  const NodeSet* set = find_set(topology_, word);
  return set != nullptr && !set->means_all;
}

/// Picks as sampling would have, but prefers the nodes that run. Requires: there is a node.
const std::string& Nemesis::pick(const FaultSpec& fault, std::string_view end,
                                 const NodeNames& nodes) const {
  NodeNames running = nodes;
  std::erase_if(running,
                [this](const std::string& name) { return !world_.is_running(id_of(name)); });
  const RandomStream random = fault_source(seed_, fault.id).stream(end);
  return *std::ranges::find(nodes, pick_name(random, running.empty() ? nodes : running));
}

void Nemesis::inject_on_targets(std::size_t index) {
  const FaultSpec& fault = scenario_.faults[index];
  if (!has_target(fault.kind, fault) || (!fault.node.empty() && !is_unpicked(fault.node)))
    return inject_on(index, targets_of(fault));

  NodeNames left = fault.node.empty() ? topology_.usual_victims : nodes_called(fault.node);
  std::erase(left, fault.peer);
  if (find_role(topology_, fault.peer) != nullptr) {
    if (const NodeNames peers = nodes_called(fault.peer); peers.size() == 1)
      std::erase(left, peers.front());
  }
  while (!left.empty() && !ceased_ && !active_[index].has_begun && !active_[index].hold) {
    const std::string name = pick(fault, "node", left);
    std::erase(left, name);
    inject_on(index, {name});
  }
}

void Nemesis::resolve_peers(std::size_t index, const NodeNames& targets) {
  const FaultSpec& fault = scenario_.faults[index];
  std::optional<NodeNames>& peers = active_[index].peers;
  const bool is_one = is_unpicked(fault.peer) && !means_all_peers(topology_, fault);
  if (!is_one && find_role(topology_, fault.peer) == nullptr) return;

  peers = nodes_called(fault.peer);
  if (!is_one) return;
  for (const std::string& target : targets) std::erase(*peers, target);
  if (!peers->empty()) peers = NodeNames{pick(fault, "peer", *peers)};
}

std::optional<std::string> Nemesis::why_missed(const std::string& id) const {
  const auto fault = std::ranges::find(scenario_.faults, id, &FaultSpec::id);
  if (fault == scenario_.faults.end()) return "the cluster of the seed does not have its nodes";
  const Active& active = active_[static_cast<std::size_t>(fault - scenario_.faults.begin())];
  if (active.has_begun) return std::nullopt;
  if (active.hold) return "no such request was sent";
  if (active.was_due)
    return fault->kind == FaultKind::late_thread ? "it found no running node with such a thread"
                                                 : "it found no running node, link or file to hit";
  if (!waits_for_target(topology_, *fault)) return "";
  return "it was still waiting for '" + (fault->when.empty() ? fault->node : fault->when) + "'";
}

void Nemesis::inject_on(std::size_t index, const std::vector<std::string>& names) {
  const FaultSpec& fault = scenario_.faults[index];
  if (!may_begin(fault)) return;
  Active& active = active_[index];
  active.was_due = true;
  if (!active.hold && info_of(fault.kind).takes_peer) resolve_peers(index, names);
  if (holds_message(fault.kind) && !active.hold) return await_request(index, names);

  for (const std::string& name : names) {
    if (!inject_on(fault, name, active)) continue;
    active.nodes.push_back(name);
    active.has_met_process |= world_.is_running(id_of(name));
    if (!on_injection_) continue;
    // A report names the nodes that had the peer's role, and the threads that were drawn.
    FaultSpec resolved = fault;
    if (active.peers) resolved.peer = listed(*active.peers);
    resolved.thread = active.threads;
    on_injection_(active.peers || !active.threads.empty() ? resolved : fault, name);
  }
  if (active.nodes.empty()) return;

  active.has_begun = true;
  active.began_at = world_.now();
  ++begun_[fault.kind];
  if (is_unlisted(fault.kind)) {
    const Duration lasts = fault.lasts ? fault.lasts->low : Duration{};
    for (const std::string& name : active.nodes) {
      unlisted_.push_back({fault.kind, name, world_.now(), after(world_.now(), lasts)});
    }
  }

  if (!fault.lasts) {
    active.missed_at_end = missing_effect(index);
    return;
  }
  in_force_.push_back(index);
  apply_states(fault.kind);
  world_.schedule(after(world_.now(), fault.lasts->low), [this, index] { end(index); });
}

// Defers the fault until a matching request is sent. The fault's duration counts from that moment.
void Nemesis::await_request(std::size_t index, const std::vector<std::string>& names) {
  const FaultSpec& fault = scenario_.faults[index];
  const auto is_chosen = [this, &fault](Bytes head) {
    const std::string_view name = scenario_.system->targeting().request_in(head);
    return may_begin(fault) && !name.empty() && (fault.request.empty() || name == fault.request);
  };
  const auto on_chosen = [this, index](sim::NodeId sender) {
    world_.schedule(world_.now(),
                    [this, index, sender] { inject_on(index, {world_.name_of(sender)}); });
  };

  sim::HoldRule rule{{},
                     peers_of(fault, active_[index], ""),
                     is_chosen,
                     fault.kind == FaultKind::hold_response,
                     on_chosen};
  for (const std::string& name : names) rule.senders.push_back(id_of(name));
  active_[index].hold = world_.hold_next(std::move(rule));
}

std::vector<std::string> Nemesis::targets_of(const FaultSpec& fault) const {
  // A fault without a target node is injected once, for all nodes.
  if (!has_target(fault.kind, fault)) return {topology_.servers.front()};
  return nodes_called(fault.node);
}

NodeNames Nemesis::nodes_called(const std::string& word) const {
  if (const NodeSet* set = find_set(topology_, word)) return set->nodes;
  if (role_in(word).starts_with(actor_of)) {
    const auto last = actors_.find(role_in(word));
    return last == actors_.end() ? NodeNames() : NodeNames{last->second};
  }
  return find_role(topology_, word) != nullptr ? deployment_.resolve(role_in(word))
                                               : NodeNames{word};
}

void Nemesis::end(std::size_t index) {
  if (std::erase(in_force_, index) == 0) return;
  active_[index].missed_at_end = missing_effect(index);
  const FaultSpec& fault = scenario_.faults[index];
  if (has_episodes(scenario_)) {
    for (Interval& one : unlisted_) {
      if (one.kind == fault.kind && one.begin == active_[index].began_at)
        one.end = std::min(one.end, world_.now());
    }
  }
  for (const sim::NetworkPartition partition : active_[index].partitions) world_.heal(partition);
  active_[index].partitions.clear();
  for (const auto& [name, backup] : std::exchange(active_[index].backups, {}))
    replace_directory(fault, name, backup);

  if (active_[index].hold) world_.release(*active_[index].hold);
  if (fault.kind == FaultKind::late_thread) {
    for (const std::string& name : active_[index].nodes) thread_faults_.at(name).end(fault);
  }
  if (fault.kind == FaultKind::clog) {
    for (const std::string& name : active_[index].nodes) {
      for (const sim::NodeId peer : peers_of(fault, active_[index], name)) {
        world_.unclog(id_of(name), peer);
        world_.unclog(peer, id_of(name));
      }
    }
  }
  apply_states(fault.kind);
}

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
      active.threads = thread_faults_.at(name).begin(fault);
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

void Nemesis::apply_states(FaultKind kind) {
  if (is_network(kind)) return apply_links();
  for (const auto& [name, id] : nodes_) {
    apply_disk(id, name);
    apply_process(id, name);
  }
}

void Nemesis::apply_disk(sim::NodeId node, const std::string& name) {
  sim::DiskOptions disk = fault_free_disk_;
  disk.has_journal = world_.disk(node).has_journal;
  disk.write_back_after = world_.disk(node).write_back_after;
  const auto names_fail = [](const sim::DiskOptions& options) {
    return options.metadata_error.numerator != 0 || options.sync_dir_error.numerator != 0;
  };
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    if (!affected(active, name)) return;
    const auto full_at = active.full_at.find(name);
    add_to_disk(disk, fault, full_at == active.full_at.end() ? 0 : full_at->second);
  });

  // A failed directory operation leaves the disk read-only. The disk becomes writable when the
  // fault ends, as if the file system were remounted.
  if (names_fail(world_.disk(node)) && !names_fail(disk) &&
      !any_in_force(FaultKind::read_only, name)) {
    world_.set_read_only(node, false);
  }
  world_.disk(node) = disk;
}

void Nemesis::apply_process(sim::NodeId node, const std::string& name) {
  Applied wanted;
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    if (!affected(active, name)) return;
    if (fault.kind == FaultKind::slow_node)
      wanted.factor = std::max(wanted.factor, fault.factor->low);
    if (fault.kind == FaultKind::clock_drift) wanted.ppm = fault.ppm->low;
  });
  wanted.paused = any_in_force(FaultKind::pause, name);
  wanted.frozen = any_in_force(FaultKind::clock_freeze, name);
  wanted.read_only = any_in_force(FaultKind::read_only, name);

  Applied& is = applied_[name];
  if (wanted.paused != is.paused) {
    wanted.paused ? world_.pause(node) : world_.resume(node);
    deployment_.on_pause(name, wanted.paused);
  }
  if (wanted.frozen != is.frozen)
    wanted.frozen ? world_.freeze_clock(node) : world_.unfreeze_clock(node);
  if (wanted.read_only != is.read_only) world_.set_read_only(node, wanted.read_only);
  if (wanted.factor != is.factor) world_.slow(node, static_cast<std::uint32_t>(wanted.factor));
  if (wanted.ppm != is.ppm) world_.set_clock_drift(node, static_cast<std::int32_t>(wanted.ppm));
  is = wanted;
}

void Nemesis::apply_links() {
  for (const auto& [from, from_id] : nodes_) {
    for (const auto& [to, to_id] : nodes_) {
      if (from == to) continue;
      sim::LinkOptions link = fault_free_link_;
      for_each_in_force([&](const FaultSpec& fault, const Active& active) {
        if (concerns(fault, active, from, to)) add_to_link(link, fault);
      });
      world_.link(from_id, to_id) = link;
    }
  }
}

bool Nemesis::affected(const Active& active, const std::string& node) {
  return std::find(active.nodes.begin(), active.nodes.end(), node) != active.nodes.end();
}

bool Nemesis::any_in_force(FaultKind kind, const std::string& node) const {
  bool any = false;
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    any = any || (fault.kind == kind && affected(active, node));
  });
  return any;
}

/// Returns whether `node` is at the other end of the links that the fault affects. By default,
/// nodes in the targeted rack or list are not peers of each other.
bool Nemesis::is_peer(const FaultSpec& fault, const Active& active, const std::string& node) const {
  if (active.peers) return std::ranges::count(*active.peers, node) > 0;
  if (fault.peer.empty() || means_all_peers(topology_, fault)) {
    const NodeSet* affected = find_set(topology_, fault.node);
    if (affected != nullptr && affected->is_one_location &&
        std::ranges::count(affected->nodes, node) > 0)
      return false;
  }
  if (fault.peer.empty() || fault.peer == node) return true;
  const NodeSet* set = find_set(topology_, fault.peer);
  return set != nullptr && std::ranges::count(set->nodes, node) > 0;
}

bool Nemesis::concerns(const FaultSpec& fault, const Active& active, const std::string& from,
                       const std::string& to) const {
  if (!is_network(fault.kind)) return false;
  return (affected(active, from) && is_peer(fault, active, to)) ||
         (affected(active, to) && is_peer(fault, active, from));
}

std::vector<sim::NodeId> Nemesis::peers_of(const FaultSpec& fault, const Active& active,
                                           const std::string& name) const {
  std::vector<sim::NodeId> peers;
  for (const auto& [other, id] : nodes_) {
    if (other != name && is_peer(fault, active, other)) peers.push_back(id);
  }
  return peers;
}

std::vector<Nemesis::InForce> Nemesis::in_force() const {
  std::vector<InForce> faults;
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    for (const std::string& node : active.nodes)
      faults.push_back({fault.kind,
                        has_target(fault.kind, fault) ? node : groups_text(fault.groups),
                        fault.peer});
  });
  return faults;
}

void Nemesis::heal() {
  cease();
  end_faults();
}

void Nemesis::end_faults() {
  ++healings_;
  waiting_.clear();
  while (!in_force_.empty()) {
    const std::size_t index = in_force_.back();
    if (scenario_.faults[index].kind == FaultKind::disk_stall) {
      for (const std::string& name : active_[index].nodes) world_.end_disk_stall(id_of(name));
    }
    end(index);
  }
  world_.heal_all();
  for (const auto& [name, id] : nodes_) world_.restart(id, Duration{});
}

}  // namespace faultline::harness
