#include "harness/faults/nemesis.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

// The polling interval of a fault that waits for its target.
constexpr Duration wait_interval = 200us;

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
      active_(scenario.faults.size()) {
  active_.reserve(scenario.faults.capacity());  // Callbacks refer to its items.
}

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

std::optional<NodeNames> Nemesis::begin_appended() {
  const std::size_t index = active_.size();
  ENSURE(index + 1 == scenario_.faults.size() && index < active_.capacity());
  const Active& active = active_.emplace_back();
  if (!scenario_.faults[index].when.empty()) {
    waiting_.push_back(index);
    return NodeNames();
  }
  inject_on_targets(index);
  if (active.has_begun || active.hold) return active.nodes;
  active_.pop_back();
  return std::nullopt;
}

void Nemesis::withdraw(std::size_t index) {
  const FaultSpec& fault = scenario_.faults[index];
  Active& active = active_[index];
  if (std::exchange(active.is_withdrawn, true)) return;
  std::erase(waiting_, index);
  const NodeNames hit = active.nodes;
  end_early(index);
  if (!fault.restart_after) return;
  for (const std::string& name : hit) {
    // A server that is still shutting down learns of the healing from this count (restart_plan.h).
    if (fault.kind == FaultKind::stop && world_.is_running(id_of(name))) ++healings_;
    world_.restart(id_of(name), Duration{});
  }
}

void Nemesis::begin(std::size_t index) {
  const FaultSpec& fault = scenario_.faults[index];
  if (!may_begin(index)) return;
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
  if (!may_begin(index)) return;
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
  const auto is_chosen = [this, index, &fault](Bytes head) {
    const std::string_view name = scenario_.system->targeting().request_in(head);
    return may_begin(index) && !name.empty() && (fault.request.empty() || name == fault.request);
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

void Nemesis::end(std::size_t index) {
  if (std::erase(in_force_, index) == 0) return;
  active_[index].missed_at_end = missing_effect(index);
  const FaultSpec& fault = scenario_.faults[index];
  if (has_episodes(scenario_) || !scenario_.steps.empty()) {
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

void Nemesis::end_early(std::size_t index) {
  if (scenario_.faults[index].kind == FaultKind::disk_stall &&
      std::ranges::contains(in_force_, index)) {
    for (const std::string& name : active_[index].nodes) world_.end_disk_stall(id_of(name));
  }
  end(index);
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
  while (!in_force_.empty()) end_early(in_force_.back());
  world_.heal_all();
  for (const auto& [name, id] : nodes_) world_.restart(id, Duration{});
}

}  // namespace faultline::harness
