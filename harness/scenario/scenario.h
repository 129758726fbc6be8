// A scenario is plain data that says which system is tested, what is done to the system, and what
// must hold.
//
// A run is a pure function of a scenario and a seed. What may differ from seed to seed is written
// as a Range, a list of choices, or a family of sampled faults. sampling.h turns these into the
// explicit faults and values of one seed, which again form a scenario.
// docs/guides/testing/scenarios.md is the reference. scenario.cc defines the keys under which the
// members are read and written.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "base/time.h"
#include "harness/faults/fault_kind.h"
#include "harness/scenario/fields.h"
#include "harness/scenario/property.h"
#include "harness/scenario/step.h"

namespace faultline::harness {

class System;

/// The links between nodes when no fault is in force.
struct NetworkModel {
  Range<Duration> latency{100us, 500us};

  bool operator==(const NetworkModel&) const = default;
};

/// The disks of the servers when no fault is in force.
struct DiskModel {
  Range<Duration> write_latency{20us, 100us};
  Range<Duration> sync_latency{200us, 2ms};
  std::int64_t capacity_bytes = 0;  // The value 0 means unlimited capacity.
  /// The kernel writes a file to the disk once it has been dirty for this long.
  Duration write_back_after = 30s;

  bool operator==(const DiskModel&) const = default;
};

/// The sides of a network partition. Nodes in different groups cannot reach each other, and a node
/// in no group reaches all.
struct NodeGroups {
  struct Group {
    std::string name;     // May be empty.
    std::string members;  // Names, sets and roles, separated by commas. A set means all its nodes.

    bool operator==(const Group&) const = default;
  };

  /// A node that several groups name belongs to the first.
  std::vector<Group> groups;

  bool empty() const { return groups.empty(); }
  bool operator==(const NodeGroups&) const = default;
};
void read_value(const Source& source, NodeGroups& value);
Node node_of(const NodeGroups& value);

/// The fault parameters that the scenario states. The defaults for the rest are in fault_infos().
struct FaultParameters {
  /// The target: a name, a list, a set or a role (faults/topology.h). If empty, one of the
  /// topology's `usual_victims` is chosen.
  std::string node;
  /// The other end of a link, as a name or a set of nodes. An empty string means all other nodes.
  std::string peer;
  NodeGroups groups;  // A partition has either these, or `node` and `peer`.
  std::string when;   // If set, the fault waits until a node reaches the probe with this name.
  /// How long the fault is delayed after its probe is reached or a node takes its target role.
  std::optional<Range<Duration>> delay;
  std::optional<Range<Duration>> lasts;
  std::optional<Range<Duration>> restart_after;
  std::optional<Range<Duration>> latency;
  std::optional<Range<Duration>> by;
  std::optional<Range<std::int64_t>> count;
  std::optional<Range<std::int64_t>> ppm;
  std::optional<Range<std::int64_t>> factor;
  std::optional<Ratio> share;
  std::string path;  // An empty path matches any file.
  /// The request that is held back, or whose response is held back. For other kinds, only this
  /// request counts at the probe of `when` (Deployment::request_at()). Empty means any request.
  std::string request;
  std::string release_when;  // The hold ends early when a node reaches this probe.
  /// The code for an error_response, such as "NOT_COORDINATOR". Empty means the usual code for the
  /// request.
  std::string error;
  /// The topic that a `no_leader` fault or a change of the input affects. If empty, it is the topic
  /// that the program used last, or that of the next input.
  std::string topic;
  std::string thread;  // The name of the threads of a `late_thread`. If empty, the run draws them.
  std::string action;  // The one of the program's `actions` that a `command` runs.
  std::string form;  // How a `bad_record` is damaged, such as "tombstone". Empty means "malformed".

  bool operator==(const FaultParameters&) const;
};

/// Returns whether the fault hits the nodes that its `node` selects.
inline bool has_target(FaultKind kind, const FaultParameters& fault) {
  return info_of(kind).takes_node && fault.groups.empty();
}

inline constexpr std::int64_t turns_max = 1000;

/// A fault at a stated time. Times count from the start of the workload.
struct FaultSpec : FaultParameters {
  FaultKind kind = FaultKind::power_loss;
  Range<Duration> at;
  /// Names the fault's random streams, so that they stay the same when other faults are removed.
  /// Defaults to the kind and the time.
  std::string id;
  /// If positive, `at` counts from the beginning of this episode, or of this turn of a batch
  /// (Run::begin_turn()).
  std::int64_t turn = 0;
  /// The fault begins when its probe is reached for this time, counted from `at`.
  std::int64_t occurrence = 1;

  bool operator==(const FaultSpec&) const = default;
};

/// Declares the keys of a fault that is a step: those of a [[fault]], without its kind and time.
void describe_as_step(Fields& fields, FaultSpec& fault);

/// The `for` or `restart_after` of a step that states none. No run is as long.
inline constexpr Duration until_healed = 365 * 24h;

/// A series of faults of one kind. Their intervals are exponentially distributed with the mean
/// `every`.
struct FaultFamily : FaultParameters {
  std::optional<FaultKind> kind;  // Defaults to the kind that the family is named after.
  Duration every = 5s;

  bool operator==(const FaultFamily&) const = default;
};

/// Returns the kind of fault that the family states. If the family states no kind, its name is read
/// as a kind.
std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family);

