// World simulates many nodes on one thread, in virtual time and from one seed. This is the
// simulator's public interface.
//
//   sim::World world({.seed = 7});
//   const auto server = world.add_node("server", {"server.example"}, [](Env& env) { serve(env); });
//   world.schedule(Time{} + 2s, [&] { world.crash(server); world.restart(server, 500ms); });
//   world.run_for(60s);
//
// A node's code sees nothing but its `Env`. The seed determines everything that happens, so two
// worlds with equal options and calls have the same hash(). Faults can be injected at any time,
// even from a node's own code. If such a fault would end that node's process, the fault is deferred
// until the process's fibers have run. Guide: docs/concepts/simulator.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/env.h"
#include "sim/disk/choices.h"
#include "sim/disk/disk_image.h"
#include "sim/disk/erasure.h"
#include "sim/disk/file_state.h"
#include "sim/faults.h"
#include "sim/network/hold.h"
#include "sim/network/tap.h"
#include "sim/options.h"
#include "sim/trace_log.h"

namespace faultline::sim {

using Program = std::function<void(Env& env)>;
using DamageFilter = std::function<bool(NodeId node, std::string_view path, FaultKind kind)>;
using NetworkPartition = Strong<struct NetworkPartitionTag, std::size_t>;

enum class Direction : std::uint8_t {
  both,
  one_way,  // Only traffic from the first side to the second side is lost.
};

struct NodeOptions {
  DiskOptions disk{};
  ClockOptions clock{};
  bool start = true;  // If this is false, the node starts at the first restart().
};

class World {
 public:
  explicit World(const Options& options);
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // --- nodes ---
  /// Adds a machine with the host names `hosts`. The machine runs `program` as the first fiber of
  /// every start. When the program returns, its other fibers are cancelled, and the process is over
  /// when they have ended. Names of nodes and hosts are unique. The node's name, not its id,
  /// selects its random streams.
  NodeId add_node(std::string name, std::vector<std::string> hosts, Program program);
  NodeId add_node(std::string name, std::vector<std::string> hosts, Program program,
                  const NodeOptions& options);
  std::size_t node_count() const;
  const std::string& name_of(NodeId node) const;
  /// Returns no_node if no node has that name.
  NodeId node_named(std::string_view name) const;
  bool is_running(NodeId node) const;
  /// Returns the node that is running now, or `no_node` between turns.
  NodeId current_node() const;
  /// Returns the node's view of the world, for tests and probes. Requires: the node has been
  /// started.
  Env& env(NodeId node);
  /// Returns the files that Secrets::read_file finds on the node, by path. The caller may change
  /// them at any time. They survive crashes and wipe().
  std::map<std::string, std::string>& secret_files(NodeId node);

  // --- time ---
  Time now() const;
  /// Runs everything that happens up to and including `end`. An exception that escapes a node's
  /// code is rethrown here.
  void run_until(Time end);
  void run_for(Duration duration) { run_until(after(now(), duration)); }
  /// Like run_until(), but stops after the first event that makes `goes_on` false.
  void run_while(const std::function<bool()>& goes_on, Time end);
  /// Runs until there are no more events, or until `end`. Returns: whether the world is idle.
  bool run_until_idle(Time end);
  /// Calls `callback` outside any fiber at time `at`. A time in the past counts as now.
  void schedule(Time at, std::function<void()> callback);
  /// Lets something outside the world decide when its time passes, which ends its determinism.
  /// Before time moves on to `due`, the world calls `pace`. That may wake fibers, and returns how
  /// far time may move now, at most `due`. A null function restores virtual time.
  void set_pace(std::function<Time(Time due)> pace);

  // --- processes and machines ---
  /// Power loss: the process is gone, its peers get no message, and the disk keeps all durable data
  /// and some of the rest.
  void crash(NodeId node);
  /// Ends the process only: machine, kernel and page cache go on.
  void kill(NodeId node);
  /// Starts the process again after `delay`, and restores power if needed. Has no effect if the
  /// process is running at that time, or has been started since this call.
  void restart(NodeId node, Duration delay);
  /// Stops the process without ending it, as SIGSTOP does; its kernel goes on.
  void pause(NodeId node);
  void resume(NodeId node);
  /// Makes the node's processor and disk `factor` times as slow; 1 is normal.
  void slow(NodeId node, std::uint32_t factor);
  /// From now on, Buggify::fires_as_fault() returns false.
  void end_buggify_faults();
  /// Replaces the node's disk with an empty one. Requires: the node is not running.
  void wipe(NodeId node);
  /// Returns a copy of the node's files, including data that is not synced.
  DiskImage back_up(NodeId node) const;
  /// Replaces the node's disk with one that holds these files. Requires: the node is not running.
  void restore(NodeId node, const DiskImage& image);
  /// Replaces the node's host names, as a DNS change would. Established connections stay open.
  void rename_hosts(NodeId node, std::vector<std::string> hosts);

  // --- DNS ---
  /// Makes `name` resolve to `address`, which is one of a node's `hosts`. Only the names that have
  /// a record are looked up; the `hosts` of nodes act as numeric addresses. With an empty address,
  /// the name no longer resolves.
  void set_dns_record(const std::string& name, const std::string& address);
  /// Applies to the lookups that the node begins from now on.
  void set_dns(NodeId node, const DnsOptions& options);

