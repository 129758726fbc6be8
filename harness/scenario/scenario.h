// A scenario: which system is tested, what is done to it, and what must hold. Plain data.
//
// A run is a pure function of a scenario and a seed. What may differ from seed to seed is written as a Range, a list of choices,
// or a family of drawn faults; draw.h turns those into the explicit faults and values of one seed, which again make a scenario.
// docs/testing/scenarios.md is the reference; scenario.cc says under which keys the members are read and written.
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

namespace faultline::harness {

class System;

/// The links between nodes when no fault is in force.
struct NetworkModel {
  Range<Duration> latency{100us, 500us};

  bool operator==(const NetworkModel&) const = default;
};

/// The disks of the servers when no fault is in force.
struct DiskModel {
  Range<Duration> read_latency{50us, 200us};
  Range<Duration> write_latency{20us, 100us};
  Range<Duration> sync_latency{200us, 2ms};
  std::int64_t capacity_bytes = 0;  // 0: unlimited
  Duration write_back_after = 30s;  // the kernel writes a file to the disk when it has been dirty for so long

  bool operator==(const DiskModel&) const = default;
};

/// A fault with those parameters that the scenario states; the rest is in fault_infos().
struct FaultParameters {
  std::string node;                      // a name, a list, a set or a role (faults/topology.h); empty: one of the usual victims
  std::string peer;                      // the other end of a link: a name or a set of nodes; empty: all other nodes
  std::string when;                      // the fault waits until a node reaches the probe of this name; empty: it does not wait
  std::optional<Range<Duration>> delay;  // from the moment when the awaited probe or role is there to the fault
  std::optional<Range<Duration>> lasts;
  std::optional<Range<Duration>> restart_after;
  std::optional<Range<Duration>> latency;
  std::optional<Range<Duration>> by;
  std::optional<Range<std::int64_t>> count;
  std::optional<Range<std::int64_t>> ppm;
  std::optional<Range<std::int64_t>> factor;
  std::optional<Ratio> share;
  std::string path;          // empty: any file
  std::string request;       // that is held back, or whose response is; empty: any
  std::string release_when;  // a probe: the hold ends early when a node reaches it
  std::string error;         // the code of an error_response: "NOT_COORDINATOR"; empty: the usual one of the request
  std::string topic;         // of which a no_leader hits a partition; empty: the one that the program has used last

  bool operator==(const FaultParameters&) const = default;
};

/// A fault at a stated time. Times count from the start of the workload.
struct FaultSpec : FaultParameters {
  FaultKind kind = FaultKind::power_loss;
  Range<Duration> at;
  /// Names the streams of its draws, so that they stay when other faults go. Empty: kind and time.
  std::string id;

  bool operator==(const FaultSpec&) const = default;
};

/// Faults of one kind at random times: exponential intervals with the mean `every`.
struct FaultFamily : FaultParameters {
  std::optional<FaultKind> kind;  // empty: the one that the family is named after
  Duration every = 5s;

  bool operator==(const FaultFamily&) const = default;
};

/// Returns the kind of fault that the family states. If the family states no kind, its name is read as a kind.
std::optional<FaultKind> family_kind(std::string_view name, const FaultFamily& family);

struct Chaos {
  Duration from{};                  // when the first fault may begin
  std::optional<Duration> until{};  // when the last one may; empty: the end of the workload
  Ratio intensity{1, 1};            // 1/2: half as many faults of every family
  Named<FaultFamily> families{};

  bool operator==(const Chaos&) const = default;
};

/// From `at` on, the run has fresh random streams: other latencies, other pauses of clients, other losses at a power failure.
/// Until then it is the run without the branch, event for event. Faults keep their times.
struct Branch {
  Duration at{};
  std::int64_t seed = 1;
  bool calm = false;  // no fault begins from `at` on; those in force take their course

  bool operator==(const Branch&) const = default;
};

/// What each seed switches on or off with even odds.
enum class SwarmGroup : std::uint8_t { chaos, knobs, clients, code };
EnumNames<SwarmGroup> names_of(SwarmGroup);

/// What the run must come to. Without a finding: valid.
struct Expect {
  std::string finding;            // the anomaly that must be found
  std::optional<Ratio> share;     // in this share of the seeds; empty: in at least one
  std::vector<std::string> also;  // anomalies that may come with it

  /// Whether the anomaly is `finding`, or may come with it.
  bool names(std::string_view anomaly) const;

  bool operator==(const Expect&) const = default;
};

struct Scenario {
  /// The scenario of an empty file. Requires: `tested` outlives it, and all its copies.
  explicit Scenario(const System& tested);
  /// Only a place to assign another one to.
  Scenario() = default;

  const System* system = nullptr;
  std::string system_name;        // as the file states it; empty: the first system of the program
  Spec spec;                      // the system's own tables
  std::string name;               // that of the file unless it is stated
  Duration duration = 30s;        // of the workload; healing and final reads come after it
  std::vector<std::string> bugs;  // the known bugs that are switched on (base/bug.h)
  /// Servers now and then do something rare that they are free to do at any time (Buggify in runtime/env.h).
  bool buggify = false;
  /// Of several fibers of a process that are ready, any may be the next; else the one that has waited longest.
  bool random_schedule = false;
  std::vector<SwarmGroup> swarm;
  NetworkModel network;
  DiskModel disk;
  Chaos chaos;
  std::vector<FaultSpec> faults;
  std::vector<Branch> branches;
  std::vector<std::string> tolerate;  // anomalies that are counted, and are no failures
  Duration liveness_bound = 30s;      // so long after everything has healed, the system must have caught up
  Expect expect;

  bool operator==(const Scenario&) const = default;
};

/// The keys of the harness, and those of the scenario's system.
void describe(Fields& fields, Scenario& scenario);

}  // namespace faultline::harness
