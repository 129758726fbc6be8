// The nemesis injects the faults of a scenario into a simulated world, and undoes them.
//
// Faults overlap, so lasting effects are not switched on and off. Whenever a fault begins or ends,
// the effects are recomputed from the fault-free state and all active faults. For example, if two
// slow-disk faults overlap, the disk stays slow when the first one ends.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/probe.h"
#include "harness/system.h"
#include "sim/world.h"

namespace faultline::harness {

/// How a node that is a program takes a `late_thread`.
struct ThreadFault {
  /// `on_delay` is called whenever a thread is held back, until end().
  /// Returns: the name of the threads, or an empty string if there are none.
  std::function<std::string(const FaultSpec& fault, std::function<void()> on_delay)> begin;
  std::function<void(const FaultSpec& fault)> end;
};
using ThreadFaults = std::map<std::string, ThreadFault>;  // By node.

class Nemesis {
 public:
  using OnInjection = std::function<void(const FaultSpec& fault, const std::string& node)>;

  /// `nodes` holds all nodes of the topology, by name. `on_injection` may be null. Requires:
  /// `scenario` was sampled; all arguments outlive this object.
  Nemesis(sim::World& world, const Scenario& scenario, std::uint64_t seed, const Topology& topology,
          const std::map<std::string, sim::NodeId>& nodes, Deployment& deployment,
          const ThreadFaults& thread_faults, const OnInjection& on_injection);

  /// Schedules the faults of one turn, with times relative to `start`. Turn 0 is the whole run.
  void schedule(Time start, std::int64_t turn = 0);
  /// Returns whether each fault of the turn has been due and has ended, and its node has restarted.
  bool has_ended(std::int64_t turn) const;
  /// Like end_faults(), and no fault of this turn or an earlier one begins any more.
  void end_turn(std::int64_t turn);
  /// Injects the fault that a step has appended to the scenario, or lets it wait for its probe or
  /// request. Returns: the nodes that it has hit, or nothing if it found none and does not wait.
  /// The caller then removes it again. Requires: no earlier fault has moved in memory.
  std::optional<NodeNames> begin_appended();
  /// Ends one fault, also if it still waits, and starts the nodes that it has left down.
  void withdraw(std::size_t index);
  /// Prevents any further fault from beginning.
  void cease() { ceased_ = true; }
  /// Reports that `node` has reached a probe. Faults that wait for the probe are injected after the
  /// node's turn.
  void reached(const Probe& probe, const std::string& node, std::int32_t subject_id);
  /// Gives `node` the role "actor of PROBE".
  void note_actor(std::string_view probe, const std::string& node) {
    actors_[std::string(actor_of).append(probe)] = node;
  }
  /// Ends every fault, also those that wait for a probe, and starts every node that is down.
  void end_faults();
  /// Like end_faults(), and lets no further fault begin.
  void heal();
  /// Returns the number of calls of end_faults().
  std::uint64_t healings() const { return healings_; }

  struct InForce {
    FaultKind kind;
    std::string node;
    std::string peer;
  };
  /// Returns the lasting faults that have begun and not ended, with one entry for each node that
  /// they hit.
  std::vector<InForce> in_force() const;
  /// Returns the time when an operator fault first changed a server, or no_deadline if none has.
  Time operator_erred_at() const { return operator_erred_at_; }
  /// Returns how many faults of each kind began. Faults that found no target are not counted.
  const std::map<FaultKind, std::uint64_t>& begun() const { return begun_; }

  /// Returns why the fault with this id has not begun, or nothing if it has.
  std::optional<std::string> why_missed(const std::string& id) const;
  /// Returns why the fault with this id has affected nothing, or nothing if it has had an effect.
  /// Requires: it has begun.
  std::optional<std::string> why_idle(const std::string& id) const;
  /// Returns the ids of the faults that have begun and affected something.
  std::vector<std::string> effective_faults() const;

  /// The active period of a fault that the simulator does not record itself.
  struct Interval {
    FaultKind kind;
    std::string node;
    Time begin;
    Time end;
  };
  const std::vector<Interval>& unlisted() const { return unlisted_; }

 private:
  /// The effects applied to a node. Each is undone when no fault requires it any more.
  struct Applied {
    bool paused = false;
    bool frozen = false;
    bool read_only = false;
    std::int64_t factor = 1;
    std::int64_t ppm = 0;
  };
  /// The links from each node of `from` to each node of `to`.
  struct Links {
    std::vector<sim::NodeId> from;
    std::vector<sim::NodeId> to;
    bool has_way_back = true;
  };
  struct Active {
    std::int64_t probes_reached = 0;
    std::vector<std::string> nodes;  // The nodes that the fault hit.
    std::optional<NodeNames> peers;  // It is set if `peer` is a role, or one node of a set.
    bool was_due = false;            // Whether its time and its probe have come.
    bool has_begun = false;
    std::string threads;  // Those that a late_thread has hit last.
    Time began_at{};
    std::vector<Links> blocked;  // The links that the fault has cut.
    bool has_met_process = false;
    bool has_broken_connection = false;
    bool has_delayed_thread = false;
    bool is_withdrawn = false;
    /// The result of missing_effect() at the fault's end. It is empty until then.
    std::optional<std::string_view> missed_at_end;
    std::vector<sim::NetworkPartition> partitions;
    std::optional<sim::Hold> hold;
    /// For disk_full: the bytes in use on each node when the fault began.
    std::map<std::string, std::uint64_t> full_at;
    std::map<std::string, sim::DiskImage> backups;  // The backup of each node, for restore_backup.
  };