  // --- network ---
  /// Returns the options of one direction. Changes apply from now on, but window sizes apply only
  /// to new connections.
  LinkOptions& link(NodeId from, NodeId to);
  NetworkPartition partition(const std::vector<NodeId>& first, const std::vector<NodeId>& second,
                             Direction direction = Direction::both);
  /// Separates two sides, which can both still reach a bridge node. This is an alias for
  /// partition(left, right).
  NetworkPartition partition_but_for_bridge(const std::vector<NodeId>& left,
                                            const std::vector<NodeId>& right) {
    return partition(left, right);
  }
  void heal(NetworkPartition partition);
  /// Ends all partitions, clogs and holds.
  void heal_all();
  /// Nothing passes from one node to the other until unclog().
  void clog(NodeId from, NodeId to);
  void unclog(NodeId from, NodeId to);
  /// Clogs all traffic of the nodes, one after the other in random order within `over`, and then
  /// releases them in another order.
  void swizzle(const std::vector<NodeId>& nodes, Duration over);
  /// Holds back the next request that matches `rule`, or its response, until release().
  Hold hold_next(HoldRule rule);
  void release(Hold hold);
  /// Breaks all connections between two nodes. Returns: whether one of them was open.
  bool reset_connections(NodeId a, NodeId b);
  /// The network forgets all connections between two nodes: both ends stay open and nothing passes.
  void forget_connections(NodeId a, NodeId b);

  // --- disks ---
  /// Changes apply from now on.
  DiskOptions& disk(NodeId node);
  void fail_next_sync(NodeId node, std::string path);
  /// The next sync of the directory `path` ("" is the root) fails; the disk is read-only from then
  /// on.
  void fail_next_sync_dir(NodeId node, std::string path);
  void fail_next_write(NodeId node, std::string path);
  void stall_disk(NodeId node, Duration duration);
  /// Ends the stalls of the disk early.
  void end_disk_stall(NodeId node);
  /// Passing `false` also repairs the disk after a failed directory operation.
  void set_read_only(NodeId node, bool read_only);
  /// Flips a stored bit in a file whose path contains `path`. Returns: whether there was a bit to
  /// flip.
  bool rot(NodeId node, std::string_view path);
  std::uint64_t disk_used_bytes(NodeId node) const;
  /// Returns a file as the node would read it now, or nothing if `path` is not a file. The bytes
  /// are valid until the world runs again. This call and the next one are no events of the run.
  std::optional<Slice> peek(NodeId node, std::string_view path, std::uint64_t from = 0) const;
  /// Like peek(), after a power loss that undoes every change which is not durable.
  std::optional<Slice> peek_durable(NodeId node, std::string_view path) const;
  /// Returns nothing unless `path` is a file.
  std::optional<FileState> file_state(NodeId node, std::string_view path) const;
  /// Returns the names that have left the directory `path`, and that a power loss can bring back.
  std::vector<std::string> unsynced_removals(NodeId node, std::string_view path) const;
  /// A disk has one such listener, which may call only schedule() and the const functions of the
  /// world.
  void on_disk_step(NodeId node, DiskStepListener listener);
  /// Returns the entries of a directory ("" is the root), or none if `path` is not a directory.
  std::vector<DirectoryEntry> peek_directory(NodeId node, std::string_view path) const;
  /// `listener` gets each request of the node that can destroy bytes, when the request is made. It
  /// must not change the world.
  void on_erasure(NodeId node, ErasureListener listener);
  /// The filter is asked before a disk silently destroys data.
  void set_damage_filter(DamageFilter filter);
  /// As crash(), but what survives is decided by `choices`.
  void crash(NodeId node, Choices& choices);

  // --- clocks ---
  void step_wall_clock(NodeId node, Duration step);
  /// Sets the wall clocks of all nodes forward together, which is no fault.
  void advance_wall_clocks(Duration step);
  void set_clock_drift(NodeId node, std::int32_t ppm);
  void freeze_clock(NodeId node);
  void unfreeze_clock(NodeId node);

  // --- what happened ---
  /// From now on `listener` gets every TraceEvent, after the listeners added earlier. It must not
  /// call the world, except for name_of().
  void on_event(std::function<void(const TraceEvent&)> listener);
  /// Passes every event of `points` to `listener`, regardless of its level. A nullptr entry selects
  /// all points. The listener must not change the world, except with schedule().
  void on_points(const std::vector<const TracePoint*>& points,
                 const std::function<void(const TraceEvent&)>& listener);
  /// Changes apply from now on.
  Tap& tap();
  const Options& options() const;
  /// Returns the family of random streams with this name. Code that injects faults uses its own
  /// family, so that it does not change the random numbers of other code.
  RandomSource random(std::string_view name) const;
  /// Returns the random source from which all other sources are derived.
  RandomSource root_random() const;
  /// From now on every stream of this world gives different numbers, which depend on `seed` and on
  /// all earlier calls. Values that were already sampled stay: a message in flight arrives as
  /// scheduled.
  void reseed(std::uint64_t seed);
  const FaultLog& faults() const;
  LinkUse use_of(NodeId from, NodeId to) const;
  /// Returns whether packets wait for this link to open, or for their receiver's power.
  bool holds_back(NodeId from, NodeId to) const;
  /// Returns when an operation of the node's disk last began or was due, or Time::min().
  Time last_disk_operation(NodeId node) const;
  std::uint64_t hash() const;
  std::uint64_t event_count() const;
  /// Times in the texts of events count from `begin`, and not from the start of the run.
  void count_times_from(Time begin);
  /// Returns the newest events as text, oldest first.
  std::vector<std::string> last_events(std::size_t limit) const;
  /// Moves the traced events out, for first_divergence(). Complete only with TraceKeep::all.
  RunLog take_log();
  std::size_t open_connections() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace faultline::sim
