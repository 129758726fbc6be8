// The nemesis: does to a simulated world what the faults of a scenario say, and takes it back.
//
// Faults overlap. What lasts is therefore not switched on and off, but worked out afresh, from the calm state and all faults in
// force, whenever one begins or ends: two slow disks on top of each other end in a slow disk when the first is over.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/probe.h"
#include "harness/system.h"
#include "sim/world.h"

namespace faultline::harness {

class Nemesis {
 public:
  using OnStrike = std::function<void(const FaultSpec& fault, const std::string& node)>;

  /// `nodes`: all of the topology, by name. `on_strike` may be null. Requires: `scenario` was drawn; all arguments outlive this.
  Nemesis(sim::World& world, const Scenario& scenario, std::uint64_t seed, const Topology& topology,
          const std::map<std::string, sim::NodeId>& nodes, Deployment& deployment, const OnStrike& on_strike);

  /// Orders all faults, counted from `start`.
  void schedule(Time start);
  /// Lets no further fault begin.
  void cease() { ceased_ = true; }
  /// `node` has reached a probe. Faults that wait for it strike after the node's turn.
  void reached(const Probe& probe, const std::string& node, std::int32_t subject_id);
  /// Ends every fault, starts every node that is down, and lets no further fault begin.
  void heal();

  struct InForce {
    FaultKind kind;
    std::string node;
    std::string peer;
  };
  /// The lasting faults that have begun and not ended, once for each node that they struck.
  std::vector<InForce> in_force() const;
  /// When an operator's fault first changed a server; no_deadline if none has.
  Time operator_erred_at() const { return operator_erred_at_; }
  /// How many faults of each kind began. Those that found nothing to happen to do not count.
  const std::map<FaultKind, std::uint64_t>& begun() const { return begun_; }

  /// When faults of which the simulator keeps no list were in force.
  struct Interval {
    FaultKind kind;
    std::string node;
    Time begin;
    Time end;
  };
  const std::vector<Interval>& unlisted() const { return unlisted_; }

 private:
  /// What was done to a node, to be undone when nothing asks for it any more.
  struct Applied {
    bool paused = false;
    bool frozen = false;
    bool read_only = false;
    std::int64_t factor = 1;
    std::int64_t ppm = 0;
  };
  struct Active {
    std::vector<std::string> nodes;  // that it struck
    std::vector<sim::NetworkPartition> partitions;
    std::optional<sim::Hold> hold;
    std::map<std::string, std::uint64_t> full_at;   // disk_full: bytes in use when it began, by node
    std::map<std::string, sim::DiskImage> backups;  // restore_backup: by node
  };

  void begin(std::size_t index);
  void strike(std::size_t index, const std::vector<std::string>& names);
  void await_request(std::size_t index, const std::vector<std::string>& names);
  void end(std::size_t index);
  std::vector<std::string> targets_of(const FaultSpec& fault) const;
  bool strike(const FaultSpec& fault, const std::string& name, Active& active);
  bool strike_links(const FaultSpec& fault, const std::string& name, Active& active);
  void strike_server(const FaultSpec& fault, const std::string& name);
  // operator_faults.cc
  bool begin_operator_fault(const FaultSpec& fault, const std::string& name, Active& active);
  void replace_directory(const FaultSpec& fault, const std::string& name, const sim::DiskImage& image);
  void stop_for_operator(const FaultSpec& fault, const std::string& name);

  void end_process(const FaultSpec& fault, const std::string& name);
  void split(const FaultSpec& fault, const std::string& name, Active& active);
  void apply_states(FaultKind kind);
  void apply_disk(sim::NodeId node, const std::string& name);
  void apply_process(sim::NodeId node, const std::string& name);
  void apply_links();
  /// Calls use(fault, active) for every fault in force.
  template <class Use>
  void for_each_in_force(Use&& use) const {
    for (const std::size_t index : in_force_) use(scenario_.faults[index], active_[index]);
  }
  static bool struck(const Active& active, const std::string& node);
  bool any_in_force(FaultKind kind, const std::string& node) const;
  bool concerns(const FaultSpec& fault, const Active& active, const std::string& from, const std::string& to) const;
  bool is_peer(const FaultSpec& fault, const std::string& node) const;
  std::vector<sim::NodeId> peers_of(const FaultSpec& fault, const std::string& name) const;
  sim::NodeId id_of(const std::string& name) const { return nodes_.at(name); }

  // Constant after construction.
  sim::World& world_;
  const Scenario& scenario_;
  const std::uint64_t seed_;
  const Topology& topology_;
  const std::map<std::string, sim::NodeId>& nodes_;
  Deployment& deployment_;
  const OnStrike& on_strike_;
  const sim::DiskOptions calm_disk_;
  const sim::LinkOptions calm_link_;
  // Volatile.
  std::vector<Active> active_;         // by index of the fault
  std::vector<std::size_t> in_force_;  // indices, in the order in which they began
  std::vector<std::size_t> waiting_;   // for their probes
  std::map<std::string, Applied> applied_;
  std::map<FaultKind, std::uint64_t> begun_;
  std::vector<Interval> unlisted_;
  Time operator_erred_at_ = no_deadline;
  bool ceased_ = false;
};

}  // namespace faultline::harness