  bool may_begin(std::size_t index) const {
    return !ceased_ && scenario_.faults[index].turn >= first_open_turn_ &&
           !active_[index].is_withdrawn;
  }
  void begin(std::size_t index);
  void inject_on(std::size_t index, const std::vector<std::string>& names);
  void await_request(std::size_t index, const std::vector<std::string>& names);
  void end(std::size_t index);
  void end_early(std::size_t index);
  // fault_targets.cc
  void inject_on_targets(std::size_t index);
  void resolve_peers(std::size_t index, const NodeNames& targets);
  bool is_unpicked(const std::string& word) const;
  const std::string& pick(const FaultSpec& fault, std::string_view end,
                          const NodeNames& nodes) const;
  std::vector<std::string> targets_of(const FaultSpec& fault) const;
  NodeNames nodes_called(const std::string& word) const;
  static bool affected(const Active& active, const std::string& node);
  bool is_peer(const FaultSpec& fault, const Active& active, const std::string& node) const;
  std::vector<sim::NodeId> peers_of(const FaultSpec& fault, const Active& active,
                                    const std::string& name) const;
  // fault_injection.cc
  bool inject_on(const FaultSpec& fault, const std::string& name, Active& active);
  bool hit_links(const FaultSpec& fault, const std::string& name, Active& active);
  void hit_server(const FaultSpec& fault, const std::string& name);
  void cut(Links links, Active& active);
  void end_process(const FaultSpec& fault, const std::string& name);
  bool separate(const NodeGroups& stated, Active& active);
  bool split(const FaultSpec& fault, const std::string& name, Active& active);
  // fault_states.cc
  void apply_states(FaultKind kind);
  void apply_disk(sim::NodeId node, const std::string& name);
  void apply_process(sim::NodeId node, const std::string& name);
  void apply_links();
  bool any_in_force(FaultKind kind, const std::string& node) const;
  bool concerns(const FaultSpec& fault, const Active& active, const std::string& from,
                const std::string& to) const;
  // fault_effects.cc
  std::string_view missing_effect(std::size_t index) const;
  bool has_caused(const Active& active,
                  const std::function<bool(const sim::FaultEvent&)>& is_effect) const;
  bool has_met_process(const Active& active) const;
  bool has_blocked_packet(const Active& active) const;
  bool has_used_link(const FaultSpec& fault, const Active& active, Time sim::LinkUse::* use) const;
  // operator_faults.cc
  bool begin_operator_fault(const FaultSpec& fault, const std::string& name, Active& active);
  void replace_directory(const FaultSpec& fault, const std::string& name,
                         const sim::DiskImage& image);
  bool truncate_file(const FaultSpec& fault, const std::string& name);
  void stop_for_operator(const FaultSpec& fault, const std::string& name);

  /// Calls use(fault, active) for every fault in force.
  template <class Use>
  void for_each_in_force(Use&& use) const {
    for (const std::size_t index : in_force_) use(scenario_.faults[index], active_[index]);
  }
  sim::NodeId id_of(const std::string& name) const { return nodes_.at(name); }

  // These members never change.
  sim::World& world_;
  const Scenario& scenario_;
  const std::uint64_t seed_;
  const Topology& topology_;
  const std::map<std::string, sim::NodeId>& nodes_;
  Deployment& deployment_;
  const ThreadFaults& thread_faults_;
  const OnInjection& on_injection_;
  const sim::DiskOptions fault_free_disk_;
  const sim::LinkOptions fault_free_link_;
  // These members change, and exist only in memory.
  std::vector<Active> active_;  // The state of each fault, by fault index.
  /// Indices of the active faults, in the order in which they began.
  std::vector<std::size_t> in_force_;
  std::vector<std::size_t> waiting_;  // Indices of the faults that wait for a probe.
  std::map<std::string, Applied> applied_;
  std::map<std::string, std::string, std::less<>> actors_;  // The nodes, by their roles.
  std::map<FaultKind, std::uint64_t> begun_;
  std::vector<Interval> unlisted_;
  Time operator_erred_at_ = no_deadline;
  std::int64_t first_open_turn_ = 0;
  std::uint64_t healings_ = 0;
  bool ceased_ = false;
};

}  // namespace faultline::harness