struct Chaos {
  Duration from{};  // The earliest time at which a fault may begin.
  /// The latest time at which a fault may begin. Defaults to the end of the workload.
  std::optional<Duration> until{};
  /// A factor for the fault rate of every family. For example, 1/2 gives half as many faults.
  Ratio intensity{1, 1};
  Named<FaultFamily> families{};

  bool operator==(const Chaos&) const;
};

/// Divides the workload into episodes, for servers whose start is expensive. Each has one or two
/// faults of the families of [chaos], and ends with their healing and a check. The workload ends
/// with the first episode that fails its check. docs/guides/testing/hunting.md is the guide.
struct Episodes {
  /// The longest time from the start of an episode to its healing, or 0 for no episodes.
  Duration length{};
  Duration from{};  // No episode begins before this time of the workload.
  /// An episode draws one of these probes, or `any_moment`. Those of its faults that state no
  /// `when` wait for it, and those that state no `node` either hit the node that reaches it.
  std::vector<std::string> when{};
  /// The share of the episodes that restart a server. A hunt measures what it can afford, and
  /// otherwise it is a fifth.
  std::optional<Ratio> restarts{};

  bool operator==(const Episodes&) const = default;
};
inline constexpr std::string_view any_moment = "any moment";

/// A branch reseeds the run's random streams at time `at`. This changes the later latencies, client
/// pauses and losses at a power failure, but not the times of faults. Before `at`, the run is
/// unchanged.
struct Branch {
  Duration at{};
  std::int64_t seed = 1;
  /// If true, no fault begins from `at` on. Active faults continue as scheduled.
  bool fault_free = false;

  bool operator==(const Branch&) const = default;
};

/// The groups of features that each seed switches on or off with equal probability.
enum class SwarmGroup : std::uint8_t { chaos, knobs, clients, code, settings };
EnumNames<SwarmGroup> names_of(SwarmGroup);

/// The expected result of the run. If `finding` is empty, the run must be valid.
struct Expect {
  std::string finding;  // The anomaly that must be found.
  /// The share of seeds that must show the finding. Empty means at least one seed.
  std::optional<Ratio> share;
  std::vector<std::string> also;  // The anomalies that may accompany the finding.

  /// Returns whether `anomaly` is the expected finding or is listed in `also`.
  bool names(std::string_view anomaly) const;

  bool operator==(const Expect&) const = default;
};

/// Where the servers of a real run live (harness/real/site.h). No scenario file has it.
struct RealSite {
  std::string folder;
  int lifeline = -1;      // The folder stays for as long as a process has this descriptor.
  int process_group = 0;  // All servers join it.
  std::vector<std::string> left_out{};  // The parts of the file that need the simulator.
  /// Whether the servers are the functions that were given to Run::add_node() (real/own_servers.h).
  bool runs_nodes = false;
  std::string server{};  // The program that FAULTLINE_REAL_SERVER puts in place of this one.

  bool operator==(const RealSite&) const = default;
};

struct Scenario {
  /// Creates the scenario of an empty file. Requires: `tested` outlives the scenario and all its
  /// copies.
  explicit Scenario(const System& tested);
  /// Creates a placeholder that can only be assigned to.
  Scenario();
  // These are defined in scenario.cc. Otherwise each unit that copies or compares a scenario would
  // instantiate that for all containers of its members.
  Scenario(const Scenario&);
  Scenario(Scenario&&) noexcept;
  Scenario& operator=(const Scenario&);
  Scenario& operator=(Scenario&&) noexcept;
  ~Scenario();

  const System* system = nullptr;
  /// The system name from the file. An empty name selects the program's first system.
  std::string system_name;
  Spec spec;                // The system-specific tables.
  std::string name;         // Defaults to the name of the file.
  Duration duration = 30s;  // The duration of the workload. Healing and final reads come after it.
  std::vector<std::string> bugs;  // The known bugs that are enabled (base/bug.h).
  /// If true, servers occasionally take rare but legal code paths (see `Buggify` in runtime/env.h).
  bool buggify = false;
  /// If true, any ready fiber of a process may run next. Otherwise the fiber that has waited
  /// longest runs next.
  bool random_schedule = false;
  std::vector<SwarmGroup> swarm;
  NetworkModel network;
  DiskModel disk;
  Chaos chaos;
  Episodes episodes;
  std::vector<FaultSpec> faults;
  std::vector<ScenarioStep> steps;
  /// If set, the scenario is a saved failure, which Targeting::retargeted() adapts to a changed
  /// program. It is the time of the request that triggered the first fault.
  std::optional<Duration> retarget_from;
  std::vector<Branch> branches;
  std::vector<Property> properties;
  std::vector<std::string> tolerate;  // Anomalies that are counted but are not failures.
  /// The system must catch up within this time after everything has healed.
  Duration liveness_bound = 30s;
  Expect expect;
  /// If set, the servers are real processes and time is real, so the run does not replay.
  std::optional<RealSite> real;

  bool operator==(const Scenario&) const;
};

inline bool has_episodes(const Scenario& scenario) { return scenario.episodes.length > Duration{}; }

/// Declares the keys of the harness and the keys of the scenario's system.
void describe(Fields& fields, Scenario& scenario);

}  // namespace faultline::harness
